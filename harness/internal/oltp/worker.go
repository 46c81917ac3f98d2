package oltp

import (
	"errors"
	"runtime"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
)

// stepTransactions is the number of transactions that a step attempts.
const stepTransactions = 8

var errGivenUp = errors.New("the client has rolled back")

// A worker is a session. At regular intervals it yields its CPU after a transaction's first
// operation, as a session does while it waits for its client. All workers therefore have a
// transaction open within milliseconds. Preemption alone would take seconds to reach that state
// with 256 workers, and would delay the vacuum as long.
type worker struct {
	_     [128]byte
	run   *run
	conn  *mvcc.Conn[int64]
	index int
	ops   []operation
	at    int
	yield bool    // after the next operation
	owed  float64 // grows by the per cent of aborts; the client rolls back when it reaches 100

	uncounted int64  // steps that run.steps lacks
	computed  uint64 // keeps the compiler from removing the work

	added              int64 // to each table, by committed transactions
	commits, conflicts int64
	attempts, flushes  int64
	waited             time.Duration // for the flushes
	err                error         // the first contract violation
	_                  [128]byte
}

// Step returns the number of commits. A transaction with a write conflict is not retried.
//
// With a flush, a step ends with that wait, or after as long a time without one. The harness measures whole steps, and
// its window nearly always starts during a wait. It would otherwise count that wait without the reads before it.
func (w *worker) Step(*workload.Sampler) (commits int) {
	flush := w.run.load.flush
	if flush == 0 {
		return w.batch()
	}
	for began, before := time.Now(), w.flushes; ; {
		commits += w.batch()
		if w.flushes > before || w.attempts%stepTransactions == 0 && time.Since(began) >= flush {
			return commits
		}
	}
}

func (w *worker) batch() (commits int) {
	n := stepTransactions
	if w.run.load.single {
		n = 1
	}
	w.yield = w.attempts%w.run.pause == 0
	w.attempts += int64(n)
	for range n {
		switch err := w.transact(); {
		case err == nil:
			commits++
		case err == errGivenUp:
		case errors.Is(err, mvcc.ErrConflict), w.run.lossy && errors.Is(err, core.ErrNotActive): // see package floor
			w.conflicts++
		case w.err == nil:
			w.err = err
		}
	}
	w.commits += int64(commits)
	if w.uncounted++; w.uncounted >= min(countedSteps, w.run.period) {
		w.run.stepped(w.uncounted)
		w.uncounted = 0
	}
	return commits
}

func (w *worker) next() operation {
	if w.at++; w.at == len(w.ops) {
		w.at = 0
	}
	return w.ops[w.at]
}

// willWrite reports whether the next transaction has an update.
func (w *worker) willWrite() bool {
	for i := range w.run.load.length {
		if w.ops[(w.at+1+i)%len(w.ops)].delta != 0 {
			return true
		}
	}
	return false
}

func (w *worker) transact() error {
	l := w.run.load
	if w.run.turn != nil && w.willWrite() {
		w.run.turn.Lock()
		defer w.run.turn.Unlock()
	}
	txn, err := w.conn.Begin(mvcc.Snapshot)
	if err != nil {
		return err
	}
	added := int32(0)
	for i := 0; i < l.length && err == nil; i++ {
		op := w.next()
		w.computed = cpuwork.Compute(w.computed, w.run.rounds)
		if l.deposits {
			err = w.deposit(txn, op)
		} else {
			err = w.add(txn, accounts, int(op.row), op.delta)
		}
		added += op.delta
	}
	if err == nil {
		if w.owed += l.aborts; w.owed >= 100 {
			w.owed, err = w.owed-100, errGivenUp
		} else if l.flush > 0 && added > 0 {
			w.awaitFlush()
		}
	}
	return w.end(txn, added, err)
}

// awaitFlush lets other workers run while the transaction stays open. It does not sleep, because an idle Go
// process rounds a short sleep up to a millisecond. A faster variant is idle more often, and would wait longer.
func (w *worker) awaitFlush() {
	began, waited := time.Now(), time.Duration(0)
	for ; waited < w.run.load.flush; waited = time.Since(began) {
		runtime.Gosched()
	}
	w.flushes, w.waited = w.flushes+1, w.waited+waited
}

func (w *worker) deposit(txn *mvcc.Txn[int64], op operation) (err error) {
	account := int(op.row)
	branch := account / accountsPerBranch
	ids := [...]int{account, branch*tellersPerBranch + w.at%tellersPerBranch, branch, w.index}
	for i, table := range [...]string{accounts, tellers, branches, history} {
		if err == nil {
			err = w.add(txn, table, ids[i], op.delta)
		}
	}
	return err
}

// add computes the new value from the snapshot's, so a wrong snapshot changes the table's sum.
func (w *worker) add(txn *mvcc.Txn[int64], table string, id int, delta int32) error {
	value, err := read(txn, table, id)
	if w.run.lossy && errors.Is(err, errLostRow) { // the next update replaces a lost row
		err = nil
	}
	if err == nil && delta != 0 {
		_, err = txn.Put(key(table, id), value+int64(delta))
	}
	if w.yield {
		w.yield = false
		runtime.Gosched()
	}
	return err
}

// end commits txn, or rolls it back if an operation has failed.
func (w *worker) end(txn *mvcc.Txn[int64], added int32, failure error) error {
	if failure != nil {
		if err := txn.Rollback(); err != nil {
			return err
		}
		return failure
	}
	err := txn.Commit()
	if err == nil {
		w.added += int64(added)
	}
	return err
}
