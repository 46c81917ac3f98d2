package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"xidlab/core"
)

var errDisk = errors.New("the disk has failed")

// writers returns n open transactions, and the rows that they have written.
func (f *fixture) writers(prefix string, n int) ([]*Txn, state) {
	var txns []*Txn
	rows := state{}
	for i := range n {
		key := prefix + strconv.Itoa(i)
		rows[key] = "value"
		txns = append(txns, f.writer(key, "value"))
	}
	return txns, rows
}

func TestCommitsShareOneSync(t *testing.T) {
	f := newFixture(t)
	var synced []string
	f.log.sync = func(file *os.File) error {
		data, err := os.ReadFile(f.path)
		synced = append(synced, string(data))
		return errors.Join(err, file.Sync())
	}
	txns, want := f.writers("key", 200)
	f.commitTogether(txns...)
	if len(synced) != 1 || f.Position() != 200 {
		t.Fatalf("%d commits took %d syncs", f.Position(), len(synced))
	}
	f.holds(want)
	withLog(t, synced[0]).holds(want)
}

func TestFailedLog(t *testing.T) {
	for _, call := range []string{"write", "sync"} {
		t.Run(call, func(t *testing.T) {
			f := newFixture(t)
			f.put("key", "old")
			file := f.log.file
			if call == "write" {
				readOnly, err := os.Open(f.path)
				f.must(err)
				defer readOnly.Close()
				f.log.file = readOnly
			} else {
				before := f.readLog()
				f.log.sync = func(*os.File) error { // The disk loses the write.
					f.must(os.WriteFile(f.path, []byte(before), 0o600))
					return &fs.PathError{Op: "sync", Err: errDisk}
				}
			}
			for range 2 {
				txn := f.writer("key", "new")
				err := txn.Commit()
				failure, ok := errors.AsType[*fs.PathError](err)
				if !ok || failure.Op != call {
					t.Fatalf("Commit returned %v, want a failed %s", err, call)
				}
				if filepath.Base(failure.Path) != filepath.Base(f.path) {
					t.Errorf("the error names the file %s", failure.Path)
				}
				f.fails(f.Checkpoint(), failure)
				if !core.IsAborted(f.m, txn.xid) {
					t.Error("the failed Commit did not roll back")
				}
				f.vacuumsTo(state{"key": "old"})
				// The store must refuse writers even if the file recovers.
				f.log.file, f.log.sync = file, (*os.File).Sync
			}
			f.restart()
			f.holds(state{"key": "old"})
			f.put("key", "new")
		})
	}
}

func TestClosedStore(t *testing.T) {
	f := newFixture(t)
	txn := f.writer("key", "value")
	f.must(f.Close())
	for _, err := range []error{txn.Commit(), f.Checkpoint(), f.Ship(t.Context(), nil), f.Close()} {
		f.fails(err, fs.ErrClosed)
	}
	f.open()
	f.holds(nil)
}

func TestSecondOpen(t *testing.T) {
	if !canLock {
		t.Skip("this system has no flock")
	}
	f := newFixture(t)
	for range 2 { // The lock must move to the file of a checkpoint.
		f.put("key", "value")
		before := f.readLog()
		_, err := Open(f.path)
		f.fails(err, errInUse)
		if f.readLog() != before {
			t.Error("the second Open changed the log")
		}
		early, err := f.log.folder.Open("log")
		f.must(err, f.Checkpoint())
		f.fails(f.log.folder.checkCurrent(early), errInUse)
		f.must(early.Close())
	}
}

func TestRelativeLinkAndPermissions(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no permission bits, and restricts symbolic links")
	}
	f := newFixture(t)
	f.must(f.Close(), os.Chmod(f.path, 0o664))
	link := filepath.Join(t.TempDir(), "link")
	f.must(os.Symlink(f.path, link))
	t.Chdir(filepath.Dir(link))
	s, err := Open("link")
	f.must(err)
	f.Store = s
	t.Chdir(t.TempDir())
	f.put("a", "before")
	f.must(f.Checkpoint())
	f.put("b", "after")
	f.restart()
	f.holds(state{"a": "before", "b": "after"})
	info, err := os.Stat(f.path)
	target, linkErr := os.Readlink(link)
	f.must(err, linkErr)
	if info.Mode() != 0o664 || target != f.path || !slices.Equal(f.files(), []string{"log"}) {
		t.Errorf("the log has the mode %v, the link leads to %s, and the files are %v", info.Mode(), target, f.files())
	}
}

// A later release must still open this log.
func TestVersion2(t *testing.T) {
	header := `b33c4f45 {"Bound":64,"Position":2,"Records":350,"Last":350,"End":451}`
	content := fmt.Sprintf(`xidlab store 2
%-240s
18504224 {"Xid":2,"Key":"Yg==","Value":"MQ=="}
e46ce056 {"Xid":1,"Key":"YQ==","Value":"MQ=="}
fc583722 {"Xid":3,"Writes":[{"Key":"YQ==","Value":"Mg=="},{"Key":"Yg==","Value":"","Deleted":true}]}
`, header)
	f := withLog(t, content)
	f.holds(state{"a": "2"})
	position := f.Position()
	f.must(f.Close())
	if position != 3 || f.readLog() != content {
		t.Errorf("the position is %d, and the log has become %q", position, f.readLog())
	}
}
