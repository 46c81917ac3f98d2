package compat

import (
	"errors"
	"testing"

	"xidlab/example/store"
	"xidlab/internal/test/testfile"
)

func TestStoreLog(t *testing.T) {
	unpack(t, "894b85f9")
	stored := testfile.Read(t, "store.log")
	s := load(t, "store.log", store.Open)
	defer s.Close()
	if testfile.Read(t, "store.log") != stored {
		t.Error("Open has changed the log")
	}
	checkStore(t, s)

	txn := s.Begin() // The first commit converts the log.
	if err := errors.Join(txn.Put("kept", "1"), txn.Commit(), s.Close()); err != nil {
		t.Fatal(err)
	}
	converted := load(t, "store.log", store.Open)
	defer converted.Close()
	checkStore(t, converted)
}

func checkStore(t *testing.T, s *store.Store) {
	t.Helper()
	txn := s.Begin()
	defer txn.Rollback()
	for key, want := range map[string]string{
		"kept": "1", "updated": "new", "again": "new", "": "empty key", "empty value": "", "\x00\xff\n": "\"\xfe\n",
	} {
		if got, ok, err := txn.Get(key); got != want || !ok || err != nil {
			t.Errorf("Get(%q) = %q, %t, %v; want %q", key, got, ok, err, want)
		}
	}
	for _, key := range []string{"deleted", "brief", "rolled back"} {
		if got, ok, err := txn.Get(key); ok || err != nil {
			t.Errorf("Get(%q) = %q, %t, %v; want no value", key, got, ok, err)
		}
	}
}
