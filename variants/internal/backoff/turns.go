//go:build !sim

package backoff

import (
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// These are numbers of xids.
const (
	gain, threshold, mostCredit = 8, 48, 96

	leastProgress = 32 // of the other thread during a wait that pays
	pause         = 1024
	sampled       = 127 // a prime, so that no stride of xids avoids its multiples
)

const (
	rounds     = 40_000  // of an empty loop, which take 10 to 20 µs
	processors = 1 << 12 // the most that the state tells apart
)

// Turns lets two threads take turns if both scan a manager after every transaction.
//
// Such a scan reads what the other thread has just written, so every transaction moves several cache lines between the
// two cores. A lock is faster there, because its waiter sleeps while the holder keeps the lines. Turns has that effect
// without a lock: a thread waits for a fixed time, whatever the other one does. So a scan stays lock-free.
//
// A manager reports each collision of a scan with another thread. A collision earns credit if the last one was the
// other thread's, and every xid uses one unit up. So credit builds up only while the two collide every few
// transactions. From the threshold on, each collision that earns credit makes its thread wait. For example:
//
//  1. A and B collide in turn until the credit suffices. B is next, and waits.
//  2. A runs alone. The xids of that time use no credit.
//  3. B returns and collides. It was the last to do so, and goes on.
//  4. A collides, and waits. So both threads get about the same share.
//
// A single vacuum has nobody to alternate with, and never waits. These events start a pause without credit, in which
// no collision counts:
//
//   - One thread collides again and again without credit. Counting would only slow it down. Two threads do so for a
//     moment too, so only the collisions at a sample of the xids start this pause.
//   - A third thread collides. A wait would leave the other two in each other's way.
//   - Few transactions ran during a wait. The other thread is slow, or it waits for this one.
//
// The state is only a hint, and no answer of a manager depends on it. A lost update can add or omit one wait.
type Turns struct {
	_     [128]byte
	state atomic.Uint64
	_     [128]byte
}

type state struct {
	at            uint32 // the low bits of the xid of the last collision, or of the end of a pause
	credit        uint8
	last, earlier uint16 // the processors of the last two threads that have collided
}

func (t *Turns) load() state {
	w := t.state.Load()
	return state{uint32(w), uint8(w >> 32), uint16(w>>40) % processors, uint16(w >> 52)}
}

func (t *Turns) store(s state) {
	t.state.Store(uint64(s.at) | uint64(s.credit)<<32 | uint64(s.last)<<40 | uint64(s.earlier)<<52)
}

// Collided may wait. at is the xid that the scan has reached, and progress is a word that follows the xids.
func (t *Turns) Collided(at uint64, progress *atomic.Uint64) {
	// During a pause, or if no transaction has run since the last collision, threads only read the cache line.
	if uint32(t.state.Load())-uint32(at) > pause {
		t.count(uint16(sync.Processor(processors)), uint32(at), progress, spin)
	}
}

// count records a collision of the processor me, and calls wait if it is that processor's turn.
func (t *Turns) count(me uint16, at uint32, progress *atomic.Uint64, wait func()) {
	s := t.load()
	credit := int64(s.credit) - int64(at-s.at)
	switch {
	case me == s.last && s.credit == 0 && at%sampled == 0:
		s.at = at + pause
	case me == s.last:
		s.at, s.credit = at, uint8(max(credit, 0))
	case me == s.earlier:
		s = state{at, uint8(min(max(credit+gain, 0), mostCredit)), me, s.last}
		if t.store(s); s.credit < threshold {
			return
		}
		wait()
		if s.at = uint32(progress.Load()); s.at-at < leastProgress {
			s.at, s.credit = s.at+pause, 0
		}
	default:
		s = state{at + pause, 0, me, s.last}
	}
	t.store(s)
}

func spin() {
	for range rounds {
	}
}
