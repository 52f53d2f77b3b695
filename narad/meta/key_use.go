package meta

// KeyUse is what the whole cluster has sealed under one key, passwords that were changed or deleted since included.
type KeyUse struct {
	Version string `json:"version"`
	FirstMS int64  `json:"first_ms"` // 0 when it has sealed nothing
	Seals   int64  `json:"seals"`
}

// KeyUse returns the use of the key of a version.
func (s *State) KeyUse(version string) KeyUse { return tx{s.db.Txn(false)}.keyUse(version) }

// keyUse falls back on the passwords that a key holds when none of its seals was counted: they are all that is known of it.
func (t tx) keyUse(version string) KeyUse {
	if counted := first[KeyUse](t.txn, tableKeys, indexKey, version); counted != nil {
		return *counted
	}
	use := KeyUse{Version: version}
	for _, r := range rows[Remote](t.txn, tableRemotes, indexKey) {
		if r.KeyVersion == version {
			if use.Seals++; use.Seals == 1 || r.SetAtMS < use.FirstMS {
				use.FirstMS = r.SetAtMS
			}
		}
	}
	return use
}

// countSeal counts a password that is about to be stored. An entry without a time leaves the state as a release before LevelCounts does.
func (t tx) countSeal(version string, atMS int64) {
	if atMS == 0 || version == "" {
		return
	}
	use := t.keyUse(version)
	if use.Seals++; use.Seals == 1 {
		use.FirstMS = atMS
	}
	t.put(tableKeys, &use)
}
