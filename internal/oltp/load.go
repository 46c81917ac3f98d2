// Package oltp has workloads in the manner of YCSB and TPC-B. They run on the store of package
// mvcc at snapshot isolation, beside a vacuum, and check the sums of their tables.
package oltp

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"

	"xidlab/harness/levels"
)

// The size of a workload's main table.
const (
	DefaultRows = 100_000
	MinRows     = 1_000
	MaxRows     = 10_000_000
)

const (
	ycsbOperations = 4
	ycsbSkew       = 0.99

	// TPC-B has one branch for 100,000 accounts. The store's writers fail instead of waiting,
	// so with one branch nearly all concurrent transactions would abort.
	accountsPerBranch = 100
	tellersPerBranch  = 10
)

// A Load is one of the workloads. It implements workload.Load.
type Load struct {
	family, summary string
	rows            int
	tables          func(workers int) []table
	transact        func(*worker) error
	operations      func() []operation // drawn once; each worker starts at a random position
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

// All returns the workloads for a table size between MinRows and MaxRows.
func All(rows int) []*Load {
	return []*Load{ycsb("ycsb-a", rows, 50), ycsb("ycsb-b", rows, 5), tpcb(rows)}
}

// Families returns the names of the workloads without their parameter.
func Families() (names []string) {
	for _, l := range All(DefaultRows) {
		names = append(names, l.family)
	}
	return names
}

// Find returns the workload with a name such as "tpc-b" or "tpc-b/rows=5000". It returns nil and
// no error if the name belongs to none of the families.
func Find(name string) (*Load, error) {
	family, param, hasParam := strings.Cut(name, "/")
	for i, l := range All(DefaultRows) {
		if l.family != family {
			continue
		}
		if !hasParam {
			return l, nil
		}
		value, ok := strings.CutPrefix(param, "rows=")
		rows, err := strconv.Atoi(value)
		if !ok || err != nil || rows < MinRows || rows > MaxRows {
			return nil, fmt.Errorf("workload %q: want %s/rows=N, with N from %d to %d", name, family, MinRows, MaxRows)
		}
		return All(rows)[i], nil
	}
	return nil, nil
}

// Name returns the name in results, such as "tpc-b/rows=100000".
func (l *Load) Name() string { return l.family + "/rows=" + strconv.Itoa(l.rows) }

// Summary describes the workload in one line.
func (l *Load) Summary() string { return l.summary }

// Unit is what the workload counts. Aborted transactions do not count.
func (l *Load) Unit() string { return "commit" }

// LongSamples asks package harness for samples that span several vacuums.
func (l *Load) LongSamples() {}

func ycsb(family string, rows, updatePercent int) *Load {
	return &Load{
		family: family, rows: rows, transact: (*worker).ycsb,
		summary: fmt.Sprintf("%d operations on Zipfian rows of a store, %d %% of them updates", ycsbOperations, updatePercent),
		tables:  func(int) []table { return []table{{accounts, rows}} },
		operations: sync.OnceValue(func() []operation {
			rng := rand.New(rand.NewPCG(0, 0))
			zipf, scattered := levels.NewZipf(rows, ycsbSkew), rng.Perm(rows)
			ops := make([]operation, operationCount(rows))
			for i := range ops {
				ops[i].row = uint32(scattered[zipf.Draw(rng)])
				if rng.IntN(100) < updatePercent {
					ops[i].delta = 1
				}
			}
			return ops
		}),
	}
}

func tpcb(rows int) *Load {
	n := (rows + accountsPerBranch - 1) / accountsPerBranch
	return &Load{
		family: "tpc-b", rows: rows, transact: (*worker).tpcb,
		summary: "a deposit in a store: updates an account, a teller, a branch and a history row",
		tables: func(workers int) []table {
			return []table{{accounts, rows}, {tellers, n * tellersPerBranch}, {branches, n}, {history, workers}}
		},
		operations: sync.OnceValue(func() []operation {
			rng := rand.New(rand.NewPCG(0, 0))
			ops := make([]operation, operationCount(rows))
			for i := range ops {
				ops[i] = operation{rng.Uint32N(uint32(rows)), 1 + rng.Int32N(5000)} // positive, so lost updates cannot cancel
			}
			return ops
		}),
	}
}

// operationCount is enough for uniform operations to reach 98 % of the rows.
func operationCount(rows int) int { return 4 * rows }
