package waiters

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
)

func (n *node) shape() (size, depth int) {
	if n == nil {
		return 0, 0
	}
	leftSize, leftDepth := n.below[0].shape()
	rightSize, rightDepth := n.below[1].shape()
	return 1 + leftSize + rightSize, 1 + max(leftDepth, rightDepth)
}

// TestTreeAgainstMap also checks that a change leaves the previous tree as it was, because other threads still read that.
func TestTreeAgainstMap(t *testing.T) {
	for seed := range uint64(20) {
		rng, model := rand.New(rand.NewPCG(seed, 0)), map[core.Xid]chan struct{}{}
		var tree *node
		holds := func(tree *node) {
			for x, want := range model {
				if n := tree.find(x); n == nil || n.finished != want {
					t.Fatalf("seed %d: the tree has lost the channel of %d", seed, x)
				}
			}
			if size, _ := tree.shape(); size != len(model) {
				t.Fatalf("seed %d: the tree has %d nodes, want %d", seed, size, len(model))
			}
		}
		for range 500 {
			x, before := core.Xid(rng.IntN(100))<<seed, tree
			if model[x] != nil {
				tree = tree.without(x, path(x))
				holds(before)
				delete(model, x)
			} else {
				leaf := &node{xid: x, finished: make(chan struct{})}
				tree = tree.with(leaf, path(x))
				holds(before)
				model[x] = leaf.finished
			}
			holds(tree)
		}
	}
}

func TestTreeIsShallow(t *testing.T) {
	const bits = 12
	for _, stride := range []core.Xid{1 << rootBits, 4096, 1 << 30, 96} {
		var tree *node
		for i := range core.Xid(1 << bits) {
			tree = tree.with(&node{xid: i * stride}, path(i*stride))
		}
		if _, depth := tree.shape(); depth > 2*bits {
			t.Errorf("with the stride %d, the depth is %d, want at most %d", stride, depth, 2*bits)
		}
	}
}
