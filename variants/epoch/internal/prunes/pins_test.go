package prunes

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
)

// TestPinSet compares every version of a set with an array, after all later changes.
func TestPinSet(t *testing.T) {
	const xids = 64
	type version struct {
		set  *pinSet
		want [xids]int
	}
	rng := rand.New(rand.NewPCG(1, 7))
	versions := []version{{}}
	for i := range 1000 {
		v := versions[i]
		for range 1 + rng.IntN(5) {
			x, n := rng.IntN(xids), rng.IntN(3)
			v.set, v.want[x] = v.set.with(core.Xid(x), n, 0), n
		}
		versions = append(versions, v)
	}
	for i, v := range versions {
		first := NoPin
		for x := xids - 1; x >= 0; x-- {
			if v.want[x] > 0 {
				first = core.Xid(x)
			}
			if n, from := v.set.count(core.Xid(x)), v.set.first(core.Xid(x)); n != v.want[x] || from != first {
				t.Fatalf("version %d, xid %d: count %d and first %d, want %d and %d", i, x, n, from, v.want[x], first)
			}
		}
	}
}

func (p *pinSet) depth() int {
	if p == nil {
		return 0
	}
	return 1 + max(p.left.depth(), p.right.depth())
}

func TestPinSetIsBalanced(t *testing.T) {
	for _, step := range []core.Xid{1, 64, 4096, 1 << 32} {
		var p *pinSet
		for i := range core.Xid(1 << 12) {
			p = p.with(i*step, 1, 0)
		}
		if depth := p.depth(); depth > 3*12 {
			t.Errorf("4096 xids that are %d apart: depth %d", step, depth)
		}
	}
}
