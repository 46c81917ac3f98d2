package ledger

import (
	"math"
	"math/rand/v2"
	"testing"

	"xidlab/core"
)

// Owners agrees with a map of first snapshots. Its size follows the open transactions, and its work the calls.
func TestOwnersModel(t *testing.T) {
	const steps = 20_000
	for _, most := range []int{1, 2, 5, 300} {
		for _, horizonEvery := range []int{3, steps} {
			rng := rand.New(rand.NewPCG(uint64(most), 0))
			var owners Owners[uint64]
			var open []core.Xid
			first, questions := map[core.Xid]uint64{}, 0
			active := func(x core.Xid) bool { questions++; return first[x] != 0 }
			for now := uint64(1); now <= steps; now++ {
				switch i := rng.IntN(most); {
				case i >= len(open):
					open, first[core.Xid(now)] = append(open, core.Xid(now)), now
					owners.Add(core.Xid(now), now, now, active)
				case rng.IntN(2) == 0:
					before := owners.Len()
					if owners.Add(open[i], now, now, active); owners.Len() > before {
						t.Fatalf("%d open: a later snapshot of %d takes an entry", most, open[i])
					}
				default:
					delete(first, open[i])
					open = append(open[:i], open[i+1:]...)
				}
				if owners.Len() > 3*most+2 {
					t.Fatalf("%d entries for %d open transactions", owners.Len(), most)
				}
				if now%uint64(horizonEvery) == 0 {
					want := uint64(math.MaxUint64)
					if len(open) > 0 {
						want = first[open[0]]
					}
					if got := owners.Since(active); got != want {
						t.Fatalf("%d open: the oldest snapshot is of instant %d, want %d", most, got, want)
					}
				}
			}
			if questions > 4*steps {
				t.Errorf("%d open: %d steps asked about %d owners", most, steps, questions)
			}
		}
	}
}
