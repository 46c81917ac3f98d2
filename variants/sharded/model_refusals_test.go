package sharded

import (
	"errors"
	"slices"

	"xidlab/core"
)

// This file has the calls of TestModel that are often refused.

// doubtful returns an Xid that a call may well refuse.
func (p *program) doubtful() core.Xid {
	next := p.want.PeekNext()
	return []core.Xid{p.xid(), p.xid(), next - 1, next, next + 1, next + 1000, core.None, noXid}[p.rng.IntN(8)]
}

// group returns some Xids that are mostly active, and then one that is doubtful or repeated.
func (p *program) group() (xs []core.Xid) {
	for range p.rng.IntN(4) {
		xs = append(xs, p.xid())
	}
	if n := len(p.open); n > 0 && p.rng.IntN(2) == 0 { // taking the newest one may slide a window
		xs = append(xs, p.open[n-1])
	}
	if len(xs) > 0 && p.rng.IntN(2) == 0 {
		return append(xs, xs[p.rng.IntN(len(xs))])
	}
	return append(xs, p.doubtful())
}

// refusableStep makes one call, and then compares the whole state.
func (p *program) refusableStep() error {
	return errors.Join(p.refusableCall(), p.compareAll())
}

func (p *program) refusableCall() error {
	x, s := p.doubtful(), &p.sessions[p.rng.IntN(len(p.sessions))]
	switch p.rng.IntN(16) {
	case 0, 1, 2:
		xs := p.group()
		return sameError("CommitGroup", p.got.CommitGroup(xs...), p.want.CommitGroup(xs...))
	case 3:
		return sameError("Commit", p.got.Commit(x), p.want.Commit(x))
	case 4:
		p.pruned = len(p.snapshots)
		return sameError("Rollback", p.got.Rollback(x), p.want.Rollback(x))
	case 5:
		if x = p.xid(); p.rng.IntN(4) == 0 {
			x = noXid
		}
		return sameError("ObserveCommitted", p.got.ObserveCommitted(x), p.want.ObserveCommitted(x))
	case 6, 7:
		return p.serializable(x)
	case 8, 9:
		got, err := s.got.Begin()
		want, wantErr := s.want.Begin()
		if err == nil {
			p.open = append(p.open, got)
		}
		return errors.Join(same("a session's xid", got, want), sameError("a session's Begin", err, wantErr))
	case 10:
		return sameError("a session's Commit", s.got.Commit(), s.want.Commit())
	case 11:
		p.pruned = len(p.snapshots)
		return sameError("a session's Rollback", s.got.Rollback(), s.want.Rollback())
	case 12, 13:
		p.pruned = len(p.snapshots)
		s.got.Close()
		s.want.Close()
		if p.rng.IntN(4) > 0 { // otherwise the closed session gets further calls
			*s = p.newSession()
		}
		return nil
	case 14:
		return p.retainOrRelease()
	default:
		return p.pinOrUnpin(x)
	}
}

// serializable registers a transaction, and commits it with savepoints that may be refused. It may stay registered.
func (p *program) serializable(x core.Xid) error {
	if p.rng.IntN(4) > 0 {
		x = p.xid()
	}
	_, got := p.got.BeginSerializable(x)
	_, want := p.want.BeginSerializable(x)
	err := sameError("BeginSerializable", got, want)
	for _, subs := range [][]core.Xid{p.group(), nil}[:p.rng.IntN(3)] {
		p.pruned = len(p.snapshots)
		got = p.got.CommitSerializable(x, core.Writes{}, subs...)
		want = p.want.CommitSerializable(x, core.Writes{}, subs...)
		err = errors.Join(err, sameError("CommitSerializable", got, want), p.compareAll())
	}
	return err
}

// retainOrRelease retains an old snapshot, or releases a guard, perhaps for the second time.
func (p *program) retainOrRelease() error {
	if len(p.guards) > 0 && p.rng.IntN(2) == 0 {
		p.pruned = len(p.snapshots)
		g := p.guards[len(p.guards)-1-p.rng.IntN(min(len(p.guards), 3))]
		return same("the result of Release", g.got.Release(), g.want.Release())
	}
	if len(p.snapshots) == 0 {
		return nil
	}
	s := p.snapshots[len(p.snapshots)-1-p.rng.IntN(min(len(p.snapshots), 20))]
	got, err := p.got.RetainSnapshot(s.got)
	want, wantErr := p.want.RetainSnapshot(s.want)
	if err == nil {
		p.guards = append(p.guards, pair[core.Guard]{got, want})
	}
	return sameError("RetainSnapshot", err, wantErr)
}

func (p *program) pinOrUnpin(x core.Xid) error {
	if n := len(p.aborted); n > 0 && p.rng.IntN(2) == 0 { // a prune must spare it
		x = p.aborted[n-1]
	}
	if len(p.pins) > p.rng.IntN(2) {
		p.got.Unpin(p.pins[0])
		p.want.Unpin(p.pins[0])
		p.pins = p.pins[1:]
		return nil
	}
	err := p.got.Pin(x)
	if err == nil {
		p.pins = append(p.pins, x)
	}
	return sameError("Pin", err, p.want.Pin(x))
}

// compareAll compares the active and the aborted Xids in each structure that lists or counts them.
func (p *program) compareAll() error {
	_, excluded := p.got.CheckpointExcluded()
	_, wantExcluded := p.want.CheckpointExcluded()
	want := p.want.Snapshot(core.None)
	active, _ := want.InProgress()
	err := errors.Join(sameSet("the excluded set", excluded, wantExcluded),
		same("the counter of active xids", p.counter("active"), len(active)))
	var got core.Snapshot
	for range 3 { // the third is shared
		got = p.got.Snapshot(core.None)
		set, setErr := got.InProgress()
		err = errors.Join(err, setErr, sameSet("InProgress", set, active))
	}
	p.snapshots = append(p.snapshots, pair[core.Snapshot]{got, want})
	return err
}

func (p *program) counter(name string) int {
	counters := p.got.Counters()
	return int(counters[slices.IndexFunc(counters, func(c core.Counter) bool { return c.Name == name })].Value)
}
