// Package store is a small key-value store on epoch, with snapshot isolation, a vacuum and a commit log.
package store

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"xidlab/core"
	"xidlab/variants/epoch"
)

// ErrConflict means that a concurrent transaction has written the key first. Roll back and try again.
var ErrConflict = errors.New("write conflict")

// A Store is safe for concurrent use. Keys and values may contain any bytes.
type Store struct {
	m      *epoch.Manager
	latch  sync.RWMutex // protects rows
	rows   map[string][]version
	logMu  sync.Mutex // protects appends to log, and logErr
	log    *os.File
	logErr error // The first failure ends all appends, so only the last record can be torn.
}

type version struct {
	core.Version
	value string
}

// A record is one line of the log. Only Commit writes one, because replay makes every skipped xid count as committed.
type record struct {
	Xid    core.Xid
	Writes []write
}

type write struct {
	Key, Value []byte // A JSON string cannot hold arbitrary bytes.
	Deleted    bool
}

// Open replays the log at path, or creates it. It cuts off a last record that a crash has torn, and refuses any other
// line that is no record. The log has no checksum and never shrinks, and only one Store at a time may use it.
func Open(path string) (*Store, error) {
	log, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	s := &Store{m: epoch.New(), rows: map[string][]version{}, log: log}
	if err := s.replay(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// replay must finish before any Begin. It applies the records in the order of the log, which is not the order of xids.
func (s *Store) replay() error {
	data, err := io.ReadAll(s.log)
	if err != nil {
		return err
	}
	end := 0
	for line := range bytes.Lines(data) {
		var r record
		torn := (line[0] == '{' || line[0] == 0) && (line[len(line)-1] != '\n' || bytes.IndexByte(line, 0) >= 0)
		if torn && end+len(line) == len(data) {
			break // A crash has cut the last record, or left zeros in it. So its Commit never succeeded.
		}
		err := json.Unmarshal(line, &r, json.RejectUnknownMembers(true))
		if err := errors.Join(err, s.m.ObserveCommitted(r.Xid)); err != nil {
			return fmt.Errorf("%s is damaged at byte %d: %w", s.log.Name(), end, err)
		}
		for _, w := range r.Writes {
			delete(s.rows, string(w.Key))
			if !w.Deleted {
				s.rows[string(w.Key)] = []version{{Xmin: r.Xid, value: string(w.Value)}}
			}
		}
		end += len(line)
	}
	dir, err := os.Open(filepath.Dir(s.log.Name()))
	if err == nil && runtime.GOOS != "windows" {
		err = dir.Sync() // The name of a new log must be durable. Windows cannot sync a directory.
	}
	// Cut off a torn record, and sync the others before anyone reads them.
	return errors.Join(err, dir.Close(), os.Truncate(s.log.Name(), int64(end)), s.log.Sync())
}

// Close closes the log. No writer can commit afterwards.
func (s *Store) Close() error { return s.log.Close() }

// A Txn is for one goroutine at a time. After Commit or Rollback, its methods return [core.ErrNotActive].
type Txn struct {
	s      *Store
	xid    core.Xid
	snap   core.Snapshot
	writes []write
}

// Begin starts a transaction. The vacuum keeps what the transaction can see until it commits or rolls back.
func (s *Store) Begin() *Txn {
	x := s.m.Begin()
	return &Txn{s: s, xid: x, snap: s.m.Snapshot(x)}
}

// Get returns the value of key, and reports whether the key exists.
func (t *Txn) Get(key string) (value string, ok bool, err error) {
	if !core.IsActive(t.s.m, t.xid) {
		return "", false, core.ErrNotActive
	}
	t.s.latch.RLock()
	defer t.s.latch.RUnlock()
	if i := slices.IndexFunc(t.s.rows[key], t.sees); i >= 0 {
		return t.s.rows[key][i].value, true, nil
	}
	return "", false, nil
}

func (t *Txn) sees(v version) bool { return core.Visible(t.snap, v.Xmin, v.Xmax) }

// Put sets the value of key. It changes nothing if it returns an error, such as [ErrConflict].
func (t *Txn) Put(key, value string) error { return t.write(key, value, false) }

// Delete removes key if it exists. It returns the same errors as Put.
func (t *Txn) Delete(key string) error { return t.write(key, "", true) }

func (t *Txn) write(key, value string, deleted bool) error {
	if !core.IsActive(t.s.m, t.xid) {
		return core.ErrNotActive
	}
	t.s.latch.Lock()
	defer t.s.latch.Unlock()
	row := t.s.rows[key]
	// The first updater wins. Only the snapshot knows which writers are concurrent, because xids are unordered.
	concurrent := func(x core.Xid) bool { return !t.snap.Includes(x) && !core.IsAborted(t.s.m, x) }
	if slices.ContainsFunc(row, func(v version) bool { return concurrent(v.Xmin) || concurrent(v.Xmax) }) {
		return ErrConflict
	}
	if i := slices.IndexFunc(row, t.sees); i >= 0 {
		row[i].Xmax = t.xid
	} else if deleted {
		return nil // If this delete were logged, its replay could remove a concurrent insert.
	}
	if !deleted {
		t.s.rows[key] = append(row, version{Xmin: t.xid, value: value})
	}
	t.writes = append(t.writes, write{[]byte(key), []byte(value), deleted})
	return nil
}

// Commit makes the writes durable, and then visible. If the log fails, Commit rolls back, and no writer can commit
// until the next [Open]. That Open may still find the whole transaction in the log, so its outcome is unknown.
func (t *Txn) Commit() error {
	if s := t.s; len(t.writes) > 0 && core.IsActive(s.m, t.xid) {
		s.logMu.Lock()
		defer s.logMu.Unlock()
		if s.logErr == nil { // The encoder ends the record with a newline.
			err := json.MarshalEncode(jsontext.NewEncoder(s.log), record{t.xid, t.writes})
			s.logErr = errors.Join(err, s.log.Sync())
		}
		if s.logErr != nil {
			return errors.Join(s.logErr, t.Rollback())
		}
	}
	return t.s.m.Commit(t.xid)
}

// Rollback aborts the transaction. Its xid stays in the rows until the next vacuum.
func (t *Txn) Rollback() error { return t.s.m.Rollback(t.xid) }

// Vacuum frees the versions and aborts that no transaction needs, in the steps of [core.Vacuum]. Call it regularly.
func (s *Store) Vacuum() {
	horizon, _ := s.m.OldestRequired()
	s.latch.Lock()
	for key, row := range s.rows {
		var kept []version
		for _, v := range row {
			switch core.Vacuum(s.m, v.Version, horizon) {
			case core.Keep:
				kept = append(kept, v)
			case core.ClearDeleter:
				kept = append(kept, version{Xmin: v.Xmin, Xmax: core.None, value: v.value})
			}
		}
		if s.rows[key] = kept; len(kept) == 0 {
			delete(s.rows, key)
		}
	}
	s.latch.Unlock()
	s.m.PruneAborted(horizon)
}
