package replay_test

import (
	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/spectest"
)

// A faulty is the specification, but its fields break one promise each.
type faulty struct {
	*spec.Manager

	offByOne     bool // snapshots include one xid more than they should
	changesMind  bool // snapshots are those of the moment when they are asked
	forgetsOwner bool // snapshots have no owner
	splitsGroup  bool // of a group, only the first commits in the same instant
	byActive     bool // OldestRequired knows no guards
	keepsAborted bool // a rolled back xid counts as committed
	losesCommits bool // one commit in a hundred does nothing
	backwards    bool // OldestRequired goes back
	n            int
	high         core.Xid
}

type faultyView struct {
	f *faulty
	s core.Snapshot
}

func (v *faultyView) Lookup(x core.Xid, _ uint64) (bool, error) {
	_, _, _, high, _ := v.s.Parts()
	if v.f.offByOne && x+1 == high {
		return true, nil
	}
	if v.f.changesMind {
		return v.f.Manager.Status(x) == core.Committed, nil
	}
	return v.s.Lookup(x)
}

func (v *faultyView) RolledBack(x core.Xid, _ uint64) (bool, error) {
	return v.f.Manager.Status(x) == core.Aborted, nil
}

func (v *faultyView) InProgress(low, high core.Xid, at uint64) (core.XidSet, error) {
	return v.s.InProgress()
}

func (f *faulty) wrap(s core.Snapshot) core.Snapshot {
	_, owner, _, high, at := s.Parts()
	if f.forgetsOwner {
		s, owner = s.WithOwner(core.None), core.None
	}
	if f.changesMind {
		high = core.MaxXid
	}
	return core.NewSnapshot(&faultyView{f, s}, owner, 1, high, at)
}

func (f *faulty) Snapshot(self core.Xid) core.Snapshot {
	return f.wrap(f.Manager.Snapshot(self))
}

func (f *faulty) Retain(self core.Xid) core.Guard {
	g := f.Manager.Retain(self)
	g.Snapshot = f.wrap(g.Snapshot)
	return g
}

func (f *faulty) OldestRequired() (core.Xid, bool) {
	if f.backwards {
		if f.n++; f.n%2 == 0 {
			return 1, true
		}
	}
	if f.byActive {
		x, ok := f.Manager.OldestActive()
		if !ok {
			x = f.Manager.PeekNext()
		}
		f.high = max(f.high, x)
		return f.high, ok
	}
	return f.Manager.OldestRequired()
}

func (f *faulty) Commit(x core.Xid) error {
	if f.n++; f.losesCommits && f.n%100 == 0 {
		return f.Manager.Rollback(x)
	}
	return f.Manager.Commit(x)
}

func (f *faulty) CommitGroup(xs ...core.Xid) error {
	if f.splitsGroup {
		for _, x := range xs[1:] {
			if err := f.Manager.Rollback(x); err != nil {
				return err
			}
		}
		return f.Manager.Commit(xs[0])
	}
	return f.Manager.CommitGroup(xs...)
}

func (f *faulty) Rollback(x core.Xid) error {
	if f.keepsAborted {
		return f.Manager.Commit(x)
	}
	return f.Manager.Rollback(x)
}

// unserializable hides the Serializer of a manager, so that serializable transactions
// are replayed through Retain and Commit.
func unserializable(m spectest.Full) core.Manager {
	return struct {
		core.Manager
		core.Retainer
		core.Pruner
		core.GroupCommitter
		core.CommittedAllocator
	}{m, m, m, m, m}
}

func newLocked() core.Manager { return unserializable(spectest.New()) }

// A bare is a manager without any capability.
type bare struct{ core.Manager }

// A quick keeps its outcomes in an array and allocates nothing. It is not safe
// for concurrent use, and its xids end.
type quick struct {
	next      core.Xid
	now       uint64
	committed []uint64 // by xid: when; 0: not
	status    []core.Status
}

func newQuick(n int) *quick {
	return &quick{next: 1, committed: make([]uint64, n), status: make([]core.Status, n)}
}

func (q *quick) Begin() core.Xid {
	q.status[q.next] = core.Active
	q.next++
	return q.next - 1
}

func (q *quick) Snapshot(self core.Xid) core.Snapshot {
	q.now++
	return core.NewSnapshot((*quickView)(q), self, 1, q.next, q.now)
}

func (q *quick) Commit(x core.Xid) error {
	q.now++
	q.status[x], q.committed[x] = core.Committed, q.now
	return nil
}

func (q *quick) Rollback(x core.Xid) error     { q.status[x] = core.Aborted; return nil }
func (q *quick) Status(x core.Xid) core.Status { return q.status[x] }
func (q *quick) PeekNext() core.Xid            { return q.next }
func (q *quick) Ordered() bool                 { return true }

func (q *quick) OldestActive() (core.Xid, bool) {
	for x := max(q.next, 200) - 200; x < q.next; x++ { // far enough back for the tests
		if q.status[x] == core.Active {
			return x, true
		}
	}
	return 0, false
}

type quickView quick

func (v *quickView) Lookup(x core.Xid, at uint64) (bool, error) {
	return v.committed[x] != 0 && v.committed[x] < at, nil
}
func (v *quickView) RolledBack(x core.Xid, _ uint64) (bool, error) {
	return v.status[x] == core.Aborted, nil
}
func (v *quickView) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) { return nil, nil }

type mutant struct {
	m          *faulty
	concurrent string // what is said about it
}

func mutants() map[string]mutant {
	return map[string]mutant{
		"off by one":                  {&faulty{Manager: spec.New(), offByOne: true}, "in a snapshot taken at step"},
		"the snapshot of the moment":  {&faulty{Manager: spec.New(), changesMind: true}, "a snapshot"},
		"no owner":                    {&faulty{Manager: spec.New(), forgetsOwner: true}, "does not include its owner"},
		"half a group":                {&faulty{Manager: spec.New(), splitsGroup: true}, "in a snapshot taken at step"},
		"horizon by active":           {&faulty{Manager: spec.New(), byActive: true}, "is invisible to a guard"},
		"rollback is commit":          {&faulty{Manager: spec.New(), keepsAborted: true}, "in a snapshot taken at step"},
		"lost commits":                {&faulty{Manager: spec.New(), losesCommits: true}, "in a snapshot taken at step"},
		"horizons that move backward": {&faulty{Manager: spec.New(), backwards: true}, "moved backwards"},
	}
}
