package endure

import (
	"math/bits"
	"sync/atomic"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The histograms have 16 buckets for each power of two. Workers cannot record into an
// HdrHistogram directly: a shared one needs a lock, and one for each worker and interval would
// be larger than the manager and slow the Go GC's cycles down.
const (
	mantissaBits = 4
	tickBits     = 44 // over an hour at 4 GHz
	buckets      = (tickBits - mantissaBits + 1) << mantissaBits
)

type (
	histogram       [buckets]uint16 // holds one batch
	sharedHistogram [buckets]atomic.Int64
)

func (h *histogram) record(ticks int64) {
	ticks = min(max(ticks, 0), 1<<tickBits-1)
	shift := max(bits.Len64(uint64(ticks))-mantissaBits-1, 0)
	h[shift<<mantissaBits+int(ticks>>shift)]++
}

func (h *histogram) moveTo(shared *sharedHistogram) {
	for i, n := range h {
		if n > 0 {
			shared[i].Add(int64(n))
			h[i] = 0
		}
	}
}

func newHDR() *hdrhistogram.Histogram { return hdrhistogram.New(1, 1<<tickBits, 2) }

// hdr counts each value as the middle of its bucket.
func (s *sharedHistogram) hdr() *hdrhistogram.Histogram {
	h := newHDR()
	for i := range s {
		shift := max(i>>mantissaBits-1, 0)
		low := int64(i-shift<<mantissaBits) << shift
		_ = h.RecordValues(low+1<<shift/2, s[i].Load()) // every bucket is within its range
	}
	return h
}
