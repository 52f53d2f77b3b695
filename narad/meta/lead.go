package meta

import "context"

// VerifyLead returns nil once a majority has confirmed that this node leads. Unlike Barrier it writes nothing to the log, and does not wait for the
// entries of earlier leaders to be applied. The error is that of Barrier.
func (s *Store) VerifyLead(ctx context.Context) error {
	if !s.enter() || s.await(ctx, s.raft.VerifyLeader()) != nil {
		return noLeader()
	}
	return nil
}
