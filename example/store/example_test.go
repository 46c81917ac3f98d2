package store_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"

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
