//go:build !sim

package backoff

import (
	"math"
	"strings"
	"testing"

	"xidlab/internal/sync/atomic"
)

// waits lets the processors of a pattern collide in turn, n times in all and step xids apart. The other threads run
// through the given xids during a wait. It returns the processors that have waited.
func waits(start uint64, pattern string, n int, step, during uint64) (waited string) {
	var turns Turns
	var xid atomic.Uint64
	xid.Store(start)
	for i := range n {
		me, at := pattern[i%len(pattern)], xid.Add(step)
		if turns.load().at-uint32(at) > pause {
			turns.count(processors-uint16(me), uint32(at), &xid, func() {
				waited += string(me)
				xid.Add(during)
			})
		}
	}
	return waited
}

func TestOnlyTwoThreadsThatKeepCollidingWait(t *testing.T) {
	const n = 20_000
	for name, c := range map[string]struct {
		pattern      string
		step, during uint64
		least, most  int
	}{
		"a single vacuum":           {"a", 1, 200, 0, 0},
		"a vacuum that moves":       {strings.Repeat("a", 10) + strings.Repeat("b", 10), 1, 200, 0, 0},
		"rare collisions":           {"ab", 8, 200, 0, 0},
		"three threads":             {"abc", 1, 200, 0, 0},
		"a third thread at times":   {"ababac", 1, 200, 0, 0},
		"two threads":               {"ab", 2, 200, n - 1200, n},
		"two threads that resume":   {"aabb", 2, 200, n/2 - 600, n / 2},
		"each waits for the other":  {"ab", 1, 0, 1, n / 1000},
		"the other one has to work": {"ab", 1, 20, 1, n / 1000},
	} {
		for _, start := range []uint64{1, math.MaxUint32 - 5000, 1 << 60} {
			got := waits(start, c.pattern, n, c.step, c.during)
			if len(got) < c.least || len(got) > c.most {
				t.Errorf("%s, from xid %d: %d waits, want %d to %d", name, start, len(got), c.least, c.most)
			}
			if a := strings.Count(got, "a"); c.least > 1 && 3*min(a, len(got)-a) < len(got) {
				t.Errorf("%s: one thread has %d of %d waits", name, a, len(got))
			}
		}
	}
}

func TestOldCreditIsSoonUsedUp(t *testing.T) {
	pattern := strings.Repeat("ab", 2000)
	before := waits(1, pattern, len(pattern), 1, 200)
	pattern += strings.Repeat("b", 60) + "a"
	if after := waits(1, pattern, len(pattern), 1, 200); before == "" || after != before {
		t.Errorf("%d waits, and %d after a quiet time", len(before), len(after))
	}
}

// Many threads would otherwise move one more cache line with each collision.
func TestAPauseOnlyReads(t *testing.T) {
	var turns Turns
	paused := state{at: 5 + pause, last: 4000, earlier: 4001}
	turns.store(paused)
	for at := uint64(5); at <= 5+pause; at++ {
		if turns.Collided(at, nil); turns.load() != paused {
			t.Fatalf("a collision at %d has left %+v", at, turns.load())
		}
	}
	if turns.Collided(6+pause, nil); turns.load() == paused {
		t.Error("the pause does not end")
	}
}

func TestASingleThreadRarelyWrites(t *testing.T) {
	var turns Turns
	turns.store(state{at: 10, last: 7})
	writes := 0
	for at := uint32(11); at < 100_000; at++ {
		if turns.load().at-at > pause {
			turns.count(7, at, nil, nil)
			writes++
		}
	}
	if writes > 100_000/8 {
		t.Errorf("%d collisions were counted", writes)
	}
}

// docs/epoch.md states the longest wait. A round takes at most one cycle.
func TestTheWaitIsAsShortAsDocumented(t *testing.T) {
	const cyclesPerMicrosecond = 2000
	if rounds > 20*cyclesPerMicrosecond {
		t.Errorf("%d rounds can take more than 20 µs", rounds)
	}
}
