package xids_test

import (
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"weak"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/xids"
	"xidlab/example/starter"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/mvcc"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

func TestConformance(t *testing.T) {
	for name, open := range map[string]func() core.Manager{
		"starter":  func() core.Manager { return core.SessionsOnly{Design: xids.Adapt(starter.New())} },
		"in Begin": enginetest.Xids{InBegin: true, KeepsAborts: true}.New,
	} {
		t.Run(name, func(t *testing.T) { coretest.TestManager(t, open) })
	}
}

// A diary writes its calls down. Begin takes its snapshots, which see nothing.
type diary struct {
	strings.Builder
	latest, horizon uint64
	limit           int
}

func (d *diary) Begin() (txn, xid uint64) {
	d.latest++
	fmt.Fprint(d, "B", d.latest, " ")
	return d.latest, d.latest
}

func (d *diary) Commit(txn uint64)          { fmt.Fprint(d, "C", txn, " ") }
func (d *diary) Abort(txn uint64)           { fmt.Fprint(d, "A", txn, " ") }
func (d *diary) Sees(txn, xid uint64) bool  { return xid < txn }
func (d *diary) Horizon() uint64            { fmt.Fprint(d, "H "); return d.horizon }
func (d *diary) ForgetAborted(below uint64) { fmt.Fprint(d, "F", below, " ") }
func (d *diary) MaxOpen() int               { return d.limit }
func (d *diary) HorizonLags() bool          { return true }
func (d *diary) Close()                     { fmt.Fprint(d, "X ") }

func (d *diary) manager() core.SessionsOnly { return core.SessionsOnly{Design: xids.Adapt(d)} }

func (d *diary) want(t *testing.T, calls string) {
	t.Helper()
	if got := strings.TrimSpace(d.String()); got != calls {
		t.Errorf("got the calls %q, want %q", got, calls)
	}
	d.Reset()
}

func TestGuardHasItsOwnTransaction(t *testing.T) {
	d := new(diary)
	s := core.Open(d.manager())
	_, _ = s.Retain()
	_, _ = s.Begin()
	_ = s.Commit()
	d.want(t, "B1 B2 C2")
	_, _ = s.Begin()
	s.Close()
	d.want(t, "B3 A3 C1")
}

// The engine must not pay for two transactions where a real store would begin one.
func TestStoreSharesTransactions(t *testing.T) {
	d := new(diary)
	conn := mvcc.Open[int](d.manager(), mvcc.Options{}).Connect()
	key := mvcc.Row(core.RowKey{})
	write := func(txn *mvcc.Txn[int]) {
		if _, err := txn.Put(key, 1); err != nil {
			t.Fatal(err)
		}
	}
	read := func(txn *mvcc.Txn[int]) { _, _ = txn.Get(key) }
	for _, c := range []struct {
		level mvcc.Level
		steps []func(*mvcc.Txn[int])
		end   func(*mvcc.Txn[int]) error
		want  string
	}{
		{mvcc.Snapshot, []func(*mvcc.Txn[int]){read, write}, (*mvcc.Txn[int]).Commit, "B1 C1"},
		{mvcc.Snapshot, []func(*mvcc.Txn[int]){write}, (*mvcc.Txn[int]).Rollback, "B2 A2"},
		{mvcc.Snapshot, []func(*mvcc.Txn[int]){read}, (*mvcc.Txn[int]).Commit, "B3 C3"},
		{mvcc.ReadCommitted, []func(*mvcc.Txn[int]){write, read}, (*mvcc.Txn[int]).Commit, "B4 B5 C5 B6 C6 C4"},
	} {
		txn, _ := conn.Begin(c.level)
		for _, step := range c.steps {
			step(txn)
		}
		if err := c.end(txn); err != nil {
			t.Fatal(err)
		}
		d.want(t, c.want)
	}
}

func TestWorkloadSharesTransactions(t *testing.T) {
	d := new(diary)
	load, _ := workloads.Loads(workloads.Run, []string{"session-guarded"}, "", workloads.PaceMax)
	run, err := load[0].Start(d.manager(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	d.Reset()
	n := run.Worker(0).Step(nil)
	if calls := d.String(); strings.Count(calls, "B") != n || strings.Count(calls, "C") != n {
		t.Errorf("%d transactions made the calls %s", n, calls)
	}
}

func TestAbortsAreForgottenOneHorizonLater(t *testing.T) {
	d := new(diary)
	m := d.manager().Design
	for _, d.horizon = range []uint64{3, 2, 2, 5, 6, math.MaxUint64} {
		if got := m.Horizon(); got != core.Xid(min(d.horizon, uint64(core.MaxXid+1))) {
			t.Errorf("the horizon %d became %d", d.horizon, got)
		}
	}
	d.want(t, "H F3 H H H F5 H F6 H")
}

func TestExactBounds(t *testing.T) {
	const most = uint64(core.MaxXid)
	for _, xid := range []uint64{1, most} { // TestMisfitsPanicWithTheRemedy has their neighbours
		if got, err := core.Open((&diary{latest: xid - 1}).manager()).Begin(); uint64(got) != xid || err != nil {
			t.Errorf("the xid %d became %d, %v", xid, got, err)
		}
	}
	for horizon, want := range map[uint64]uint64{0: 0, most: most, most + 1: most + 1, most + 2: most + 1} {
		if got := (&diary{horizon: horizon}).manager().Design.Horizon(); uint64(got) != want {
			t.Errorf("the horizon %d became %d", horizon, got)
		}
	}
	for _, sees := range []bool{false, true} {
		snap, _ := xids.Adapt(&constant{sees: sees}).Open(nil).Retain()
		if snap.Includes(1) != sees || snap.Includes(core.MaxXid) != sees || snap.Bound() != core.MaxXid+1 {
			t.Errorf("a snapshot with the bound %d does not ask about the first or the last xid", snap.Bound())
		}
	}
	m := (&diary{horizon: 5}).manager().Design
	hides := m.(interface{ Hides(core.Xid) bool }).Hides
	if m.Horizon(); !hides(1) {
		t.Error("an abort may be forgotten before ForgetAborted was called")
	}
	if m.Horizon(); hides(4) || !hides(5) {
		t.Errorf("after ForgetAborted(5), xid 4 must be hidden: %v, and xid 5: %v", hides(4), hides(5))
	}
}

// A constant engine gives one answer for every xid.
type constant struct {
	diary
	sees bool
}

func (c *constant) Sees(_, _ uint64) bool { return c.sees }

func TestWithoutVacuum(t *testing.T) {
	d := &diary{horizon: 9, limit: 8}
	m := core.SessionsOnly{Design: xids.AdaptWithoutVacuum(d)}
	transact(core.Open(m))
	m.Design.Horizon() // with a vacuum, the second call would lead to ForgetAborted
	if m.Design.Horizon() > 1 || m.MaxOpen() != 4 || m.Close() != nil {
		t.Errorf("the horizon is %d, and the limit %d", m.Design.Horizon(), m.MaxOpen())
	}
	d.want(t, "B1 B2 C1 C2 X")
}

func TestOptionalMethods(t *testing.T) {
	for limit, want := range map[int]int{0: 0, 1: 1, 2: 1, 8: 4, 9: 4} {
		d := &diary{limit: limit}
		m := d.manager()
		if m.MaxOpen() != want || !m.HorizonLags() || m.Close() != nil {
			t.Errorf("the limit %d became %d; lags: %v", limit, m.MaxOpen(), m.HorizonLags())
		}
		d.want(t, "X")
	}
	limited := struct {
		*starter.Engine
		core.Limiter
	}{starter.New(), &diary{limit: 9}}
	if m := (core.SessionsOnly{Design: xids.Adapt(limited)}); m.MaxOpen() != 9 || m.HorizonLags() {
		t.Errorf("with snapshots of its own, the limit 9 became %d; lags: %v", m.MaxOpen(), m.HorizonLags())
	}
}

// An unreleased engine lacks Snapshot and Release, although Begin takes no snapshot.
type unreleased struct{ diary }

func (*unreleased) Sees(string, uint64) bool { return false }

func TestMisfitsPanicWithTheRemedy(t *testing.T) {
	after := func(latest uint64) core.Session { return core.Open((&diary{latest: latest}).manager()) }
	for want, call := range map[string]func(){
		"needs the methods Snapshot and Release": func() { xids.Adapt(new(unreleased)) },
		"gave the xid 0; shift":                  func() { _, _ = after(math.MaxUint64).Begin() },
		"gave the xid 1152921504606846976;":      func() { _, _ = after(1<<60 - 1).Retain() },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("got the panic %q, want %q", got, want)
				}
			}()
			call()
		}()
	}
}

