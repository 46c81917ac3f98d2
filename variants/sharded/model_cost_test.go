package sharded

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
)

// This file has the checks of TestModel for mistakes that change no answer, but cost time or memory.

// checkCost follows a call that may have run a prune. A new snapshot must need no lookup below the oldest Xid that is
// active or aborted. Without a guard, no prune may wait. A forgotten Xid may then stay only if the last prune has
// found the snapshot of an active transaction.
func (p *program) checkCost() error {
	oldest, excluded := p.want.CheckpointExcluded()
	if len(excluded) > 0 {
		oldest = excluded[0]
	}
	_, _, low, _, _ := p.got.Snapshot(core.None).Parts()
	err := same("the lower bound of a snapshot", low, oldest)
	if p.noteKept(); p.guarded() {
		return err
	}
	c := p.got.claims.Read()
	err = errors.Join(err, same("the number of waiting prunes", len(c.deferred)+len(c.drops), 0))
	if !p.kept {
		err = errors.Join(err, same("the number of recorded xids", p.counter("active")+p.counter("aborted"), len(excluded)))
	}
	for k := range p.got.guards {
		err = errors.Join(err, same("the awaited instant", p.got.guards[k].records.Read().awaited, 0))
	}
	return err
}

// noteKept follows a call that may have run a prune.
func (p *program) noteKept() {
	if forgot := p.got.claims.Read().forgot; forgot != p.forgot {
		p.forgot, p.kept = forgot, p.kept || p.hadOwner
	}
}

func (p *program) owned() bool {
	return slices.ContainsFunc(p.snapshots, func(s pair[core.Snapshot]) bool {
		_, owner, _, _, _ := s.want.Parts()
		return core.IsActive(p.want, owner)
	})
}

func (p *program) guarded() bool {
	for k := range p.got.guards {
		r := p.got.guards[k].records.Read()
		if r.live.Oldest() != nil || slices.ContainsFunc(r.sessions, func(s *session) bool { return s.guarded }) {
			return true
		}
	}
	return false
}

// checkSeats requires that each listed session is open and knows its place (I10), and that no other session claims one.
func (p *program) checkSeats() error {
	seats := 0
	for k := range p.got.guards {
		home := &p.got.guards[k]
		for i, s := range home.records.Read().sessions {
			if s.closed || s.state.Load() == unlisted || s.home != home || s.seat.Read().position != i {
				return fmt.Errorf("session %d of guard shard %d is closed, or does not know its place", i, k)
			}
			seats++
		}
	}
	claimed := 0
	for _, s := range p.sessions {
		if s.got.(*session).state.Load() != unlisted {
			claimed++
		}
	}
	return same("the number of listed sessions", seats, claimed)
}

// end finishes everything and prunes. The manager must then record no Xid, and hold no horizon back.
func (p *program) end() error {
	for _, s := range p.sessions {
		s.got.Close()
		s.want.Close()
	}
	for _, g := range p.guards {
		g.got.Release()
		g.want.Release()
	}
	for _, x := range p.pins {
		p.got.Unpin(x)
		p.want.Unpin(x)
	}
	active, err := p.want.Snapshot(core.None).InProgress()
	for _, x := range active {
		err = errors.Join(err, p.got.Rollback(x), p.want.Rollback(x))
	}
	err = errors.Join(err, p.checkSeats(), p.checkCost())
	p.kept = false
	err = errors.Join(err,
		same("the result of the last prune", p.got.PruneAborted(noXid), p.want.PruneAborted(noXid)), p.checkCost(),
		same("a last xid", p.got.AllocateCommitted(), p.want.AllocateCommitted()))
	horizon, _ := p.got.OldestRequired()
	return errors.Join(err, same("the last horizon", horizon, p.want.PeekNext()),
		same("whether Unpin still visits a shard", p.got.claims.Read().spared, false),
		same("the number of aborts at the end", p.counter("aborted"), 0))
}
