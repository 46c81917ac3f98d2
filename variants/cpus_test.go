package variants

import (
	"fmt"
	"iter"
	"runtime"
	"testing"

	"xidlab/core"
)

// A machine has GOMAXPROCS at one value while a manager is created, and at another while it is used.
type machine struct{ atNew, inUse int }

func (c machine) String() string { return fmt.Sprintf("%d CPUs, then %d", c.atNew, c.inUse) }

// The other machines are compared with the first.
var machines = []machine{{2, 2}, {32, 32}, {256, 256}, {2, 256}, {256, 2}}

// open returns a new manager of v. The caller restores GOMAXPROCS.
func (c machine) open(v Variant) core.Manager {
	runtime.GOMAXPROCS(c.atNew)
	defer runtime.GOMAXPROCS(c.inUse)
	return v.New()
}

// updateRow reads and writes a row in a serializable transaction.
func updateRow(m core.Manager, id uint64) {
	s, x, rows := m.(core.Serializer), m.Begin(), [1]core.RowKey{{Collection: "c", ID: id}}
	_, err := s.BeginSerializable(x)
	must(err)
	must(s.RecordRead(x, rows[0]))
	must(s.CommitSerializable(x, core.Writes{Rows: rows[:]}))
}

// TestXidsAndBytesOnAnyMachine: many goroutines take turns, and so use all of a manager's
// cursors or shards. Coroutines make the order of the turns fixed.
//
//ci:skip sim,race -- It only counts xids and bytes.
func TestXidsAndBytesOnAnyMachine(t *testing.T) {
	const goroutines, turns = 500, 128
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, v := range All {
		var m core.Manager
		var clients []func() (struct{}, bool)
		for i := range uint64(goroutines) {
			next, stop := iter.Pull(func(yield func(struct{}) bool) {
				for yield(struct{}{}) {
					if i%50 == 0 {
						updateRow(m, i)
					} else {
						must(m.Commit(m.Begin()))
					}
				}
			})
			defer stop()
			clients = append(clients, next)
		}
		run := func(vacuum bool) (xids, bytes float64) {
			var before, after runtime.MemStats
			from := m.PeekNext()
			runtime.ReadMemStats(&before)
			for i := range turns * goroutines {
				if clients[i%goroutines](); vacuum && i%1000 == 0 {
					m.(core.Retainer).OldestRequired()
				}
			}
			runtime.ReadMemStats(&after)
			return float64(m.PeekNext()-from) / (turns * goroutines), float64(after.TotalAlloc-before.TotalAlloc) / (turns * goroutines)
		}
		var baseline float64
		for i, c := range machines {
			m = c.open(v)
			run(false)
			xids, bytes := run(false)
			if vacuumed, _ := run(true); vacuumed > 2 {
				t.Errorf("%s, %v: %.2f xids per transaction beside a vacuum, want at most 2", v.Name, c, vacuumed)
			}
			if i == 0 {
				baseline = bytes
			}
			const segment = 24 // one of the largest segments, divided by the transactions
			if t.Logf("%s, %v: %.2f xids and %.1f bytes per transaction", v.Name, c, xids, bytes); xids > 1.5 || bytes > 2*baseline+segment {
				t.Errorf("%s, %v: want at most 1.5 xids and %.1f bytes", v.Name, c, 2*baseline+segment)
			}
		}
	}
}
