package store

import (
	"encoding/json/v2"
	"errors"
	"runtime"
	"sync"

	"xidlab/core"
)

// Commit makes the writes durable, and then visible. Once it has taken the transaction over, neither Rollback nor the
// context can stop it.
//
// If the log fails, Commit rolls back, and no writer can commit until the next [Open]. That Open may still find the
// whole transaction in the log, so its outcome is unknown.
func (t *Txn) Commit() error {
	writes, err := t.takeOver()
	if err != nil {
		return err
	}
	defer t.entry.remove()
	if len(writes) == 0 {
		return t.s.m.Commit(t.xid)
	}
	if err := t.s.commit(record{t.xid, writes}); err != nil {
		return errors.Join(err, t.s.m.Rollback(t.xid))
	}
	t.s.checkpointIfDue()
	return nil
}

// takeOver ends the transaction before its record can reach the log, so a Rollback that succeeds has no record.
func (t *Txn) takeOver() ([]write, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.check(); err != nil {
		return nil, err
	}
	writes := t.writes
	t.end(errCommitted)
	return writes, nil
}

// A batch is a group of commits that share one write and one sync.
//
// The first member leads the batch. While it waits for the log, others join. It then logs all records, and commits all
// xids in the same order before it unlocks the log. Two facts follow:
//
//   - Each prefix of the log is a state that readers could see. A standby relies on that.
//   - While the log is unlocked, every logged commit is visible. A checkpoint relies on that.
type batch struct {
	xids    []core.Xid
	records [][]byte
	done    chan struct{} // The leader closes it after it has set err.
	err     error
}

// A queue holds the batch that commits can still join.
type queue struct {
	mu   sync.Mutex
	open *batch
	last int // It is the size of the previous batch.
}

func (s *Store) commit(r record) error {
	if err := s.upgrade(); err != nil {
		return err
	}
	encoded, err := json.Marshal(r)
	if err != nil {
		return err
	}
	b, leads := s.queue.join(r.Xid, encoded)
	if leads {
		b.err = s.lead(b)
		close(b.done)
	}
	<-b.done
	return b.err
}

func (s *Store) lead(b *batch) error {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	s.queue.seal()
	if err := s.log.append(b.records); err != nil {
		return err
	}
	for _, x := range b.xids {
		if err := s.m.Commit(x); err != nil {
			panic(err) // After takeOver, nobody else finishes x.
		}
	}
	return nil
}

func (q *queue) join(x core.Xid, encoded []byte) (b *batch, leads bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	leads = q.open == nil
	if leads {
		q.open = &batch{done: make(chan struct{})}
	}
	q.open.xids = append(q.open.xids, x)
	q.open.records = append(q.open.records, encoded)
	return q.open, leads
}

// seal closes the open batch. It first yields for as long as that brings new members. Otherwise the writers that the
// previous batch has just woken would miss this one, and half of the writers would share each sync. A lone writer does
// not yield.
func (q *queue) seal() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for members := 0; q.last > 1 && members < len(q.open.xids); {
		members = len(q.open.xids)
		q.mu.Unlock()
		runtime.Gosched()
		q.mu.Lock()
	}
	q.last = len(q.open.xids)
	q.open = nil
}
