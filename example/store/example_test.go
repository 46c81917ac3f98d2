package store_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"time"

	"xidlab/core"
	"xidlab/example/store"
)

// A committed row survives a rolled-back delete, a vacuum and a restart.
func Example() {
	dir, err := os.MkdirTemp("", "store")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "log")
	s, err := store.Open(path)
	if err != nil {
		log.Fatal(err)
	}

	first, second := s.Begin(), s.Begin()
	fmt.Println("first:", first.Put("colour", "red"), first.Commit())
	fmt.Println("second:", second.Put("colour", "blue"), second.Rollback())

	deleter := s.Begin()
	fmt.Println("deleter:", deleter.Delete("colour"), deleter.Rollback())
	s.Vacuum()
	reader := s.Begin()
	fmt.Println(reader.Get("colour"))
	fmt.Println("close:", reader.Commit(), s.Close())

	if s, err = store.Open(path); err != nil {
		log.Fatal(err)
	}
	defer s.Close()
	reader = s.Begin()
	defer reader.Rollback()
	fmt.Println(reader.Get("colour"))

	// Output:
	// first: <nil> <nil>
	// second: write conflict <nil>
	// deleter: <nil> <nil>
	// red true <nil>
	// close: <nil> <nil>
	// red true <nil>
}

// open returns a new store, and a function that closes and removes it.
func open() (*store.Store, func()) {
	dir, err := os.MkdirTemp("", "store")
	must(err)
	s, err := store.Open(filepath.Join(dir, "log"))
	must(err)
	return s, func() { must(s.Close(), os.RemoveAll(dir)) }
}

func must(errs ...error) {
	if err := errors.Join(errs...); err != nil {
		log.Fatal(err)
	}
}

func put(s *store.Store, key, value string) {
	txn := s.Begin()
	must(txn.Put(key, value), txn.Commit())
}

// A write waits for the active writer of its key, until that one finishes or the context ends.
func ExampleStore_BeginContext() {
	s, remove := open()
	defer remove()
	first := s.Begin()
	must(first.Put("colour", "red"))

	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	fmt.Println("impatient:", s.BeginContext(ctx).Put("colour", "green"))

	patient := s.BeginContext(context.Background())
	go first.Rollback() // After a commit, the Put would return ErrConflict.
	fmt.Println("patient:", patient.Put("colour", "blue"), patient.Commit())

	// Output:
	// impatient: the transaction is not active: context deadline exceeded
	// patient: <nil> <nil>
}

// A backup scans one snapshot while writers go on.
func ExampleReader_Scan() {
	s, remove := open()
	defer remove()
	put(s, "colour", "red")

	backup := s.Read(context.Background())
	defer backup.Close()
	put(s, "size", "large")
	err := backup.Scan(func(key, value string) error {
		_, err := fmt.Println(key, value)
		return err
	})
	fmt.Println("complete:", err == nil)

	// Output:
	// colour red
	// complete: true
}

// A second reader keeps the snapshot after the first has ended.
func ExampleReader_Share() {
	s, remove := open()
	defer remove()
	put(s, "colour", "red")
	first := s.Read(context.Background())
	put(s, "colour", "blue")

	second, err := first.Share(context.Background())
	must(err)
	defer second.Close()
	first.Close()
	s.Vacuum()
	fmt.Println(second.Get("colour"))

	// Output: red true <nil>
}

// The history has a snapshot for each second of the last hour.
func ExampleStore_KeepHistory() {
	s, remove := open()
	defer remove()
	ctx := context.Background()
	put(s, "colour", "red")
	history := s.KeepHistory(ctx, time.Hour, time.Second)
	earlier := time.Now()
	put(s, "colour", "blue")
	s.Vacuum()

	r, err := history.ReadAsOf(ctx, earlier)
	must(err)
	defer r.Close()
	fmt.Println(r.Get("colour"))
	_, err = history.ReadAsOf(ctx, earlier.Add(-2*time.Hour))
	fmt.Println("too old:", errors.Is(err, core.ErrTooOld))

	// Output:
	// red true <nil>
	// too old: true
}

// An operator finds the reader that holds back the vacuum, and ends it.
func ExampleStore_Holders() {
	s, remove := open()
	defer remove()
	type client struct{}
	r := s.Read(context.WithValue(context.Background(), client{}, "nightly backup"))

	oldest := s.Holders()[0] // oldest.Since says for how long it has been there.
	fmt.Println(oldest.Kind, "of", oldest.Context.Value(client{}))
	must(oldest.End())
	_, _, err := r.Get("colour")
	fmt.Println(err)

	// Output:
	// reader of nightly backup
	// snapshot too old: the reader has ended: it was ended because it held back the vacuum
}

// A standby follows its primary through a pipe. Between two processes, a network connection takes that place.
func ExampleStandby() {
	primary, remove := open()
	defer remove()
	put(primary, "colour", "red")

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	from, to := io.Pipe()
	standby := store.NewStandby()
	go func() { to.CloseWithError(primary.Ship(ctx, to)) }()
	go func() { from.CloseWithError(standby.Follow(from)) }()

	must(primary.Checkpoint()) // The standby follows across checkpoints.
	put(primary, "colour", "blue")
	r, err := standby.Read(ctx, primary.Position()) // This waits for the last commit.
	must(err)
	defer r.Close()
	fmt.Println(r.Get("colour"))

	// Output: blue true <nil>
}
