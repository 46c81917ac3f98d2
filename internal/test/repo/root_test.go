// Package repo tests the repository itself: its layers, documents, examples, action and installation.
package repo

//ci:skip-package race

import (
	"os"
	"sync"
	"testing"
)

var enterRoot = sync.OnceValue(func() error { return os.Chdir("../../..") })

// atRoot makes the root of the repository the working directory of all tests. TestMain cannot do that:
// go test would not notice the change, and would keep a cached result after a file was edited.
func atRoot(t *testing.T) {
	t.Helper()
	if err := enterRoot(); err != nil {
		t.Fatal(err)
	}
}
