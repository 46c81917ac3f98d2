package stall

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"unsafe"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/catalog"
	"xidlab/internal/sched"
)

// A toy has just enough of a manager for Begin, Commit and Retain under the check. Its only
// steps are on busy, which Begin and Retain set for a moment. The flaw decides what the other
// calls do while it is set.
type toy struct {
	core.Manager
	core.Retainer
	flaw Kind
	busy sched.Bool

	next    core.Xid
	open    map[core.Xid]bool
	guards  map[uint64]core.Xid // the horizon of each, by token
	tokens  uint64
	horizon core.Xid
	log     map[core.Xid][8]uint64 // the commits from low on
	low     core.Xid
}

func toyWith(flaw Kind) func() core.Manager {
	return func() core.Manager {
		return &toy{flaw: flaw, next: 1, open: map[core.Xid]bool{}, guards: map[uint64]core.Xid{}, log: map[core.Xid][8]uint64{}}
	}
}

func (m *toy) shows(flaw Kind) bool { return m.flaw == flaw && m.busy.Load() }

func (m *toy) flash() {
	if m.busy.CompareAndSwap(false, true) {
		m.busy.Store(false)
	}
}

func (m *toy) Begin() core.Xid {
	m.flash()
	m.next++
	m.open[m.next-1] = true
	return m.next - 1
}

func (m *toy) Commit(x core.Xid) error {
	for m.shows(Blocks) {
		sched.Yield()
	}
	delete(m.open, x)
	m.log[x] = [8]uint64{}
	m.compact()
	return nil
}

func (m *toy) compact() {
	if !m.shows(Grows) && !m.shows(KeepsHistory) {
		for end := m.oldestGuard(); m.low < end; m.low++ {
			delete(m.log, m.low)
		}
	}
}

func (m *toy) Rollback(x core.Xid) error       { return m.Commit(x) }
func (m *toy) PeekNext() core.Xid              { return m.next }
func (m *toy) Snapshot(core.Xid) core.Snapshot { return core.Snapshot{} }

func (m *toy) Status(x core.Xid) core.Status {
	if m.open[x] {
		return core.Active
	}
	return core.Committed
}

func (m *toy) oldestOpen() core.Xid {
	oldest := m.next
	for x := range m.open {
		oldest = min(oldest, x)
	}
	return oldest
}

func (m *toy) oldestGuard() core.Xid {
	oldest := m.next
	for _, x := range m.guards {
		oldest = min(oldest, x)
	}
	return oldest
}

func (m *toy) Retain(core.Xid) core.Guard {
	m.flash()
	m.tokens++
	m.guards[m.tokens] = m.oldestOpen()
	return core.NewGuard(core.Snapshot{}, m, m.tokens)
}

func (m *toy) Release(token uint64) bool {
	delete(m.guards, token)
	m.compact()
	return true
}

func (m *toy) OldestRequired() (core.Xid, bool) {
	if !m.shows(HorizonStalls) {
		m.horizon = min(m.oldestOpen(), m.oldestGuard())
	}
	return m.horizon, true
}

func TestToys(t *testing.T) {
	for _, c := range []struct {
		flaw Kind
		op   string
	}{
		{"", "Begin"}, {"", "Retain"}, {Grows, "Begin"}, {HorizonStalls, "Begin"},
		{HorizonStalls, "Retain"}, {KeepsHistory, "Retain"}, {Blocks, "Begin"},
	} {
		r, err := Check(toyWith(c.flaw), c.op, Quick)
		if err != nil || r.Passed == 0 || (len(r.Findings) == 0) != (c.flaw == "") {
			t.Errorf("%s with flaw %q: %+v, %v", c.op, c.flaw, r, err)
		}
		for _, f := range r.Findings {
			if f.Kind != c.flaw || !strings.HasPrefix(f.String(), c.op+" stalled after step 1 in stall.(*toy).flash (stall_test.go:") {
				t.Errorf("flaw %q: %v", c.flaw, f)
			}
		}
		if c.flaw == Blocks && (r.Blocked != r.Passed || len(r.Failures(false)) > 0 || len(r.Failures(true)) == 0) {
			t.Errorf("one stall of two must block, and fail only a lock-free manager: %+v", r)
		}
	}
}

type refuser struct{ *toy }

func (refuser) Commit(core.Xid) error { return core.ErrNotActive }

func TestVacuousChecksFail(t *testing.T) {
	if _, err := Check(func() core.Manager { return spec.New() }, "Begin", Quick); !errors.Is(err, ErrInvisible) {
		t.Errorf("a manager without steps: %v", err)
	}
	if _, err := Check(func() core.Manager { return refuser{toyWith("")().(*toy)} }, "Begin", Quick); !errors.Is(err, core.ErrNotActive) {
		t.Errorf("a manager that refuses: %v", err)
	}
	if _, err := Check(toyWith(""), "Pin", Quick); err == nil {
		t.Error("an unsupported operation passes")
	}
}

func TestTablesMatchTheCatalog(t *testing.T) {
	open := func() core.Manager { return spec.New() }
	for name := range needs {
		if !slices.ContainsFunc(catalog.Operations, func(op catalog.Operation) bool { return op.Name == name }) {
			t.Errorf("needs has the unknown operation %s", name)
		}
	}
	list := scenarios(open, "Begin", Quick)
	for _, name := range quickStates {
		if !slices.ContainsFunc(list, func(s scenario) bool { return s.state.Name == name }) {
			t.Errorf("quickStates has the unknown state %q", name)
		}
	}
}

func TestReachableBytes(t *testing.T) {
	type node struct {
		core.Manager
		next   atomic.Pointer[node]
		words  []uint64
		inside *uint64
		set    map[uint32]uint32
		hidden unsafe.Pointer
	}
	root, leaf := new(node), &node{words: make([]uint64, 1, 100), set: map[uint32]uint32{1: 2}}
	root.next.Store(leaf)
	leaf.Manager, root.inside = root, &leaf.words[0]
	want := 2*int(unsafe.Sizeof(*root)) + 100*8 + 8
	if got, err := reachableBytes(root); got != want || err != nil {
		t.Errorf("got %d, %v; want %d", got, err, want)
	}
	leaf.hidden = unsafe.Pointer(root)
	if _, err := reachableBytes(root); err == nil {
		t.Error("an unsafe pointer is ignored")
	}
}
