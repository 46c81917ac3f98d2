package store

import (
	"errors"
	"hash/maphash"
	"slices"
	"sync"

	"xidlab/core"
	"xidlab/variants/epoch"
)

// ErrConflict means that a concurrent transaction has written the key first. Roll back and try again.
var ErrConflict = errors.New("write conflict")

// An engine is what a [Store] and a [Standby] have in common: the rows, their manager, and those who read them.
type engine struct {
	m       *epoch.Manager
	seed    maphash.Seed
	shards  [256]shard
	holders registry
}

// A shard has the rows whose keys hash to it. Nobody holds two latches, or waits for a transaction while holding one.
type shard struct {
	latch sync.RWMutex
	rows  map[string][]version // The versions of a row are in the order of their writes, because xids are unordered.
	peak  int                  // This is the most rows that a vacuum has found in this map.
}

type version struct {
	core.Version
	value string
}

func newEngine() *engine {
	e := &engine{m: epoch.New(), seed: maphash.MakeSeed()}
	for i := range e.shards {
		e.shards[i].rows = map[string][]version{}
	}
	return e
}

func (e *engine) shard(key string) *shard {
	return &e.shards[maphash.String(e.seed, key)%uint64(len(e.shards))]
}

// visible returns the index of the version that snap sees, or -1. It uses Lookup, because Includes and [core.Visible]
// may panic once another goroutine has released the snapshot's guard.
func visible(snap core.Snapshot, row []version) (int, error) {
	for i, v := range slices.Backward(row) {
		created, err := snap.Lookup(v.Xmin)
		if err != nil {
			return -1, err
		}
		if !created {
			continue
		}
		if v.Xmax == core.None {
			return i, nil
		}
		if deleted, err := snap.Lookup(v.Xmax); deleted || err != nil {
			return -1, err // The older versions were deleted before this one was created.
		}
		return i, nil
	}
	return -1, nil
}

// get reads one key. The result is right only if snap is protected until get returns.
func (e *engine) get(snap core.Snapshot, key string) (value string, ok bool, err error) {
	sh := e.shard(key)
	sh.latch.RLock()
	defer sh.latch.RUnlock()
	row := sh.rows[key]
	i, err := visible(snap, row)
	if i < 0 {
		return "", false, err
	}
	return row[i].value, true, nil
}

// collect returns the versions that snap sees in the shard, by key. The same condition applies as for get.
func (sh *shard) collect(snap core.Snapshot) (map[string]version, error) {
	sh.latch.RLock()
	defer sh.latch.RUnlock()
	found := make(map[string]version, len(sh.rows))
	for key, row := range sh.rows {
		i, err := visible(snap, row)
		if err != nil {
			return nil, err
		}
		if i >= 0 {
			found[key] = row[i]
		}
	}
	return found, nil
}

// write applies w for x, the owner of snap, and reports whether that changed the row. The caller must keep x active
// until write returns. With [ErrConflict], blocker is the other writer if that one is still active.
func (e *engine) write(snap core.Snapshot, x core.Xid, w write) (changed bool, blocker core.Xid, err error) {
	key := string(w.Key)
	sh := e.shard(key)
	sh.latch.Lock()
	defer sh.latch.Unlock()
	row := sh.rows[key]
	blocker, err = e.conflict(snap, row)
	if err != nil {
		return false, blocker, err
	}
	i, err := visible(snap, row)
	if err != nil {
		return false, core.None, err
	}
	if i >= 0 {
		row[i].Xmax = x
	}
	if !w.Deleted {
		sh.rows[key] = append(row, version{Xmin: x, value: string(w.Value)})
	}
	// The delete of a missing key is no change. If it were logged, its replay could remove a concurrent insert.
	return i >= 0 || !w.Deleted, core.None, nil
}

// conflict lets the first updater win. Only the snapshot knows which writers are concurrent, because xids are
// unordered. The caller holds the row's latch, so no abort that the row names can be pruned meanwhile.
func (e *engine) conflict(snap core.Snapshot, row []version) (blocker core.Xid, err error) {
	for _, v := range slices.Backward(row) {
		for _, x := range []core.Xid{v.Xmin, v.Xmax} {
			if snap.Includes(x) {
				continue
			}
			switch e.m.Status(x) {
			case core.Active:
				return x, ErrConflict
			case core.Committed:
				return core.None, ErrConflict
			}
		}
		if snap.Includes(v.Xmin) {
			break // This creator has passed the same test, so snap includes the earlier writers too.
		}
	}
	return core.None, nil
}
