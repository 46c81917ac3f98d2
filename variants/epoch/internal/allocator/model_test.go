package allocator

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// TestModel records which xids have an owner, while other calls run between the two steps of a new block or a jump.
// No xid may get two owners, and the first xid of each allocated block must have one (I11).
//
//ci:skip race -- It runs one goroutine at a time.
func TestModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](100, 10_000) {
		rng, block := rand.New(rand.NewPCG(seed, 0)), core.Xid(1)<<(seed%4)
		a, owned, oddJumps := newAllocator(int(block)), map[core.Xid]bool{}, false
		own := func(from, end core.Xid) {
			for x := from; x < end; x++ {
				if owned[x] || x >= a.PeekNext() {
					t.Fatalf("seed %d: xid %d is handed out twice, or is not below %d", seed, x, a.PeekNext())
				}
				owned[x] = true
			}
		}
		initial := a.Load()
		var nextStep [2]func()
		for range 100 {
			switch thread, op := rng.IntN(len(nextStep)), rng.IntN(3); {
			case nextStep[thread] != nil:
				nextStep[thread]()
				nextStep[thread] = nil
			case op == 0:
				p, last := a.Load(), a.PeekNext()+core.Xid(rng.IntN(12))
				nextStep[thread] = func() {
					if a.Jump(p, last) {
						own(p.Xmax(), last+1)
						oddJumps = !oddJumps
					}
				}
			case op == 1 && block > 1:
				x, _, next := a.NewSingle(a.PeekNext() - min(core.Xid(rng.IntN(4)), a.PeekNext()-1))
				own(x, next)
			default:
				start, after := a.NewBlock()
				first := max(start, 1)
				own(first, first+1)
				nextStep[thread] = func() {
					if a.Align(after) {
						own(first+1, start+block)
					}
				}
			}
			if a.Load().JumpedSince(initial) != oddJumps {
				t.Fatalf("seed %d: the parity of the position %#x does not match the jumps", seed, a.Load())
			}
		}
		for x := core.Xid(1); x < a.PeekNext(); x++ {
			if a.IsFirst(x) && !owned[x] {
				t.Fatalf("seed %d: xid %d is active, but nobody will finish it", seed, x)
			}
		}
	}
}
