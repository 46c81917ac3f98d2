package oltp

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/harness/mvcc"
)

// RetainedVersions names the metric of a workload with the parameter hold. It counts the old versions that the store
// still has at the end of a sample, after a vacuum.
const RetainedVersions = "retained-versions"

// A heldReader keeps one snapshot for a whole run. It takes that before the first update, so each table sums to 0.
type heldReader struct {
	conn *mvcc.Conn[int64]
	txn  *mvcc.Txn[int64]

	scanning sync.Mutex // held while a scan runs; guards the fields below
	scans    int
	scanned  time.Duration
	err      error
}

func (r *run) startHeldReader() (err error) {
	r.held = &heldReader{conn: r.store.Connect()}
	r.held.txn, err = r.held.conn.Begin(mvcc.Snapshot)
	return err
}

// scanAgain starts a scan on its own goroutine, unless one is running. The workers call it whenever they count their
// steps, so the scans follow each other closely, and end with the workers.
func (r *run) scanAgain() {
	h := r.held
	if !h.scanning.TryLock() {
		return
	}
	go func() {
		defer h.scanning.Unlock()
		defer func() {
			if p := recover(); p != nil {
				h.err = fmt.Errorf("panic: %v", p)
			}
		}()
		r.scan()
	}()
}

// scan reads all tables through the held snapshot. The caller holds scanning.
func (r *run) scan() {
	h, began := r.held, time.Now()
	for _, t := range r.load.tables(len(r.workers)) {
		h.err = cmp.Or(h.err, checkSum(h.txn, t, 0))
	}
	h.scans, h.scanned = h.scans+1, h.scanned+time.Since(began)
}

// endHeldReader checks the snapshot after a last vacuum, and returns the reader's metrics. The workers have stopped.
func (r *run) endHeldReader() ([]workload.Metric, error) {
	h := r.held
	h.scanning.Lock()
	defer h.scanning.Unlock()
	r.removed += r.store.Vacuum()
	old := r.store.Versions()
	for _, t := range r.load.tables(len(r.workers)) {
		old -= t.rows
	}
	metrics := []workload.Metric{{Name: RetainedVersions, Value: float64(old)}}
	if h.scans > 0 {
		metrics = append(metrics, workload.Metric{Name: "scan-ms", Value: 1e3 * h.scanned.Seconds() / float64(h.scans)})
	}
	r.scan()
	if err := cmp.Or(h.err, h.conn.Close()); err != nil {
		return nil, fmt.Errorf("in the snapshot of the long reader: %w", err)
	}
	return metrics, nil
}
