package sharded

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/testsize"
)

// TestModel compares the manager with the specification. Unlike the programs of the conformance suite, the long ones
// keep enough transactions open to slide windows of the shipped size, and they use more than 64 shards. The short ones
// reach the states in which all Xids are active or none is, where a snapshot needs no view.
//
//ci:skip race -- It runs one goroutine.
func TestModel(t *testing.T) {
	for _, size := range []struct{ burst, steps, seeds int }{{100, 750, 3}, {2, 16, 150}, {2, 150, 15}} {
		for _, shards := range []int{1, 2, 8, 128} {
			for seed := range uint64(testsize.Pick(size.seeds, 20*size.seeds)) {
				p := &program{rng: rand.New(rand.NewPCG(seed, 0)), got: NewShards(shards), want: spec.New()}
				if err := p.run(size.burst, size.steps); err != nil {
					t.Fatalf("%d shards, %+v, seed %d: %v", shards, size, seed, err)
				}
			}
		}
	}
}

func (p *program) run(burst, steps int) error {
	p.burst = burst
	for range 4 {
		p.sessions = append(p.sessions, p.newSession())
	}
	for step := range steps {
		do := p.step
		if p.rng.IntN(3) == 0 {
			do = p.refusableStep
		}
		if err := errors.Join(do(), p.compare(), p.checkSeats()); err != nil {
			return fmt.Errorf("step %d: %w", step, err)
		}
		p.noteKept()
		p.hadOwner = p.owned()
	}
	return p.end()
}

// A pair is one thing in both managers.
type pair[T any] struct{ got, want T }

type program struct {
	rng       *rand.Rand
	got       *Manager
	want      *spec.Manager
	burst     int // bounds the Xids that one step allocates
	sessions  []pair[core.Session]
	guards    []pair[core.Guard] // some are released
	pins      []core.Xid
	open      []core.Xid
	aborted   []core.Xid // some are pruned
	snapshots []pair[core.Snapshot]
	pruned    int    // so many snapshots were taken before a prune could last have run
	forgot    uint64 // the instant at which a prune last forgot an Xid
	kept      bool   // a prune has kept its Xids for the snapshot of a transaction
	hadOwner  bool   // before this step; the finish of a serializable owner may run a prune first
}

func same[T comparable](what string, got, want T) error {
	if got != want {
		return fmt.Errorf("%s is %v, want %v", what, got, want)
	}
	return nil
}

func sameSet(what string, got, want core.XidSet) error {
	if !slices.Equal(got, want) {
		return fmt.Errorf("%s is %v, want %v", what, got, want)
	}
	return nil
}

// sameError compares the causes of two errors, and what they say about an Xid.
func sameError(call string, got, want error) error {
	if g, ok := errors.AsType[*core.XidError](got); ok {
		if w, ok := errors.AsType[*core.XidError](want); ok {
			return same("the error of "+call, *g, *w)
		}
	}
	return same("the error of "+call, got, want)
}

func (p *program) newSession() pair[core.Session] {
	return pair[core.Session]{p.got.Open(), core.Open(p.want)}
}

// xid returns an open Xid, one that has aborted, or any recent one.
func (p *program) xid() core.Xid {
	if n := len(p.aborted); n > 0 && p.rng.IntN(8) == 0 {
		return p.aborted[n-1-p.rng.IntN(min(n, 4))]
	}
	if len(p.open) > 0 && p.rng.IntN(3) > 0 {
		return p.open[p.rng.IntN(len(p.open))]
	}
	next := p.want.PeekNext()
	return next - core.Xid(p.rng.Uint64N(uint64(min(next, 300))))
}

