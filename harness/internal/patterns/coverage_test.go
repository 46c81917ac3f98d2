package patterns

import (
	"context"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/variants/epoch"
)

func TestEveryMethodIsCalled(t *testing.T) {
	called := new(notes)
	called.note("Explainer.Counters") // its documentation keeps it out of timed code
	for _, l := range append(All()[:len(mixes)], usual()...) {
		if _, err := perform(l, &noting{called, epoch.New()}, 1, 101); err != nil {
			t.Error(err)
		}
	}
	for _, l := range All()[:len(mixes)] {
		only := core.SessionsOnly{Design: notingDesign{&noting{called, epoch.New()}}}
		if _, err := perform(l, only, 1, 1); err != nil && !errors.Is(err, workload.ErrUnsupported) {
			t.Error(err)
		}
	}
	for _, method := range methodsOfCore(t) {
		if _, ok := called.methods.Load(method); !ok {
			t.Errorf("no pattern calls core.%s: add a row to the table, and the method to the wrappers of this test", method)
		}
	}
}

// methodsOfCore reads the source, so that a new interface counts too.
func methodsOfCore(t *testing.T) (methods []string) {
	paths, _ := filepath.Glob("../../../core/*.go")
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			spec, ok := n.(*ast.TypeSpec)
			if !ok || !spec.Name.IsExported() || strings.HasSuffix(path, "_test.go") {
				continue
			}
			if declared, ok := spec.Type.(*ast.InterfaceType); ok {
				for _, field := range declared.Methods.List {
					for _, name := range field.Names {
						methods = append(methods, spec.Name.Name+"."+name.Name)
					}
				}
			}
		}
	}
	if len(methods) == 0 {
		t.Fatal("package core has moved")
	}
	return methods
}

type notes struct{ methods sync.Map }

func (n *notes) note(method string) {
	if _, ok := n.methods.Load(method); !ok {
		n.methods.Store(method, true)
	}
}

// These wrappers note which methods are called.
type (
	noting struct {
		*notes
		inner *epoch.Manager
	}
	notingSession struct {
		*noting
		inner core.Session
	}
	notingView struct {
		*notes
		inner core.View
	}
	notingHolder struct {
		*notes
		inner core.Guard
	}
	notingDesign struct{ m *noting }
)

func (m *noting) wrap(s core.Snapshot) core.Snapshot {
	view, owner, low, high, at := s.Parts()
	return core.NewSnapshot(notingView{m.notes, view}, owner, low, high, at)
}

func (m *noting) Snapshot(x core.Xid) core.Snapshot {
	m.note("Manager.Snapshot")
	return m.wrap(m.inner.Snapshot(x))
}

func (m *noting) Retain(x core.Xid) core.Guard {
	m.note("Retainer.Retain")
	g := m.inner.Retain(x)
	return core.NewGuard(m.wrap(g.Snapshot), notingHolder{m.notes, g}, 0)
}

func (m *noting) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	m.note("Retainer.RetainSnapshot")
	view, owner, low, high, at := s.Parts()
	return m.inner.RetainSnapshot(core.NewSnapshot(view.(notingView).inner, owner, low, high, at))
}

func (m *noting) Open() core.Session            { m.note("Opener.Open"); return notingSession{m, m.inner.Open()} }
func (m *noting) HorizonLags() bool             { m.note("Lagger.HorizonLags"); return false }
func (m *noting) MaxOpen() int                  { m.note("Limiter.MaxOpen"); return 0 }
func (m *noting) Sequences(core.Sequencer) bool { m.note("Sequencer.Sequences"); return true }
func (m *noting) Lists(core.GuardLister) bool   { m.note("GuardLister.Lists"); return true }

func (m *noting) Wait(ctx context.Context, x core.Xid) error {
	m.note("Waiter.Wait")
	return m.inner.Wait(ctx, x)
}

func (m *noting) CommitCSN(s core.Session, x core.Xid) uint64 {
	m.note("Sequencer.CommitCSN")
	return m.inner.CommitCSN(s.(notingSession).inner, x)
}

func (s notingSession) Retain() (core.Snapshot, error) {
	s.note("Session.Retain")
	snapshot, err := s.inner.Retain()
	return s.wrap(snapshot), err
}

func (h notingHolder) Release(uint64) bool { h.note("Holder.Release"); return h.inner.Release() }
func (h notingHolder) Live(uint64) bool    { h.note("LiveHolder.Live"); return h.inner.Err() == nil }

func (v notingView) VisiblePrefix(core.Snapshot, []core.Version, []bool) int {
	v.note("BatchView.VisiblePrefix")
	return 0
}

func (d notingDesign) Open(func(_, _ core.Xid)) core.Session {
	d.m.note("SessionManager.Open")
	return notingSession{d.m, d.m.inner.Open()}
}

func (d notingDesign) Horizon() core.Xid {
	d.m.note("SessionManager.Horizon")
	horizon, _ := d.m.inner.OldestRequired()
	return horizon
}

