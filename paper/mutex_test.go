package main

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestEveryRWMutexGetsAMutexCopy(t *testing.T) {
	dir := t.TempDir()
	if err := writeMutexCopies(os.DirFS(".."), dir); err != nil {
		t.Fatal(err)
	}
	measured, err := openStore("../" + defaultResults)
	if err != nil {
		t.Fatal(err)
	}
	scorecard, err := measured.runOf("scorecard")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := fs.Glob(os.DirFS("../variants"), "*/*.go")
	copied := 0
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") || !strings.Contains(testfile.Read(t, "../variants/"+file), "sync.RWMutex") {
			continue
		}
		if !slices.Contains(scorecard.run.Variants(), path.Dir(file)) {
			t.Logf("%s needs no copy until the paper measures it", file)
			continue
		}
		if !slices.Contains(withRWMutex, path.Dir(file)) {
			t.Fatalf("%s has an RWMutex: add its variant to withRWMutex", file)
		}
		copied++
		if text := testfile.Read(t, path.Join(dir, file)); strings.Contains(text, "sync.RWMutex") || strings.Contains(text, "RLock(") || !strings.Contains(text, "sync.Mutex") {
			t.Errorf("the copy of %s still has a reader-writer lock", file)
		}
	}
	if copied < len(withRWMutex) {
		t.Errorf("%d files with an RWMutex in %q", copied, withRWMutex)
	}
}
