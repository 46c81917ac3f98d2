package oltp

import (
	"runtime"
	"testing"

	"xidlab/variants/rwmutex"
)

// xbench refuses a table by this figure, so it must not exceed what the table takes.
//
//ci:skip race -- It measures the heap of one goroutine.
func TestLeastBytes(t *testing.T) {
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	for _, l := range All(DefaultRows) {
		before := live()
		run, err := l.Start(rwmutex.New(), 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		if took, least := live()-before, l.LeastBytes(); took < least || took > least+least/20 {
			t.Errorf("%s takes %d bytes, want %d or up to 5 %% more", l.Name(), took, least)
		}
		runtime.KeepAlive(run)
	}
}