func (p *program) step() error {
	x, s := p.xid(), p.sessions[p.rng.IntN(len(p.sessions))]
	switch p.rng.IntN(16) {
	case 0, 1:
		for range 1 + p.rng.IntN(min(1<<p.rng.IntN(7), p.burst)) {
			p.open = append(p.open, p.got.Begin())
			p.want.Begin()
		}
	case 2:
		for range p.rng.IntN(p.burst) {
			p.got.AllocateCommitted()
			p.want.AllocateCommitted()
		}
	case 3, 4, 5:
		p.open = slices.DeleteFunc(p.open, func(y core.Xid) bool { return y == x })
		return sameError("Commit", p.got.Commit(x), p.want.Commit(x))
	case 6:
		if p.want.IsRegistered(x) { // its guard ends
			p.pruned = len(p.snapshots)
		}
		err := p.want.Rollback(x)
		if err == nil {
			p.aborted = append(p.aborted, x)
		}
		return sameError("Rollback", p.got.Rollback(x), err)
	case 7:
		xs := []core.Xid{x, p.xid(), p.xid()}
		return sameError("CommitGroup", p.got.CommitGroup(xs...), p.want.CommitGroup(xs...))
	case 8:
		for range 1 + p.rng.IntN(3) { // the third is shared
			p.snapshots = append(p.snapshots, pair[core.Snapshot]{p.got.Snapshot(x), p.want.Snapshot(x)})
		}
	case 9, 10:
		got, err := s.got.Retain()
		want, wantErr := s.want.Retain()
		if err == nil {
			p.snapshots = append(p.snapshots, pair[core.Snapshot]{got, want})
		}
		return same("the error of Retain", err, wantErr)
	case 11, 12:
		p.pruned = len(p.snapshots)
		return errors.Join(same("the error of Release", s.got.Release(), s.want.Release()), p.checkCost())
	case 13:
		got, _ := p.got.OldestRequired()
		want, _ := p.want.OldestRequired()
		return same("the horizon", got, want)
	case 14:
		p.pruned, p.kept = len(p.snapshots), p.kept && (p.guarded() || p.owned())
		err := same("the result of PruneAborted", p.got.PruneAborted(x), p.want.PruneAborted(x))
		return errors.Join(err, p.checkCost())
	default:
		if p.rng.IntN(3) == 0 { // the oldest ones finish, so that the guards decide the horizon
			for _, y := range p.open {
				_, _ = p.got.Commit(y), p.want.Commit(y) // some have finished already
			}
			p.open = nil
		} else if p.rng.IntN(4) == 0 {
			y := p.want.PeekNext() + core.Xid(p.rng.IntN(2*p.burst))
			return errors.Join(p.got.ObserveCommitted(y), p.want.ObserveCommitted(y))
		}
	}
	return nil
}

// compare asks both managers, and one snapshot of any age, the same questions.
func (p *program) compare() error {
	x := p.xid()
	got, _ := p.got.OldestActive()
	want, _ := p.want.OldestActive()
	err := errors.Join(same("OldestActive", got, want), same("a status", p.got.Status(x), p.want.Status(x)))
	if err != nil || len(p.snapshots) == 0 {
		return err
	}
	i := len(p.snapshots) - 1 - p.rng.IntN(min(len(p.snapshots), 1<<p.rng.IntN(8)))
	s := p.snapshots[i]
	set, err := s.got.InProgress()
	if wantSet, _ := s.want.InProgress(); err != nil || !slices.Equal(set, wantSet) {
		return fmt.Errorf("snapshot %d has %v in progress (%v), want %v", i, set, err, wantSet)
	}
	n := min(256, 8*p.burst)
	rows, batch := make([]core.Version, n), make([]bool, n)
	for k := range rows {
		rows[k].Xmin = p.xid()
	}
	batchErr := core.VisibleBatch(s.got, rows, batch)
	for k, row := range rows {
		one, err := s.got.Lookup(row.Xmin)
		if i < p.pruned && errors.Is(err, core.ErrTooOld) && p.want.MayForget(s.want) {
			return nil
		}
		if want, _ := s.want.Lookup(row.Xmin); err != nil || one != want || batch[k] != want {
			return fmt.Errorf("snapshot %d includes %d: %v (%v), in a batch: %v (%v), want %v",
				i, row.Xmin, one, err, batch[k], batchErr, want)
		}
	}
	return nil
}
