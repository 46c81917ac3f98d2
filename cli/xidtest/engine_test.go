package xidtest

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/example/mine"
	"xidlab/example/starter"
	"xidlab/internal/calllog"
	"xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/test/testtext"
	"xidlab/variants/hekaton"
)

// A diary is an engine with xids whose Begin takes the snapshot. It notes each call.
type diary struct{ calls []string }

type ticket struct{ name string }

func (d *diary) note(call string)               { d.calls = append(d.calls, call) }
func (d *diary) Begin() (ticket, uint64)        { d.note("Begin"); return ticket{"t"}, 7 }
func (d *diary) Commit(t ticket)                { d.note("Commit " + t.name) }
func (d *diary) Abort(t ticket)                 { d.note("Abort " + t.name) }
func (d *diary) Sees(t ticket, xid uint64) bool { d.note("Sees " + t.name); return xid == 3 }

// A complete engine has every optional method.
type complete struct{ *diary }

func (c complete) Snapshot() ticket     { c.note("Snapshot"); return ticket{"s"} }
func (c complete) Release(s ticket)     { c.note("Release " + s.name) }
func (c complete) Horizon() uint64      { c.note("Horizon"); return 5 }
func (c complete) ForgetAborted(uint64) { c.note("ForgetAborted") }
func (c complete) Close()               { c.note("Close") }
func (c complete) HorizonLags() bool    { return true }
func (c complete) MaxOpen() int         { return 12 }

// A stamper has commit timestamps, and no vacuum.
type stamper struct{}

func (stamper) StartRead() uint64         { return 0 }
func (stamper) EndRead(uint64)            {}
func (stamper) Commit(apply func(uint64)) { apply(1) }

type discarder struct{ stamper }

func (*discarder) Discardable() uint64 { return 0 }

// A lender's readers have handles.
type lender struct{ *diary }

func (l lender) StartRead() (ticket, uint64) {
	l.note("Start")
	return ticket{fmt.Sprint(len(l.calls))}, 0
}
func (l lender) EndRead(t ticket)        { l.note("End " + t.name) }
func (lender) Commit(apply func(uint64)) { apply(1) }
func (lender) Discardable() uint64       { return 0 }

func TestEachSessionEndsItsOwnReader(t *testing.T) {
	d := new(diary)
	m := opened(t, lender{d})
	first, second := core.Open(m), core.Open(m)
	_, _ = first.Retain()
	_, _ = second.Retain()
	_ = first.Release()
	if second.Close(); !slices.Equal(d.calls, []string{"Start", "Start", "End 1", "End 2"}) {
		t.Error(d.calls)
	}
}

func opened[E any](t *testing.T, engine E) core.Manager {
	t.Helper()
	open, err := adapt(func() E { return engine })
	if err != nil {
		t.Fatal(err)
	}
	return open()
}

func TestEachCallReachesItsMethod(t *testing.T) {
	d := new(diary)
	m := opened(t, complete{d})
	s := core.Open(m)
	xid, _ := s.Begin()
	snap, _ := s.Retain()
	if xid != 7 || !snap.Includes(3) || snap.Includes(4) || !core.HorizonLags(m) || core.MaxOpen(m) != 12 {
		t.Errorf("the xid is %d, or a lookup, the lag or the limit %d is wrong", xid, core.MaxOpen(m))
	}
	_, _ = s.Commit(), s.Release()
	_, _ = s.Begin()
	_ = s.Rollback()
	for range 2 {
		if h := m.(core.SessionsOnly).Design.Horizon(); h != 5 {
			t.Errorf("the horizon is %d", h)
		}
	}
	lifecycle.Close(m)
	want := []string{"Begin", "Snapshot", "Sees s", "Sees s", "Commit t", "Release s", "Begin", "Abort t",
		"Horizon", "ForgetAborted", "Horizon", "Close"}
	if !slices.Equal(d.calls, want) {
		t.Errorf("the calls are\n%q, want\n%q", d.calls, want)
	}
}

func TestKindsOfEngines(t *testing.T) {
	type snapshotless interface {
		Begin() (ticket, uint64)
		Commit(ticket)
		Abort(ticket)
		Sees(ticket, uint64) bool
	}
	for _, c := range []struct {
		m      core.Manager
		engine reflect.Type
		style  calllog.Style
		vacuum bool
	}{
		{opened(t, new(diary)), reflect.TypeFor[*diary](), calllog.SnapshotInBegin, false},
		{opened[snapshotless](t, new(diary)), reflect.TypeFor[*diary](), calllog.SnapshotInBegin, false},
		{opened(t, complete{}), reflect.TypeFor[complete](), calllog.Xids, true},
		{opened(t, starter.New()), reflect.TypeFor[*starter.Engine](), calllog.Xids, true},
		{opened(t, stamper{}), reflect.TypeFor[stamper](), calllog.Timestamps, false},
		{opened(t, new(discarder)), reflect.TypeFor[*discarder](), calllog.Timestamps, true},
		{opened(t, lender{}), reflect.TypeFor[lender](), calllog.Timestamps, true},
	} {
		if e := calllog.Of(c.m); e.Value.Type() != c.engine || e.Style != c.style || horizon.Absent(c.m) == c.vacuum {
			t.Errorf("%v is seen as %v of style %d; no vacuum: %v",
				c.engine, e.Value.Type(), e.Style, horizon.Absent(c.m))
		}
	}
	manager, design := mine.New(), hekaton.New()
	if opened(t, manager) != manager || opened[core.Manager](t, manager) != manager {
		t.Error("a core.Manager is wrapped")
	}
	if opened(t, design) != (core.SessionsOnly{Design: design}) {
		t.Error("a core.SessionManager is not passed on as it is")
	}
}

type (
	unreleased   struct{ *diary }
	narrowBound  struct{ *diary }
	failingAbort struct{ *diary }
	narrowStamp  struct{ stamper }
	halfManager  struct{}
	lostHandle   struct{ lender }
)

func (unreleased) Snapshot() ticket     { return ticket{} }
func (narrowBound) Horizon() uint32     { return 0 }
func (failingAbort) Abort(ticket) error { return nil }
func (narrowStamp) Discardable() int    { return 0 }
func (lostHandle) EndRead()             {}
func (halfManager) PeekNext() core.Xid  { return 0 }

func refusal[E any]() string {
	_, err := adapt(func() E { panic("a refusal needs no engine") })
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestUnfitTypesGetARemedy(t *testing.T) {
	for got, want := range map[string]string{
		refusal[unreleased]():   `is not an xids.Engine: add the method Release\(xidtest.ticket\)$`,
		refusal[narrowBound]():  `: change the method to Horizon\(\) uint64$`,
		refusal[failingAbort](): `: change the method to Abort\(xidtest.ticket\)$`,
		refusal[narrowStamp]():  `is not a timestamp.Engine: change the method to Discardable\(\) uint64$`,
		refusal[lostHandle]():   `: change the method to EndRead\(xidtest.ticket\)$`,
		refusal[halfManager]():  `is not a core.Manager: add the method Begin\(\) core.Xid; `,
		refusal[int]():          `^int is not an xids.Engine: add the method Abort\(uint64\); `,
		refusal[diary]():        `pointer receivers: return \*xidtest.diary$`,
		refusal[discarder]():    `pointer receivers: return \*xidtest.discarder$`,
	} {
		testtext.Matches(t, got, want)
	}
}
