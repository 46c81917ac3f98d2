package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A segmentCache is a direct-mapped cache of the newest segments. It takes the directory
// out of the chain of dependent loads before a transaction's compare-and-swap.
//
// A segment enters it after it has entered the directory (I4). An entry may be missing or
// stale: its user is then where a thread is that stalled with an old directory (I13).
type segmentCache [cachedSegments]atomic.Pointer[segment]

// cached returns the cache entry for the segment of x.
func (m *Manager) cached(x core.Xid) *atomic.Pointer[segment] {
	return &m.cache[uint64(x)>>(m.shift&63)%cachedSegments]
}

// has reports whether the word of x is in s, which may be nil.
func (s *segment) has(x core.Xid) bool { return s != nil && uint64(x-s.first) < uint64(len(s.words)) }

// word returns the word of x, which s has.
func (s *segment) word(x core.Xid, stride uint64) *atomic.Uint64 {
	return &s.words[uint64(x)*stride&uint64(len(s.words)-1)]
}
