// Package testfile reads and writes files for tests. An I/O error ends the test.
package testfile

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
)

// Update is the test flag -update.
var Update = flag.Bool("update", false, "rewrite the golden files")

// Read returns the content of a file.
func Read(t testing.TB, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// Write creates or replaces a file, and creates its directory if needed.
func Write(t testing.TB, name, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(content), 0o666); err != nil {
		t.Fatal(err)
	}
}

// Golden compares got with the named file in testdata. With -update it rewrites the file.
func Golden(t testing.TB, name, got string) {
	t.Helper()
	name = filepath.Join("testdata", name)
	if *Update {
		Write(t, name, got)
	}
	if want := Read(t, name); got != want {
		t.Errorf("output differs from %s (-update rewrites it); got\n%s\nwant\n%s", name, got, want)
	}
}
