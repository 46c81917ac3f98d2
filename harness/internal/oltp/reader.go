package oltp

import (
	"cmp"
	"fmt"

	"xidlab/harness/mvcc"
)

const (
	readerPeriods = 8 // a long reader keeps its snapshot while so many vacuums become due
	readerRows    = 4
)

// A longReader is a read-only transaction that holds the vacuum back. It reads some rows when it begins, and
// checks at its end that they still have the same sum. Its life is counted in the workers' steps, so it keeps equally
// many versions alive on every variant. The vacuum's goroutine runs all readers.
type longReader struct {
	conn *mvcc.Conn[int64]
	txn  *mvcc.Txn[int64]
	rows []operation
	sum  int64
	due  int64 // the step at which it ends
}

// startReaders staggers the ends of the readers evenly.
func (r *run) startReaders() error {
	n := r.load.readers
	for i := range n {
		reader := &longReader{conn: r.store.Connect(), rows: r.load.operations()[i*readerRows:][:readerRows]}
		if err := reader.begin(readerPeriods * r.period * int64(i+1) / int64(n)); err != nil {
			return err
		}
		r.readers = append(r.readers, reader)
	}
	return nil
}

// renewReaders gives each reader that is due a new snapshot.
func (r *run) renewReaders() error {
	now, life := r.steps.Load(), readerPeriods*r.period
	for _, reader := range r.readers {
		if late := now - reader.due; late >= 0 {
			if err := cmp.Or(reader.end(), reader.begin(now+life-late%life)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *longReader) begin(due int64) (err error) {
	if l.txn, err = l.conn.Begin(mvcc.Snapshot); err != nil {
		return err
	}
	l.due = due
	l.sum, err = l.read()
	return err
}

func (l *longReader) end() error {
	sum, err := l.read()
	if err == nil && sum != l.sum {
		err = fmt.Errorf("the rows of a long reader summed to %d, and later to %d in the same snapshot", l.sum, sum)
	}
	return cmp.Or(err, l.txn.Commit())
}

func (l *longReader) read() (sum int64, err error) {
	for _, op := range l.rows {
		value, err := read(l.txn, accounts, int(op.row))
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}
