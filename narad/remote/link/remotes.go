package link

import (
	"bytes"
	"context"
	"crypto/rand"
	"log/slog"
	"net"

	"narad.example/narad/meta"
	"narad.example/narad/remote/outbound"
	"narad.example/narad/remote/vault"
	"narad.example/narad/wire"
)

// CreateRemote checks the remote, seals its password here and stores it through the leader. Problems: Denied (no admin, security off),
// Invalid, Precondition (a gate), Conflict (name taken, 64 remotes, a link of another remote with the same target),
// Unavailable.
func (s *Service) CreateRemote(ctx context.Context, c Caller, req wire.CreateRemote) (wire.Remote, error) {
	now := s.o.Now().UnixMilli()
	r := meta.Remote{
		Name: req.Name, ID: meta.NewID(), Username: req.Username, CAPEM: req.CAPEM,
		SetAtMS: now, SetBy: c.Name, CreatedAtMS: now, CreatedBy: c.Name,
	}
	err := firstError(
		s.posture,
		c.admin,
		func() error { return checkRemoteName(req.Name) },
		func() (err error) { r.URL, err = s.checkURL(req.URL); return err },
		func() error { return checkUsername(req.Username) },
		func() error { return checkPassword(req.Password) },
		func() error { return checkCA(req.CAPEM) },
		func() (err error) { r.Limits, err = createLimits(req.Limits); return err },
		s.passwordGates,
		s.o.Raft.ReleaseGate,
		func() error { return s.roomFor(r.Name) },
		func() error { return s.sameTargetAs(r.Name, r.URL) },
	)
	if err != nil {
		return wire.Remote{}, err
	}
	put, err := s.seal(r, req.Password, 0)
	if err != nil {
		return wire.Remote{}, err
	}
	return s.put(ctx, c, put)
}

// PatchRemote changes the fields that are named. A new url, username or ca_pem needs the password, since the sealed one would not
// open beside it. Problems as CreateRemote, and NotFound.
func (s *Service) PatchRemote(ctx context.Context, c Caller, name string, req wire.PatchRemote) (wire.Remote, error) {
	if err := firstError(s.posture, c.admin); err != nil {
		return wire.Remote{}, err
	}
	old, ok := s.o.State.Remote(name)
	if !ok {
		return wire.Remote{}, noRemote()
	}
	r, password, err := s.patched(old, req)
	if err != nil {
		return wire.Remote{}, err
	}
	if err = firstError(s.o.Raft.ReleaseGate, func() error { return s.sameTargetAs(r.Name, r.URL) }); err != nil {
		return wire.Remote{}, err
	}
	put := &meta.PutRemote{Remote: r, FromRevision: old.Revision}
	if password != "" {
		r.CredentialVersion, r.SetAtMS, r.SetBy = old.CredentialVersion+1, s.o.Now().UnixMilli(), c.Name
		if err = s.passwordGates(); err != nil {
			return wire.Remote{}, err
		}
		if put, err = s.seal(r, password, old.Revision); err != nil {
			return wire.Remote{}, err
		}
	}
	return s.put(ctx, c, put)
}

// put stores a remote through the leader, and answers neither links nor nodes.
func (s *Service) put(ctx context.Context, c Caller, e *meta.PutRemote) (wire.Remote, error) {
	if _, err := s.submit(ctx, c, write{Kind: kindPutRemote, Put: e}); err != nil {
		return wire.Remote{}, err
	}
	r, ok := s.o.State.Remote(e.Remote.Name)
	if !ok {
		return wire.Remote{}, noRemote() // deleted by somebody else since
	}
	return remoteView(r), nil
}

// patched applies a PATCH to the record and returns the new password, "" when there is none.
func (s *Service) patched(old meta.Remote, req wire.PatchRemote) (r meta.Remote, password string, err error) {
	r = old
	limits, named, err := patchLimits(old.Limits, req.Limits)
	if err != nil {
		return r, "", err
	}
	if !named && req.URL == nil && req.Username == nil && req.Password == nil && req.CAPEM == nil {
		return r, "", invalid("nothing to change")
	}
	r.Limits = limits
	err = firstError(
		func() (err error) {
			if req.URL != nil {
				r.URL, err = s.checkURL(*req.URL)
			}
			return err
		},
		func() error { return takeGood(&r.Username, req.Username, checkUsername) },
		func() error { return takeGood(&r.CAPEM, req.CAPEM, checkCA) },
		func() error { return takeGood(&password, req.Password, checkPassword) },
	)
	if err != nil {
		return r, "", err
	}
	if password == "" && (r.URL != old.URL || r.Username != old.Username || r.CAPEM != old.CAPEM) {
		return r, "", invalid("a new url, username or ca_pem needs the password")
	}
	return r, password, nil
}

