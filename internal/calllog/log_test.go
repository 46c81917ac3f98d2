package calllog

import (
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/timestamp"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

func logOf(m core.Manager) (*Log, core.Manager) {
	only, _ := core.AsSessionsOnly(m)
	var now atomic.Int64
	l := New(only, func() int64 { return now.Add(1) })
	return l, core.SessionsOnly{Design: l}
}

func textOf(calls []Call) (text string) {
	for _, c := range calls {
		text += strings.TrimSpace(c.Text()+" "+c.Result()) + "; "
	}
	return text
}

func TestOnlyCallsOfTheEngineAreLogged(t *testing.T) {
	l, m := logOf(enginetest.Options{Lists: true, Offset: 10}.New())
	a, b := core.Open(m), core.Open(m)
	_, _ = a.Commit(), a.Release() // both are refused
	_, _ = a.Begin()
	_ = a.Rollback()
	_, _ = a.Retain()
	_, _ = a.Retain() // refused
	_, _ = b.Begin()
	_ = b.Commit()
	_, _ = b.Retain()
	l.GuardCSNs()
	_ = a.Release()
	l.Horizon()
	a.Close()
	a.Close()
	if l.Idle() {
		t.Error("it is idle beside an open session")
	}
	b.Close()
	const want = "StartRead() 10; Commit at 11; StartRead() 11; ListReaders() [10 11] and from = 11; EndRead(10); " +
		"Discardable() 11; EndRead(11); "
	f := new(Engine).Explain(l.Calls(), false)
	if got := textOf(l.Calls()); got != want || !l.Idle() || l.Running() || f != nil {
		t.Errorf("got %s; idle: %v, running: %v, %v", got, l.Idle(), l.Running(), f)
	}
}

func TestLoggedManagerIsTheSame(t *testing.T) {
	describe := func(m core.Manager) string {
		_, tolerant := core.Open(m).(interface{ ToleratesStaleMarks() })
		return fmt.Sprint(tolerant, core.HorizonLags(m), core.MaxOpen(m), core.SequencerOf(m) != nil,
			core.GuardListerOf(m) != nil, Of(m) != nil)
	}
	opens := []func() core.Manager{enginetest.Options{Lags: true}.New, enginetest.Options{OneWriter: true}.New}
	for _, v := range variants.SessionsOnly {
		opens = append(opens, v.New)
	}
	for _, open := range opens {
		_, logged := logOf(open())
		if got, want := describe(logged), describe(open()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// A small log lets the suite skip its slowest check, that of 1100 sessions.
type small struct{ *Log }

func (small) MaxOpen() int { return 100 }

func TestLoggedManagersConform(t *testing.T) {
	for _, v := range variants.SessionsOnly {
		for f := range coretest.Check(func() core.Manager {
			l, _ := logOf(v.New())
			return core.SessionsOnly{Design: small{l}}
		}) {
			t.Errorf("%s: %v", v.Name, f)
		}
	}
}

func TestLongLogIsCut(t *testing.T) {
	l, m := logOf(enginetest.Options{}.New())
	writer, reader := core.Open(m), core.Open(m)
	for range mostCalls/2 + 1 { // its last reader is left out
		_, _ = reader.Retain()
		_ = reader.Release()
	}
	_, _ = reader.Retain()
	_, _ = writer.Begin()
	_ = writer.Commit()
	l.Horizon()
	if calls := l.Calls(); len(calls) != mostCalls || new(Engine).Explain(calls, false) != nil {
		t.Errorf("%d calls, with the failure %v", len(calls), new(Engine).Explain(calls, false))
	}
}

func TestCallsDoNotAllocate(t *testing.T) {
	only, _ := core.AsSessionsOnly(enginetest.Options{}.New())
	_, logged := logOf(only)
	off := New(only, nil)
	for _, m := range []core.Manager{logged, core.SessionsOnly{Design: off}} {
		s := core.Open(m)
		if n := testing.AllocsPerRun(1000, func() { _, _ = s.Retain(); _ = s.Release() }); n > 0 {
			t.Errorf("%v allocations for each reader", n)
		}
	}
	if n := len(off.Calls()); n > 0 {
		t.Errorf("a log without a clock has %d calls", n)
	}
}

type misbehaving struct{ timestamp.Engine }

func (misbehaving) StartRead() uint64      { panic("boom") }
func (misbehaving) Commit(func(ts uint64)) {}

func TestPanics(t *testing.T) {
	for want, call := range map[string]func(core.Session){
		"StartRead panicked: boom\n  in calllog.misbehaving.StartRead (log_test.go:": func(s core.Session) { _, _ = s.Retain() },
		"the engine's Commit returned before it had called apply":                    func(s core.Session) { _, _ = s.Begin(); _ = s.Commit() },
	} {
		l, m := logOf(core.SessionsOnly{Design: timestamp.Adapt(misbehaving{})})
		func() {
			defer func() {
				if recover() == nil {
					t.Error("the log has swallowed a panic")
				}
			}()
			call(core.Open(m))
		}()
		if f := l.Panicked(); f == nil || !strings.HasPrefix(f.String(), want) || !l.Running() {
			t.Errorf("got %v, want %q", f, want)
		}
	}
}

type (
	embedding  struct{ *overriding }
	overriding struct{ misbehaving }
)

func (*overriding) Commit(func(ts uint64)) {}

func TestMethodsAreFoundInEmbeddedTypes(t *testing.T) {
	for m, want := range map[Method]string{StartRead: "misbehaving.StartRead", Commit: "(*overriding).Commit", EndRead: ""} {
		e := Engine{Value: reflect.ValueOf(&embedding{})}
		if at, ok := e.Declares(Call{Method: m}); ok != (want != "") || !strings.HasSuffix(at.Function, want) {
			t.Errorf("%v is in %v, %v", m, at, ok)
		}
	}
}
