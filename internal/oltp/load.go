// Package oltp has workloads in the manner of YCSB and TPC-B. They run on the store of package
// mvcc at snapshot isolation, beside a vacuum, and check the sums of their tables.
package oltp

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"

	"xidlab/harness/levels"
	"xidlab/internal/format"
)

// The size of a workload's main table.
const (
	DefaultRows = 100_000
	MinRows     = 1_000
	MaxRows     = 10_000_000
)

// maxLength is the most operations in one transaction.
const maxLength = 1024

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
	family     string
	rows       int
	length     int  // operations in a transaction
	usual      int  // the length if the name gives none
	named      bool // the name gives the length
	single     bool // a step is one transaction
	deposits   bool // an operation updates a row of every table
	summary    func(length int) string
	tables     func(workers int) []table
	operations func() []operation // drawn once; each worker starts at a random position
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

// Find returns the workload with a name such as "tpc-b" or "ycsb-a/rows=5000/ops=10". It returns
// nil and no error if the name belongs to none of the families.
func Find(name string) (*Load, error) {
	parts := strings.Split(name, "/")
	i := slices.Index(Families(), parts[0])
	if i < 0 {
		return nil, nil
	}
	rows, length := 0, 0
	for _, param := range parts[1:] {
		key, value, _ := strings.Cut(param, "=")
		switch n, err := strconv.Atoi(value); {
		case err == nil && key == "rows" && rows == 0 && MinRows <= n && n <= MaxRows:
			rows = n
		case err == nil && key == "ops" && length == 0 && 1 <= n && n <= maxLength:
			length = n
		default:
			return nil, fmt.Errorf("workload %q: %s takes /rows=N, from %d to %d, and /ops=N, from 1 to %d, each at most once", name, parts[0], MinRows, MaxRows, maxLength)
		}
	}
	l := All(cmp.Or(rows, DefaultRows))[i]
	if length > 0 {
		l = l.WithLength(length)
	}
	return l, nil
}

// WithLength returns the workload with n operations in each transaction.
func (l *Load) WithLength(n int) *Load {
	other := *l
	other.length, other.named = n, true
	return &other
}

// OneByOne returns the workload with one transaction in each step, so that a response time is that of one commit.
func (l *Load) OneByOne() *Load {
	other := *l
	other.single = true
	return &other
}

// Length returns the number of operations in a transaction. In tpc-b an operation is a deposit.
func (l *Load) Length() int { return l.length }

// Name returns the name in results, such as "tpc-b/rows=100000" or "ycsb-a/rows=100000/ops=10".
func (l *Load) Name() string {
	name := l.family + "/rows=" + strconv.Itoa(l.rows)
	if l.named {
		name += "/ops=" + strconv.Itoa(l.length)
	}
	return name
}

// Summary describes the workload in one line.
func (l *Load) Summary() string { return l.summary(l.length) }

// Unit is what the workload counts. Aborted transactions do not count.
func (l *Load) Unit() string { return "commit" }

// LongSamples asks package harness for samples that span several vacuums.
func (l *Load) LongSamples() {}

func ycsb(family string, rows, updatePercent int) *Load {
	return &Load{
		family: family, rows: rows, length: ycsbOperations, usual: ycsbOperations,
		summary: func(n int) string {
			return fmt.Sprintf("%s on Zipfian rows of a store, %d %% of them updates", format.Plural(n, "operation"), updatePercent)
		},
		tables: func(int) []table { return []table{{accounts, rows}} },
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
		family: "tpc-b", rows: rows, length: 1, usual: 1, deposits: true,
		summary: func(n int) string {
			return format.Plural(n, "deposit") + " in a store; a deposit updates an account, a teller, a branch and a history row"
		},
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
