// Package oltp has workloads in the manner of YCSB and TPC-B. They run on the store of package
// mvcc at snapshot isolation, beside a vacuum, and check the sums of their tables.
//
// A worker yields in every eighth transaction, as a connection waits for its client. A yield takes the global lock of
// Go's scheduler, so n parallel workers yield only once in about 2n transactions if n is at least 8. One vacuum starts
// every 2,048 transactions. The store runs with CSN hints, intervals and reads without a latch.
//
// A worker that waits for a flush yields instead of sleeping, because Go rounds short sleeps up. So the CPUs look busy.
// The parameter work is a fixed number of multiplications, so a preempted worker still owes the rest.
//
// The metrics are flush-wait-us, cpu-ns/op for the whole process, and write-conflicts-percent. With the parameter hold,
// retained-versions counts the old versions after a last vacuum, heap-growth-MiB includes the store and the manager,
// and scan-ms is the mean time of one scan. The reader must still see the first value of every row at the end.
package oltp

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"xidlab/harness/internal/levels"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
)

// TPC-B has one branch for 100,000 accounts. The store's writers fail instead of waiting,
// so with one branch nearly all concurrent transactions would abort.
const accountsPerBranch, tellersPerBranch = 100, 10

// A Load is one of the workloads. It implements workload.Load.
type Load struct {
	preset
	named            parameter.Values // the parameters in its name
	rows             int
	length           int     // operations in a transaction
	updates, aborts  float64 // in per cent
	zipf             float64
	workers, readers int
	flush, hold      time.Duration
	work             time.Duration // of CPU time in each transaction
	scan, hints      bool
	single           bool               // a batch is one transaction
	operations       func() []operation // drawn once; each worker starts at a random position
}

// A table has rows with the ids 0 to rows-1.
type table struct {
	name string
	rows int
}

// An operation reads a row, and adds delta to it unless that is 0.
type operation struct {
	row   uint32
	delta int32
}

// with returns the workload with these parameters, and keeps the map.
func (f preset) with(named parameter.Values) *Load {
	p := named.WithDefaults(f.Parameters())
	named["rows"] = p["rows"]
	l := &Load{
		preset: f, named: named, rows: int(p["rows"]), length: int(p["ops"]),
		updates: 100 - p["reads"], aborts: p["aborts"], zipf: p["skew"],
		workers: int(p["workers"]), readers: int(p["readers"]), flush: time.Duration(p["flush"]),
		hold: time.Duration(p["hold"]), scan: p["scan"] != 0, hints: p["hints"] != 0,
		work: time.Duration(p[WorkKey]),
	}
	l.single = l.flush > 0 || l.work > 0 // several such transactions of every worker could outlast a sample
	l.operations = sync.OnceValue(l.draw)
	return l
}

// WithWork returns the workload with so much CPU time added to each transaction.
func (l *Load) WithWork(d time.Duration) *Load {
	named := maps.Clone(l.named)
	named[WorkKey] = float64(d)
	other := l.with(named)
	other.operations = l.operations
	return other
}

// OneByOne returns the workload with one transaction in each step, so that a response time is that of one commit.
func (l *Load) OneByOne() *Load {
	other := *l
	other.single = true
	return &other
}

// Name returns the name in results, such as "tpc-b/rows=100000" or "ycsb-a/rows=100000/ops=10".
func (l *Load) Name() string { return l.named.Name(l.family, l.Parameters()) }

// Summary describes the workload in one line.
func (l *Load) Summary() string {
	if l.deposits {
		return format.Plural(l.length, "deposit") +
			" in a store; a deposit updates an account, a teller, a branch and a history row"
	}
	rows := "Zipfian"
	if l.zipf == 0 {
		rows = "uniform"
	}
	return fmt.Sprintf("%s on %s rows of a store, %.10g %% of them updates",
		format.Plural(l.length, "operation"), rows, l.updates)
}

// Unit is what the workload counts. Aborted transactions do not count.
func (l *Load) Unit() string { return "commit" }

// LongSamples asks package sample for samples that span several vacuums.
func (l *Load) LongSamples() {}

// FixedWorkers tells package sample the number of workers that the name gives, or 0.
func (l *Load) FixedWorkers() int { return l.workers }

// Hold tells package sample for how long one reader should stay open, or 0. The reader lasts as long as a run.
func (l *Load) Hold() time.Duration { return l.hold }

// Work tells package sample the CPU time that is added to each transaction.
func (l *Load) Work() time.Duration { return l.work }

// roundsPerOperation spreads the work of a transaction over its operations.
func (l *Load) roundsPerOperation(perSecond func() float64) int {
	if l.work == 0 {
		return 0
	}
	return int(math.Round(l.work.Seconds() * perSecond() / float64(l.length)))
}

// Flush returns how long a writer waits before its commit.
func (l *Load) Flush() time.Duration { return l.flush }

// Rows returns the size of the main table.
func (l *Load) Rows() int { return l.rows }

// LeastBytes returns the memory that the filled tables and the drawn operations take, before any update.
func (l *Load) LeastBytes() int64 {
	const rowBytes, operationBytes = 256 + 8, 8 // a row has four cache lines, and a pointer in the index
	bytes := int64(l.rows) * operationsPerRow * operationBytes
	for _, t := range l.tables(1) {
		bytes += int64(t.rows) * rowBytes
	}
	return bytes
}

func (l *Load) tables(workers int) []table {
	if !l.deposits {
		return []table{{accounts, l.rows}}
	}
	n := (l.rows + accountsPerBranch - 1) / accountsPerBranch
	return []table{{accounts, l.rows}, {tellers, n * tellersPerBranch}, {branches, n}, {history, workers}}
}

// With so many operations, uniform ones reach 98 % of the rows.
const operationsPerRow = 4

func (l *Load) draw() []operation {
	rng := rand.New(rand.NewPCG(0, 0))
	row := func() uint32 { return rng.Uint32N(uint32(l.rows)) }
	if l.zipf > 0 {
		zipf, scattered := levels.NewZipf(l.rows, l.zipf), rng.Perm(l.rows)
		row = func() uint32 { return uint32(scattered[zipf.Draw(rng)]) }
	}
	ops := make([]operation, operationsPerRow*l.rows)
	for i := range ops {
		switch ops[i].row = row(); {
		case l.updates < 100 && !chance(rng, l.updates):
		case l.deposits:
			ops[i].delta = 1 + rng.Int32N(5000) // positive, so lost updates cannot cancel
		default:
			ops[i].delta = 1
		}
	}
	return ops
}

// chance draws a second number only for the fraction of a per cent, so whole percentages keep their operations.
func chance(rng *rand.Rand, percent float64) bool {
	rest := percent - float64(rng.IntN(100))
	return rest >= 1 || rest > 0 && rng.Float64() < rest
}