// A lender has a transaction that only its caller refers to.
type lender struct{ lent []weak.Pointer[[64]byte] }

func (l *lender) Begin() (*[64]byte, uint64) {
	txn := new([64]byte)
	l.lent = append(l.lent, weak.Make(txn))
	return txn, uint64(len(l.lent))
}

func (*lender) Commit(*[64]byte)            {}
func (*lender) Abort(*[64]byte)             {}
func (*lender) Sees(*[64]byte, uint64) bool { return true }
func (*lender) Horizon() uint64             { return 1 }

func transact(s core.Session) {
	x, _ := s.Begin()
	snap, _ := s.Retain()
	snap.Includes(x + 1)
	_ = s.Commit()
	_ = s.Release()
}

func TestIdleSessionKeepsNothing(t *testing.T) {
	l := new(lender)
	s := xids.Adapt(l).Open(nil)
	transact(s)
	runtime.GC()
	if len(l.lent) != 2 || l.lent[0].Value() != nil || l.lent[1].Value() != nil {
		t.Errorf("the session keeps one of %d transactions", len(l.lent))
	}
	runtime.KeepAlive(s)
}

func TestAdapterAllocatesNothing(t *testing.T) {
	m := xids.Adapt(starter.New())
	s := m.Open(nil)
	if n := testing.AllocsPerRun(1000, func() { transact(s); m.Horizon() }); n > 1 { // the engine copies its xids
		t.Errorf("%v allocations for each transaction", n)
	}
}

func TestMutantsOfBounds(t *testing.T) {
	testsize.Compiles(t)
	mutationtest.Mutate(t, ".", "bounds.mutants").Kill(t,
		"TestExactBounds|TestMisfitsPanicWithTheRemedy|TestOptionalMethods")
}
