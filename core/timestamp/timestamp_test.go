package timestamp_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/timestamp"
	"xidlab/internal/test/enginetest"
)

func TestConformance(t *testing.T) {
	for name, o := range map[string]enginetest.Options{
		"exact": {}, "lagging": {Lags: true}, "one writer": {OneWriter: true},
		"listing": {Lists: true, Offset: 1 << 58},
	} {
		t.Run(name, func(t *testing.T) { coretest.TestManager(t, o.New) })
	}
}

// A fixed engine gives the same answers to every call.
type fixed struct {
	read    uint64
	applies []uint64
	closed  bool
}

func (e *fixed) StartRead() uint64   { return e.read }
func (e *fixed) EndRead(uint64)      {}
func (e *fixed) Discardable() uint64 { return math.MaxUint64 }
func (e *fixed) MaxOpen() int        { return 7 }
func (e *fixed) Close()              { e.closed = true }

func (e *fixed) Commit(apply func(uint64)) {
	for _, ts := range e.applies {
		apply(ts)
	}
}

func transact(s core.Session) core.Xid {
	x, _ := s.Begin()
	_, _ = s.Retain()
	_ = s.Commit()
	_ = s.Release()
	return x
}

func TestMisuseIsNamed(t *testing.T) {
	for want, e := range map[string]*fixed{
		"before it had called apply":     {},
		"a second time":                  {applies: []uint64{1, 1}},
		"Commit gave the timestamp 0":    {applies: []uint64{0}},
		"Commit gave the timestamp 17":   {applies: []uint64{17e17}},
		"StartRead gave the timestamp 5": {read: 1 << 59},
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("the panic is %s", got)
				}
			}()
			transact(core.SessionsOnly{Design: timestamp.Adapt(e)}.Open())
		})
	}
}

func TestXidsAndOptionalMethods(t *testing.T) {
	e := &fixed{applies: []uint64{1}}
	m := core.SessionsOnly{Design: timestamp.Adapt(e)}
	sessions, seen := []core.Session{m.Open(), m.Open()}, map[core.Xid]bool{}
	for i := range 1000 {
		x, horizon := transact(sessions[i%3%2]), m.Design.Horizon()
		if seen[x] || x < horizon || horizon == core.None {
			t.Fatalf("xid %d, horizon %d; repeated: %v", x, horizon, seen[x])
		}
		seen[x] = true
	}
	if n := testing.AllocsPerRun(100, func() { transact(sessions[0]) }); n > 0 {
		t.Errorf("%v allocations in a transaction", n)
	}
	if err := m.Close(); err != nil || !e.closed || m.MaxOpen() != 7 || m.HorizonLags() {
		t.Errorf("Close: %v, %v; limit %d; lags: %v", err, e.closed, m.MaxOpen(), m.HorizonLags())
	}
}
