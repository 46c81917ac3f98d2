package mvcc

import (
	"maps"
	"math/rand/v2"
	"testing"
)

func TestIndexMatchesMap(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		x, want := index[int]{stripe: 2, stripes: 3}, map[place]*chain[int]{}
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
