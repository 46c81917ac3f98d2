package trace

import (
	"bytes"
	"errors"
	"runtime"
	"slices"
	"testing"

	"xidlab/internal/limit"
)

// A limit protects the memory only if the reader checks it before it allocates.
func TestRecordsBeyondTheLimitTakeNoMemory(t *testing.T) {
	const n = 20_000
	defer func(old limit.Limit) { limit.TraceRecords = old }(limit.TraceRecords)
	limit.TraceRecords.Most = 0
	for name, large := range map[string]*Trace{
		"sessions": {Sessions: make([]string, n)}, "objects": {Objects: make([]Object, n)},
		"operations": {Ops: slices.Repeat([]Op{{Kind: Begin}}, n)},
	} {
		var file bytes.Buffer
		if err := large.encode(&file); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Decode(name, file.Bytes())
		runtime.ReadMemStats(&after)
		if bytes := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, limit.ErrExceeded) || bytes > 4*n {
			t.Errorf("%s: %v, after allocating %d bytes", name, err, bytes)
		}
	}
}
