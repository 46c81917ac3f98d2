package core_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"xidlab/core"
	"xidlab/variants/epoch"
)

// This file has the code of docs/embedding.md. TestEmbeddingPage keeps the two equal.

type version struct {
	core.Version // Xmin has created the version, and Xmax has deleted it or is core.None.
	value        string
}

type db struct {
	m     *epoch.Manager // It comes from epoch.New.
	latch sync.RWMutex
	rows  map[string][]version
}

var errConflict = errors.New("write conflict")

// read uses VisibleBatch, because Visible panics where that returns an error.
func (d *db) read(snap core.Snapshot, key string) (value string, found bool, err error) {
	d.latch.RLock()
	defer d.latch.RUnlock()
	visible := make([]bool, 1)
	for _, v := range d.rows[key] {
		if err := core.VisibleBatch(snap, []core.Version{v.Version}, visible); err != nil {
			return "", false, err
		}
		if visible[0] {
			return v.value, true, nil
		}
	}
	return "", false, nil
}

// write lets the first updater win. A nil value deletes the row. With errConflict, blocker is the other writer if that is
// still active.
func (d *db) write(x core.Xid, snap core.Snapshot, key string, value *string) (changed bool, blocker core.Xid, err error) {
	d.latch.Lock()
	defer d.latch.Unlock()
	row := d.rows[key]
	for _, v := range row {
		for _, other := range []core.Xid{v.Xmin, v.Xmax} {
			if snap.Includes(other) {
				continue
			}
			switch d.m.Status(other) {
			case core.Active:
				return false, other, errConflict
			case core.Committed:
				return false, core.None, errConflict
			}
		}
	}
	for i, v := range row {
		if core.Visible(snap, v.Xmin, v.Xmax) {
			row[i].Xmax, changed = x, true
		}
	}
	if value != nil {
		d.rows[key], changed = append(row, version{Xmin: x, value: *value}), true
	}
	return changed, core.None, nil
}

// vacuum must be called regularly.
func (d *db) vacuum() {
	horizon, _ := d.m.OldestRequired()
	d.latch.Lock()
	for key, row := range d.rows {
		var kept []version
		for _, v := range row {
			switch core.Vacuum(d.m, v.Version, horizon) {
			case core.Keep:
				kept = append(kept, v)
			case core.ClearDeleter:
				kept = append(kept, version{Xmin: v.Xmin, value: v.value})
			}
		}
		d.rows[key] = kept
		if len(kept) == 0 {
			delete(d.rows, key)
		}
	}
	d.latch.Unlock()
	d.m.PruneAborted(horizon)
}

type txn struct {
	d      *db
	ctx    context.Context
	cancel context.CancelFunc // It rolls the transaction back. Call it when you are done, also after a commit.
	xid    core.Xid
	snap   core.Snapshot

	fence  sync.Mutex // A call holds it while it uses the xid, and so does the rollback.
	writes map[string]*string
}

func (d *db) begin(ctx context.Context) *txn {
	t := &txn{d: d, xid: d.m.Begin(), writes: map[string]*string{}}
	t.snap = d.m.Snapshot(t.xid)
	t.ctx, t.cancel = context.WithCancel(ctx)
	context.AfterFunc(t.ctx, func() {
		t.fence.Lock()
		defer t.fence.Unlock()
		d.m.Rollback(t.xid) // It fails if the transaction has committed.
	})
	return t
}

// fenced runs call only if the transaction is active, and keeps it active meanwhile.
func (t *txn) fenced(call func() error) error {
	t.fence.Lock()
	defer t.fence.Unlock()
	if err := t.ctx.Err(); err != nil { // The rollback may not have run yet.
		return err
	}
	if !core.IsActive(t.d.m, t.xid) {
		return core.ErrNotActive
	}
	return call()
}

func (t *txn) get(key string) (value string, found bool, err error) {
	err = t.fenced(func() (err error) {
		value, found, err = t.d.read(t.snap, key)
		return err
	})
	return value, found, err
}

