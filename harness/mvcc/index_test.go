package mvcc

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestIndexMatchesMap(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		x, want := index[int]{stripes: 3}, map[place]*chain[int]{}
		for range 200 {
			p := place{id: 3*rng.Uint64N(8) + 2}
			if rng.IntN(8) == 0 {
				p = place{id: rng.Uint64N(3), name: "key"}
			}
			if x.get(p) != want[p] {
				t.Fatalf("seed %d: the wrong chain at %v", seed, p)
			}
			if want[p] == nil {
				want[p] = new(chain[int])
				x.insert(p, want[p])
			} else {
				delete(want, p)
				x.remove(p)
			}
			if got := maps.Collect(x.all()); !maps.Equal(got, want) {
				t.Fatalf("seed %d: the index has %v, want %v", seed, got, want)
			}
		}
	}
}

// Rows are inserted in the order of their ids, and most are deleted again, in bursts that make the slice shrink.
func TestIndexShrinks(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		x, want := index[int]{stripes: 3}, map[place]*chain[int]{}
		var live []place
		next := []uint64{0, 1 << 40, math.MaxUint64 - 3*100}[seed%3] // the last wraps around
		for range 10 {
			for range rng.IntN(4 * minDense) {
				p := place{id: next - next%3}
				want[p], live, next = new(chain[int]), append(live, p), next+3
				x.insert(p, want[p])
			}
			for keep, order := rng.IntN(minDense), rng.IntN(3); len(live) > keep; {
				i := []int{0, len(live) - 1, rng.IntN(len(live))}[order]
				x.remove(live[i])
				delete(want, live[i])
				live = slices.Delete(live, i, i+1)
			}
			if len(x.dense) >= minDense && len(x.dense) > slack*len(live) {
				t.Fatalf("seed %d: %d slots for %d chains", seed, len(x.dense), len(live))
			}
			if got := maps.Collect(x.all()); !maps.Equal(got, want) {
				t.Fatalf("seed %d: the index has %v, want %v", seed, got, want)
			}
			for p, c := range want {
				if x.get(p) != c {
					t.Fatalf("seed %d: the wrong chain at %v", seed, p)
				}
			}
		}
	}
}
