package contract

import (
	"math/bits"
	"runtime"

	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// MaxConnections is the largest size of a [Connections].
const MaxConnections = 1024

// Connections lends per-connection state for the length of a call. A goroutine tends to
// get the same connection each time, so its mutex stays in that processor's cache.
// Connections are locked before any lock of the model.
type Connections[S any] struct {
	all     []Connection[S]
	opened  [MaxConnections / 64]atomic.Uint64 // a bit for each connection ever used; written under opening
	opening sync.Mutex
}

// A Connection is state that belongs to the holder of its mutex.
type Connection[S any] struct {
	sync.Mutex
	State S
	_     Pad
}

// Init makes n connections, rounded up to a power of two from 1 to MaxConnections.
// If n is 0, it makes one for each CPU, and at least 64.
func (cs *Connections[S]) Init(n int) {
	if n == 0 {
		n = max(runtime.GOMAXPROCS(0), 64)
	}
	cs.all = make([]Connection[S], PowerOfTwo(min(n, MaxConnections)))
}

// PowerOfTwo returns the smallest power of two that is at least n.
func PowerOfTwo(n int) int { return 1 << bits.Len(uint(max(n, 1)-1)) }

// Acquire returns a locked connection. It waits only if it finds all of them busy.
func (cs *Connections[S]) Acquire() *Connection[S] {
	n := len(cs.all)
	for i, left := sync.Local(n), n-1; ; i, left = (i+1)&(n-1), left-1 {
		if set, bit := &cs.opened[uint(i)%MaxConnections/64], uint64(1)<<(uint(i)%64); set.Load()&bit == 0 {
			cs.opening.Lock()
			set.Store(set.Load() | bit)
			cs.opening.Unlock()
		}
		c := &cs.all[i]
		if left == 0 {
			c.Lock()
			return c
		}
		if c.TryLock() {
			return c
		}
	}
}

// Opened yields every connection that was acquired before the call, without locking it.
func (cs *Connections[S]) Opened(yield func(*Connection[S]) bool) {
	for first := 0; first < len(cs.all); first += 64 {
		for set := cs.opened[first/64].Load(); set != 0; set &= set - 1 {
			if !yield(&cs.all[first+bits.TrailingZeros64(set)]) {
				return
			}
		}
	}
}

// WhileIdle calls f for each opened connection that is free, and holds it meanwhile. It never
// waits, so the caller may hold any lock.
func (cs *Connections[S]) WhileIdle(f func(*S)) {
	for c := range cs.Opened {
		if c.TryLock() {
			f(&c.State)
			c.Unlock()
		}
	}
}

// Exclusively calls f with every connection and then lock held.
func (cs *Connections[S]) Exclusively(lock Locker, f func()) {
	cs.opening.Lock()
	for c := range cs.Opened {
		c.Lock()
	}
	lock.Lock()
	f()
	lock.Unlock()
	for c := range cs.Opened {
		c.Unlock()
	}
	cs.opening.Unlock()
}
