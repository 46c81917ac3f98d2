//go:build sim

package epoch

import (
	"fmt"
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/testsize"
	"xidlab/variants/epoch/internal/counter"
)

// hardwareEvents returns the accesses of op on a manager with the modelled counter.
func hardwareEvents(t *testing.T, prepare func(*Manager) (op func())) (kinds map[string]int) {
	execution := sched.Replay(func() []func() {
		return []func(){prepare(With(Options{Clock: Hardware, Block: defaultBlock}))}
	}, nil, nil)
	if f := execution.Failure(); f != nil {
		t.Fatal(f)
	}
	kinds = map[string]int{}
	for _, e := range execution.Events() {
		kinds[e.Kind]++
	}
	return kinds
}

// A transaction writes its status word twice, its cursor once and its slot twice, and nothing else.
func TestHardwareTransactionWritesNothingShared(t *testing.T) {
	var m *Manager
	kinds := hardwareEvents(t, func(made *Manager) func() {
		m = made
		txn := func() { x := m.Begin(); m.Snapshot(x); _ = m.Commit(x) }
		txn()
		return txn
	})
	// A plain store counts when it is buffered, and when it is flushed.
	if kinds["update"] != 3 || kinds["write"] != 4 || kinds["counter reading"] != 2 {
		t.Errorf("accesses: %v", kinds)
	}
	if m.Clock() != Hardware || m.Fallback() != nil {
		t.Errorf("the %v clock, fallback %v", m.Clock(), m.Fallback())
	}
	ticks := []uint64{}
	for _, c := range m.Counters() {
		if c.Name == "ticks" {
			ticks = append(ticks, c.Value)
		}
	}
	if fmt.Sprint(ticks) != "[0]" {
		t.Errorf("ticks: %v, but nothing has written the clock", ticks)
	}
}

func TestScanSealsWithOneReading(t *testing.T) {
	for name, c := range map[string]struct {
		scan     func(*Manager) (core.Xid, bool)
		readings int
	}{
		"OldestActive":   {(*Manager).OldestActive, 1},
		"OldestRequired": {(*Manager).OldestRequired, 2}, // and one before the guard slots
	} {
		var m *Manager
		kinds := hardwareEvents(t, func(made *Manager) func() {
			m = made
			m.AllocateCommitted()
			return func() { c.scan(m) }
		})
		if sealed := m.tally.Sum(counter.Seals); sealed != 62 || kinds["counter reading"] != c.readings {
			t.Errorf("%s sealed %d words with %d readings, want 62 with %d", name, sealed, kinds["counter reading"], c.readings)
		}
	}
}

// TestHardwareCombines searches the options that no variant combines with the hardware clock.
func TestHardwareCombines(t *testing.T) {
	for _, o := range []Options{
		{Segment: 4, Block: 1, Fan: 2, Reclaim: Recycle, Clock: Hardware},
		{Segment: 8, Block: 2, Cursors: 2, Fan: 2, Reclaim: Recycle, Clock: Hardware},
	} {
		for _, p := range explore.Programs {
			r, err := explore.Run(t.Context(), func() core.Manager { return With(o) }, p, sched.Config{MaxExecutions: testsize.Pick(20, 3000)})
			if err != nil {
				t.Fatal(err)
			}
			if r.Violation != nil {
				t.Errorf("blocks of %d, %s: %s\n%q", o.Block, p.Name, r.Violation.Kind, r.Violation.Report.Witness)
			}
		}
	}
}

// The thread that took the middle block has stalled before it allocated the next segment.
func TestBeginOutwaitsAStalledAllocation(t *testing.T) {
	defer sched.Control()()
	const segment = 2 * defaultSegment
	m := With(Options{Clock: Hardware, Segment: segment})
	for m.PeekNext() < segment {
		m.xids.NewBlock()
	}
	before := m.clock.Now()
	if x := m.Begin(); x != segment || m.Commit(x) != nil {
		t.Errorf("xid %d is %v", x, m.Status(x))
	}
	if waited := m.clock.Now() - before; waited < cyclesPerWord*segment {
		t.Errorf("Begin waited for %d ticks", waited)
	}
}