// put returns errConflict if the other writer has committed. Cancel the transaction then, and start it again.
func (t *txn) put(key string, value *string) error {
	for {
		blocker := core.None
		err := t.fenced(func() (err error) {
			var changed bool
			changed, blocker, err = t.d.write(t.xid, t.snap, key, value)
			if changed { // In the log, the delete of a missing row would remove a concurrent insert.
				t.writes[key] = value
			}
			return err
		})
		if blocker == core.None {
			return err
		}
		if err := core.Wait(t.ctx, t.d.m, blocker); err != nil {
			return err
		}
	}
}

type record struct {
	Xid    core.Xid
	Writes map[string]*string // A nil value is a delete.
}

type commitLog struct {
	mu      sync.Mutex // It is held from the append until the commit is visible.
	records []record   // The index of a record is its position, which a server must store with it.
}

func (t *txn) commit(log *commitLog) error {
	return t.fenced(func() error {
		if len(t.writes) > 0 {
			log.mu.Lock()
			defer log.mu.Unlock()
			log.records = append(log.records, record{t.xid, t.writes}) // A server appends to a file here, and syncs it.
		}
		return t.d.m.Commit(t.xid)
	})
}

type checkpoint struct {
	Bound    core.Xid
	Position int // The rows include exactly the records below this position.
	Rows     map[string]string
}

func (d *db) checkpoint(log *commitLog) (checkpoint, error) {
	log.mu.Lock() // Otherwise a commit could be in the log, but not in the snapshot.
	g, position := d.m.Retain(core.None), len(log.records)
	log.mu.Unlock()
	defer g.Release()
	rows, err := d.scan(g)
	return checkpoint{g.Bound(), position, rows}, err
}

// restart takes the records from the position of the checkpoint on. It must finish before any Begin.
func restart(c checkpoint, later []record) (*db, error) {
	d := &db{m: epoch.New(), rows: map[string][]version{}}
	if err := d.m.ObserveCommitted(max(c.Bound, 1) - 1); err != nil {
		return nil, err
	}
	for key, value := range c.Rows {
		d.rows[key] = []version{{Xmin: core.None, value: value}}
	}
	for _, r := range later {
		if err := d.m.ObserveCommitted(r.Xid); err != nil {
			return nil, err
		}
		for key, value := range r.Writes {
			delete(d.rows, key)
			if value != nil {
				d.rows[key] = []version{{Xmin: r.Xid, value: *value}}
			}
		}
	}
	return d, nil
}

// scan returns all rows of g, or an error if somebody has released g meanwhile.
func (d *db) scan(g core.Guard) (map[string]string, error) {
	d.latch.RLock()
	keys := slices.Collect(maps.Keys(d.rows))
	d.latch.RUnlock()
	rows := map[string]string{}
	for _, key := range keys {
		value, found, err := d.read(g.Snapshot, key)
		if err != nil {
			return nil, err
		}
		if found {
			rows[key] = value
		}
	}
	if err := g.Err(); err != nil {
		return nil, err
	}
	return rows, nil
}

func (d *db) apply(r record) error {
	x := d.m.Begin()
	snap := d.m.Snapshot(x)
	for key, value := range r.Writes {
		if _, _, err := d.write(x, snap, key, value); err != nil {
			return errors.Join(err, d.m.Rollback(x))
		}
	}
	return d.m.Commit(x)
}

func (d *db) insert(log *commitLog, key, value string) (done bool) {
	log.mu.Lock() // It is always locked before the latch.
	defer log.mu.Unlock()
	d.latch.Lock()
	defer d.latch.Unlock()
	if len(d.rows[key]) > 0 {
		return false // Use a transaction, which tests for conflicts.
	}
	x := d.m.AllocateCommitted()
	log.records = append(log.records, record{x, map[string]*string{key: &value}}) // If this fails, store no version.
	d.rows[key] = []version{{Xmin: x, value: value}}
	return true
}