// DeleteRemote removes a remote; while links use it only with force, and they then wait in remote_missing. It runs the
// release gate alone, so that it works with a member down.
func (s *Service) DeleteRemote(ctx context.Context, c Caller, name string, force bool) error {
	if err := c.admin(); err != nil {
		return err
	}
	old, ok := s.o.State.Remote(name)
	if !ok {
		return noRemote()
	}
	if err := s.o.Raft.ReleaseGate(); err != nil {
		return err
	}
	_, err := s.submit(ctx, c, write{Kind: kindDeleteRemote, Name: name, ID: old.ID, Force: force})
	return err
}

// passwordGates are the gates of a write that carries a password in its body.
func (s *site) passwordGates() error {
	if !s.o.Settings.APIHopEncrypted {
		return wire.Refuse(wire.Precondition,
			"this node takes no password of a remote: set remotes.api_hop_encrypted once the hop to it is encrypted")
	}
	return s.o.Keys.Usable()
}

// seal seals the password into the record. The cluster's first create brings the salt; every entry names the one it was
// sealed under.
func (s *Service) seal(r meta.Remote, password string, from uint64) (*meta.PutRemote, error) {
	salt := s.o.State.Salt()
	if len(salt) == 0 {
		salt = make([]byte, meta.SaltBytes)
		_, _ = rand.Read(salt) // crypto/rand never fails: it ends the process instead
	}
	plain := []byte(password)
	defer clear(plain)
	if err := s.o.Keys.Seal(salt, &r, plain); err != nil {
		return nil, err
	}
	return &meta.PutRemote{Remote: r, FromRevision: from, Salt: salt}, nil
}

func noRemote() error { return wire.Refuse(wire.NotFound, "no such remote") }

func (s *site) roomFor(name string) error {
	if _, taken := s.o.State.Remote(name); taken {
		return wire.Refuse(wire.Conflict, "remote already exists")
	}
	if len(s.o.State.Remotes()) >= meta.MaxRemotes {
		return wire.Refuse(wire.Conflict, "a cluster has at most %d remotes", meta.MaxRemotes)
	}
	return nil
}

// leadPut checks a remote again and proposes it.
func (s *seat) leadPut(ctx context.Context, w *write) (written, error) {
	e := *w.Put
	r := &e.Remote
	w.extra = []slog.Attr{slog.String("fingerprint", r.Fingerprint), slog.Uint64("credential_version", max(r.CredentialVersion, 1))}
	if host, _, err := net.SplitHostPort(outbound.HostPort(r.URL)); err == nil {
		w.extra = append(w.extra, slog.String("host", host))
	}
	if err := s.everyPosture(ctx); err != nil {
		return written{}, err
	}
	return s.inTurn(ctx, func() (written, error) {
		err := firstError(
			s.posture,
			w.by().admin,
			func() error { return checkRemoteName(r.Name) },
			func() error { return s.checkStored(r) },
			func() error { return checkLimits(r.Limits) },
			func() error { return s.sameTargetAs(r.Name, r.URL) },
			func() error { return s.admitSeal(&e) },
		)
		if err != nil {
			return written{}, err
		}
		w.extra[0] = slog.String("fingerprint", r.Fingerprint) // it follows the salt
		e.Origin = s.origin(w)
		return s.propose(ctx, e)
	})
}

// admitSeal dates the new password of an entry, if it has one. Of first remotes that were made at once each brings a salt of its own:
// the later ones are sealed again under the one that stayed. What does not open here is left for the metadata to refuse.
func (s *seat) admitSeal(e *meta.PutRemote) (err error) {
	if len(e.Salt) == 0 {
		return nil
	}
	if salt := s.o.State.Salt(); len(salt) > 0 && !bytes.Equal(salt, e.Salt) {
		if password, shut := s.o.Keys.Open(e.Salt, &e.Remote); shut == nil {
			defer clear(password)
			if err = s.o.Keys.Seal(salt, &e.Remote, password); err != nil {
				return err
			}
			e.Salt = salt
		}
	}
	e.SealedAtMS, err = s.sealedAt(e.Remote.KeyVersion)
	return err
}

// sealedAt is the time that makes a seal count, 0 while a member could not read it. It refuses a key that is worn out.
func (s *seat) sealedAt(keyVersion string) (int64, error) {
	if !s.counts() {
		return 0, nil
	}
	return s.o.Now().UnixMilli(), vault.MaySeal(s.o.Ledger.KeyUse(keyVersion).Seals)
}

// checkStored checks what only a sound ingress sends.
func (s *site) checkStored(r *meta.Remote) error {
	canonical, err := s.checkURL(r.URL)
	if err != nil {
		return err
	}
	if canonical != r.URL || len(r.Ciphertext) == 0 {
		return invalid("the remote does not come from a sound member")
	}
	return firstError(func() error { return checkUsername(r.Username) }, func() error { return checkCA(r.CAPEM) })
}

func (s *seat) leadDelete(ctx context.Context, w *write) (written, error) {
	if err := w.by().admin(); err != nil {
		return written{}, err
	}
	return s.inTurn(ctx, func() (written, error) {
		return s.propose(ctx, meta.DeleteRemote{Name: w.Name, ID: w.ID, Origin: s.origin(w)})
	})
}
