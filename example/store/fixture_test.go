package store

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
)

// A fixture is a store whose helpers end the test at the first unexpected result.
type fixture struct {
	*Store
	t    *testing.T
	path string
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, path: filepath.Join(t.TempDir(), "log")}
	f.open()
	t.Cleanup(func() { f.Close() })
	return f
}

func (f *fixture) open() {
	f.t.Helper()
	s, err := Open(f.path)
	f.must(err)
	f.Store = s
}

// restart abandons the open transactions, as a crash does.
func (f *fixture) restart() {
	f.t.Helper()
	f.must(f.Close())
	f.open()
}

func (f *fixture) must(errs ...error) {
	f.t.Helper()
	if err := errors.Join(errs...); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) put(key, value string) {
	f.t.Helper()
	txn := f.Begin()
	f.must(txn.Put(key, value), txn.Commit())
}

func (f *fixture) readLog() string {
	f.t.Helper()
	data, err := os.ReadFile(f.path)
	f.must(err)
	return string(data)
}

type state = map[string]string

// sees checks that txn finds each of the keys exactly as it is in want.
func (f *fixture) sees(txn *Txn, want state, keys ...string) {
	f.t.Helper()
	for _, key := range keys {
		value, exists := want[key]
		if got, ok, err := txn.Get(key); got != value || ok != exists || err != nil {
			f.t.Fatalf("Get(%q) = %q, %t, %v; want %q, %t", key, got, ok, err, value, exists)
		}
	}
}

// holds checks that a new transaction sees want, and no other key.
func (f *fixture) holds(want state) {
	f.t.Helper()
	txn := f.Begin()
	f.sees(txn, want, slices.AppendSeq(slices.Collect(maps.Keys(want)), maps.Keys(f.versions()))...)
	f.must(txn.Commit())
}

// vacuumsTo checks that the vacuum of an idle store leaves one version for each key of want, and nothing else.
func (f *fixture) vacuumsTo(want state) {
	f.t.Helper()
	f.Vacuum()
	for key, row := range f.versions() {
		if _, ok := want[key]; !ok || len(row) != 1 || row[0].Xmax != core.None {
			f.t.Fatalf("the vacuum left the key %q with the versions %v", key, row)
		}
	}
	f.holds(want)
}

// versions returns all rows.
func (e *engine) versions() map[string][]version {
	all := map[string][]version{}
	for i := range e.shards {
		sh := &e.shards[i]
		sh.latch.RLock()
		maps.Copy(all, sh.rows)
		sh.latch.RUnlock()
	}
	return all
}

// fails checks that err wraps each of the wanted errors.
func (f *fixture) fails(err error, wanted ...error) {
	f.t.Helper()
	for _, want := range wanted {
		if !errors.Is(err, want) {
			f.t.Fatalf("the call returned %v, want %v", err, want)
		}
	}
}

func scanAll(r *Reader) (state, error) {
	rows := state{}
	err := r.Scan(func(key, value string) error {
		rows[key] = value
		return nil
	})
	return rows, err
}

// reads checks that r finds exactly want, by Scan and by Get.
func (f *fixture) reads(r *Reader, want state) {
	f.t.Helper()
	if got, err := scanAll(r); err != nil || !maps.Equal(got, want) {
		f.t.Fatalf("Scan found %q and returned %v; want %q", got, err, want)
	}
	for key, value := range want {
		if got, ok, err := r.Get(key); got != value || !ok || err != nil {
			f.t.Fatalf("Get(%q) = %q, %t, %v; want %q", key, got, ok, err, value)
		}
	}
}

// files returns the names in the log's folder.
func (f *fixture) files() []string {
	f.t.Helper()
	entries, err := os.ReadDir(filepath.Dir(f.path))
	f.must(err)
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// withLog returns a fixture that has opened a file with the given content.
func withLog(t *testing.T, content string) *fixture {
	t.Helper()
	f := &fixture{t: t, path: filepath.Join(t.TempDir(), "log")}
	f.must(os.WriteFile(f.path, []byte(content), 0o600))
	f.open()
	t.Cleanup(func() { f.Close() })
	return f
}

// start runs call in a goroutine, and delivers its result.
func start(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

// stallNextSync makes the next sync close reached, and wait for resume.
func (f *fixture) stallNextSync() (reached <-chan struct{}, resume func()) {
	stalled, resumed := make(chan struct{}), make(chan struct{})
	first := make(chan struct{}, 1)
	first <- struct{}{}
	f.log.sync = func(file *os.File) error {
		select {
		case <-first:
			close(stalled)
			<-resumed
		default:
		}
		return file.Sync()
	}
	resume = sync.OnceFunc(func() { close(resumed) })
	f.t.Cleanup(resume)
	return stalled, resume
}

// awaitLocked returns once a goroutine waits for a mutex within the function, or result is ready. The package synctest
// cannot wait for that. Tests that call it must not be parallel.
func awaitLocked(function string, result <-chan error) {
	buffer := make([]byte, 1<<20)
	for len(result) == 0 {
		for stack := range strings.SplitSeq(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
			status, _, _ := strings.Cut(stack, "\n")
			if strings.Contains(status, "Mutex.") && strings.Contains(stack, function) {
				return
			}
		}
		runtime.Gosched()
	}
}

// commitTogether commits the transactions in one batch, in their order.
func (f *fixture) commitTogether(txns ...*Txn) {
	f.t.Helper()
	var results []<-chan error
	f.log.mu.Lock()
	for i, txn := range txns {
		results = append(results, start(txn.Commit))
		for f.queued() <= i {
			runtime.Gosched()
		}
	}
	f.log.mu.Unlock()
	for _, result := range results {
		f.must(<-result)
	}
}

func (f *fixture) queued() int {
	f.queue.mu.Lock()
	defer f.queue.mu.Unlock()
	if f.queue.open == nil {
		return 0
	}
	return len(f.queue.open.xids)
}

// writer returns an open transaction that has written the key.
func (f *fixture) writer(key, value string) *Txn {
	f.t.Helper()
	txn := f.Begin()
	f.must(txn.Put(key, value))
	return txn
}

// inOrder returns two new transactions. The first has the lower xid.
func (f *fixture) inOrder() (lower, higher *Txn) {
	a, b := f.Begin(), f.Begin()
	if a.xid > b.xid {
		return b, a
	}
	return a, b
}
