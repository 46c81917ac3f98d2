package main

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/testfile"
)

// TestPack: a packed file opens as the original does, and one that is cut off is refused.
func TestPack(t *testing.T) {
	dir := filepath.ToSlash(t.TempDir())
	sampleResults(t, dir)
	s, err := openStore(dir)
	if err != nil || len(s.files) == 0 {
		t.Fatal(err)
	}
	for _, f := range s.files {
		packed := f.path + ".gz"
		if err := pack(f.path, packed); err != nil {
			t.Fatal(err)
		}
		if run, found, err := result.Open(packed); err != nil || !reflect.DeepEqual(run, f.run) || !reflect.DeepEqual(found, f.evidence) {
			t.Errorf("%s differs from the original: %v", packed, err)
		}
		content := testfile.Read(t, packed)
		testfile.Write(t, packed, content[:len(content)/2])
		if _, _, err := result.Open(packed); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("%s, cut off: %v", packed, err)
		}
	}
}
