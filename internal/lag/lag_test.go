package lag

import (
	"testing"

	"xidlab/core"
)

// The horizon stays a fixed number of transactions behind. A reading is taken after every period.
func TestCountsTransactionsWhateverTheXids(t *testing.T) {
	const period = 10
	for name, c := range map[string]struct {
		xid       func(n int64) int64
		tolerance int64
	}{
		"consecutive": {func(n int64) int64 { return n }, 0},
		"slot bits":   {func(n int64) int64 { return n<<18 | 5 }, 0},
		"a clock":     {func(n int64) int64 { return 1<<60 + 700*n }, 0},
		"rare jumps":  {func(n int64) int64 { return n/1234<<32 + n }, period},
	} {
		for _, behind := range []int64{0, 1, 7, 25, 500} {
			var m Meter
			for n := int64(period); n < 5000; n += period {
				got := m.Read(core.Xid(c.xid(max(n-behind, 0)+1)), core.Xid(c.xid(n)), n)
				if n > behind+period && (got < behind-c.tolerance || got > behind+c.tolerance) {
					t.Fatalf("%s: a lag of %d after %d transactions, want %d", name, got, n, behind)
				}
			}
		}
	}
}

func TestAStallOutlastsTheReadings(t *testing.T) {
	var m Meter
	n := int64(1)
	read := func(horizon int64) int64 { n++; return m.Read(core.Xid(100*horizon), core.Xid(100*n), n) }
	if allocations := testing.AllocsPerRun(1, func() {
		for range 500 {
			if got := read(2); got != n-1 {
				t.Fatalf("a lag of %d after %d transactions", got, n)
			}
		}
	}); allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
	if half, none := read(501), read(n+2); half != 502 || none != 0 {
		t.Errorf("after the stall, the lags are %d and %d", half, none)
	}
}

// The xids of one worker can fall, because it may get them from several blocks.
func TestAnOlderXidHidesNoTransactions(t *testing.T) {
	var m Meter
	m.Read(1, 10, 10)
	m.Read(11, 1000, 20)
	if got := m.Read(11, 5, 30); got != 20 {
		t.Errorf("a lag of %d", got)
	}
	if got := m.Read(3, 1001, 31); got != 21 { // a pin has moved the horizon back
		t.Errorf("a lag of %d", got)
	}
}