func (m *noting) Begin() core.Xid               { m.note("Manager.Begin"); return m.inner.Begin() }
func (m *noting) Commit(x core.Xid) error       { m.note("Manager.Commit"); return m.inner.Commit(x) }
func (m *noting) Rollback(x core.Xid) error     { m.note("Manager.Rollback"); return m.inner.Rollback(x) }
func (m *noting) Status(x core.Xid) core.Status { m.note("Manager.Status"); return m.inner.Status(x) }
func (m *noting) OldestActive() (core.Xid, bool) {
	m.note("Manager.OldestActive")
	return m.inner.OldestActive()
}
func (m *noting) PeekNext() core.Xid { m.note("Manager.PeekNext"); return m.inner.PeekNext() }
func (m *noting) Ordered() bool      { m.note("Manager.Ordered"); return m.inner.Ordered() }

func (m *noting) AllocateCommitted() core.Xid {
	m.note("CommittedAllocator.AllocateCommitted")
	return m.inner.AllocateCommitted()
}

func (m *noting) OldestRequired() (core.Xid, bool) {
	m.note("Retainer.OldestRequired")
	return m.inner.OldestRequired()
}

func (m *noting) Collapses() bool { m.note("Collapser.Collapses"); return m.inner.Collapses() }

func (m *noting) Pin(x core.Xid) error    { m.note("Pinner.Pin"); return m.inner.Pin(x) }
func (m *noting) Unpin(x core.Xid)        { m.note("Pinner.Unpin"); m.inner.Unpin(x) }
func (m *noting) PinCount(x core.Xid) int { m.note("Pinner.PinCount"); return m.inner.PinCount(x) }
func (m *noting) OldestPinned() (core.Xid, bool) {
	m.note("Pinner.OldestPinned")
	return m.inner.OldestPinned()
}

func (m *noting) PruneAborted(x core.Xid) int {
	m.note("Pruner.PruneAborted")
	return m.inner.PruneAborted(x)
}

func (m *noting) ObserveCommitted(x core.Xid) error {
	m.note("Recoverer.ObserveCommitted")
	return m.inner.ObserveCommitted(x)
}

func (m *noting) CheckpointExcluded() (core.Xid, core.XidSet) {
	m.note("Checkpointer.CheckpointExcluded")
	return m.inner.CheckpointExcluded()
}
func (m *noting) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	m.note("Checkpointer.CheckpointProjection")
	return m.inner.CheckpointProjection()
}

func (m *noting) ReservesUniqueKey(a core.Xid, b core.Xid, own core.XidSet) bool {
	m.note("KeyReserver.ReservesUniqueKey")
	return m.inner.ReservesUniqueKey(a, b, own)
}

func (m *noting) CommitGroup(xs ...core.Xid) error {
	m.note("GroupCommitter.CommitGroup")
	return m.inner.CommitGroup(xs...)
}

func (m *noting) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	m.note("Serializer.BeginSerializable")
	return m.inner.BeginSerializable(x)
}
func (m *noting) RecordRead(x core.Xid, k core.RowKey) error {
	m.note("Serializer.RecordRead")
	return m.inner.RecordRead(x, k)
}
func (m *noting) RecordCollectionRead(x core.Xid, c string) error {
	m.note("Serializer.RecordCollectionRead")
	return m.inner.RecordCollectionRead(x, c)
}
func (m *noting) RecordVaultRead(x core.Xid, k core.VaultKey) error {
	m.note("Serializer.RecordVaultRead")
	return m.inner.RecordVaultRead(x, k)
}
func (m *noting) WouldBeDangerous(x core.Xid, w core.Writes) bool {
	m.note("Serializer.WouldBeDangerous")
	return m.inner.WouldBeDangerous(x, w)
}
func (m *noting) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	m.note("Serializer.CommitSerializable")
	return m.inner.CommitSerializable(x, w, subs...)
}

func (m *noting) OldestCSN() uint64 { m.note("Sequencer.OldestCSN"); return m.inner.OldestCSN() }

func (m *noting) GuardCSNs() ([]uint64, uint64) {
	m.note("GuardLister.GuardCSNs")
	return m.inner.GuardCSNs()
}

func (s notingSession) Begin() (core.Xid, error) { s.note("Session.Begin"); return s.inner.Begin() }
func (s notingSession) Commit() error            { s.note("Session.Commit"); return s.inner.Commit() }
func (s notingSession) Rollback() error          { s.note("Session.Rollback"); return s.inner.Rollback() }
func (s notingSession) Release() error           { s.note("Session.Release"); return s.inner.Release() }
func (s notingSession) Close()                   { s.note("Session.Close"); s.inner.Close() }

func (v notingView) Lookup(x core.Xid, at uint64) (bool, error) {
	v.note("View.Lookup")
	return v.inner.Lookup(x, at)
}
func (v notingView) RolledBack(x core.Xid, at uint64) (bool, error) {
	v.note("View.RolledBack")
	return v.inner.RolledBack(x, at)
}
func (v notingView) InProgress(low core.Xid, high core.Xid, at uint64) (core.XidSet, error) {
	v.note("View.InProgress")
	return v.inner.InProgress(low, high, at)
}
