package badger

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"

	badgerdb "github.com/dgraph-io/badger/v4"

	"gonum.org/v1/gonum/stat/distuv"
)

// A mix is a YCSB workload, as xbench runs it on its own store.
type mix struct {
	rows, ops, reads, workers int
	skew                      float64
}

// name returns the workload of xbench.
func (x mix) name() string {
	return fmt.Sprintf("ycsb-a/rows=%d/ops=%d/reads=%d/skew=%v/workers=%d", x.rows, x.ops, x.reads, x.skew, x.workers)
}

// An operation reads a row, and may add 1 to it.
type operation struct {
	row    int
	update bool
}

// draw returns one transaction for each row.
func (x mix) draw() []operation {
	rng := rand.New(rand.NewPCG(0, 0))
	weights, scattered := make([]float64, x.rows), rng.Perm(x.rows)
	for i := range weights { // Zipf's law; that of math/rand needs a skew above 1
		weights[i] = math.Pow(float64(i+1), -x.skew)
	}
	zipf := distuv.NewCategorical(weights, rng)
	ops := make([]operation, x.ops*x.rows)
	for i := range ops {
		ops[i] = operation{scattered[int(zipf.Rand())], rng.IntN(100) >= x.reads}
	}
	return ops
}

// drive runs the workers while more allows it. As in xbench, a worker yields in every eighth transaction, and does not
// retry after a conflict.
func (x mix) drive(s *store, ops []operation, seed uint64, more func(attempts int) bool) (commits int64, err error) {
	var wg sync.WaitGroup
	var total atomic.Int64
	errs, rng := make([]error, x.workers), rand.New(rand.NewPCG(seed, 0))
	for i := range x.workers {
		start := rng.IntN(x.rows)
		wg.Go(func() {
			commits := int64(0)
			for n := 0; errs[i] == nil && more(n); n++ {
				var pause func()
				if n%8 == 0 {
					pause = runtime.Gosched
				}
				switch err := s.run(ops[(start+n)%x.rows*x.ops:][:x.ops], pause); {
				case err == nil:
					commits++
				case !errors.Is(err, badgerdb.ErrConflict):
					errs[i] = err
				}
			}
			total.Add(commits)
		})
	}
	wg.Wait()
	return total.Load(), errors.Join(errs...)
}

// run is one transaction. It calls pause, unless that is nil, after the first operation.
func (s *store) run(ops []operation, pause func()) error {
	updates := uint64(0)
	for _, op := range ops {
		if op.update {
			updates++
		}
	}
	err := s.transact(updates > 0, func(txn *badgerdb.Txn) error {
		for i, op := range ops {
			key := encode(uint64(op.row))
			n, err := get(txn, key)
			if err == nil && op.update {
				err = txn.Set(key, encode(n+1))
			}
			if err != nil {
				return err
			}
			if i == 0 && pause != nil {
				pause()
			}
		}
		return nil
	})
	if err == nil && updates > 0 {
		s.added.Add(updates)
	}
	return err
}
