package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"xidlab/harness/evidence"
	"xidlab/internal/testfile"
)

// TestLargeEvidenceIsCompressed: only a large file is, it opens as before, and one that is cut off
// is refused.
func TestLargeEvidenceIsCompressed(t *testing.T) {
	for _, size := range []int{1, 1 << 20} {
		want := &evidence.File{
			Kind: evidence.KindSelfTest, Command: []string{"xbench", strings.Repeat("x", size)}, Started: time.Unix(1e9, 0),
			SelfTest: &evidence.SelfTest{SameRuns: evidence.Tally{Pass: 1}},
		}
		path, err := want.Write(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		stored, err := compressLarge(path)
		if _, gone := os.Stat(path); err != nil || (stored == path+".gz") != (size > 1) || (gone != nil) != (size > 1) {
			t.Fatalf("%d bytes: stored as %s, %v; the original: %v", size, stored, err, gone)
		}
		if got, err := evidence.Load(stored); err != nil || got.Command[1] != want.Command[1] {
			t.Errorf("%d bytes: it does not open as it was written: %v", size, err)
		}
		content := testfile.Read(t, stored)
		testfile.Write(t, stored, content[:len(content)/2])
		if _, err := evidence.Load(stored); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("%d bytes, cut off: %v", size, err)
		}
	}
}
