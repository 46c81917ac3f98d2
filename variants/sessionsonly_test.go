package variants

import (
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/internal/test/testsize"
)

//ci:skip race -- It runs one goroutine at a time.
func TestSessionsOnlyConform(t *testing.T) {
	for _, v := range SessionsOnly {
		t.Run(v.Name, func(t *testing.T) { coretest.RunSuite(t, v.New, !testsize.Long()) })
		t.Run(v.Name+"-small", func(t *testing.T) { coretest.RunSuite(t, v.Small, !testsize.Long()) })
	}
}

// Neither an old guard nor a series of short sessions makes these designs grow.
func TestSessionsOnlyReclaim(t *testing.T) {
	const transactions, most = 1 << 17, 256 << 10
	for _, v := range SessionsOnly {
		m := v.New()
		reader, writer := core.Open(m), core.Open(m)
		retain(reader)
		before := liveHeap()
		for i := range transactions {
			if i%1000 == 0 {
				writer.Close()
				writer = core.Open(m)
			}
			begin(writer)
			must(writer.Commit())
		}
		if grown := liveHeap() - before; grown > most {
			t.Errorf("%s grew by %.0f bytes in %d transactions", v.Name, grown, transactions)
		}
		reader.Close()
	}
}
