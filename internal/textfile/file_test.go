package textfile

import (
	"encoding/json/v2"
	"errors"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/limit"
	"xidlab/internal/test/testfile"
)

func TestReadFileLimitsTheText(t *testing.T) {
	text, err := ReadFile(compressed[0], limit.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	plain := filepath.Join(t.TempDir(), "lines")
	testfile.Write(t, plain, string(text))
	for _, name := range append([]string{plain}, compressed...) {
		if got, err := ReadFile(name, limit.Limit{Most: int64(len(text))}); err != nil || string(got) != string(text) {
			t.Errorf("%s, at the limit: %d bytes, %v", name, len(got), err)
		}
		_, err := ReadFile(name, limit.Limit{Most: int64(len(text)) - 1})
		if !errors.Is(err, limit.ErrExceeded) {
			t.Errorf("%s, above the limit: %v", name, err)
		}
	}
}

func TestJSONStopsAtTheFirstError(t *testing.T) {
	var rows []struct{}
	if err := json.Unmarshal([]byte("[0,0,0]"), &rows, JSON); err == nil || len(rows) > 1 {
		t.Errorf("%d rows, %v", len(rows), err)
	}
}

func TestTextBeyondTheLimitTakesNoMemory(t *testing.T) {
	const copies = 4000 // of about 1 kB each
	name := filepath.Join(t.TempDir(), "lines.gz")
	testfile.Write(t, name, strings.Repeat(testfile.Read(t, compressed[0]), copies))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := ReadFile(name, limit.Limit{Most: 1000})
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, limit.ErrExceeded) || bytes > 1<<20 {
		t.Errorf("%v, after allocating %d bytes", err, bytes)
	}
}
