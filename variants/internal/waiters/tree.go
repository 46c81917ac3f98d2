package waiters

import (
	"math/bits"

	"xidlab/core"
)

// A node is an immutable digital search tree (Knuth, The Art of Computer Programming, vol. 3, 6.3). The nil node is
// empty. An xid lies somewhere on the way that the bits of its path describe, so the depth is O(log n) without balancing.
type node struct {
	xid      core.Xid
	finished chan struct{}
	below    [2]*node
}

// path returns the directions to x, from the lowest bit up. It mixes the bits, because xids may have a common stride.
func path(x core.Xid) uint64 {
	const fibonacci = 0x9e3779b97f4a7c15
	return bits.Reverse64(uint64(x) * fibonacci)
}

// find returns the node of x, or nil.
func (n *node) find(x core.Xid) *node {
	if n == nil {
		return nil
	}
	for way := path(x); n != nil && n.xid != x; way >>= 1 {
		n = n.below[way&1]
	}
	return n
}

// with returns the tree with one more leaf, which lies along the way.
func (n *node) with(leaf *node, way uint64) *node {
	if n == nil {
		return leaf
	}
	copied := *n
	copied.below[way&1] = n.below[way&1].with(leaf, way>>1)
	return &copied
}

// without returns the tree without x, which must lie along the way.
func (n *node) without(x core.Xid, way uint64) *node {
	if n.xid != x {
		copied := *n
		copied.below[way&1] = n.below[way&1].without(x, way>>1)
		return &copied
	}
	rest, leaf := n.withoutLeaf()
	if rest != nil { // The way to the leaf leads through n, so the leaf can take its place.
		rest.xid, rest.finished = leaf.xid, leaf.finished
	}
	return rest
}

// withoutLeaf returns a copy of the tree without one of its leaves, and that leaf.
func (n *node) withoutLeaf() (rest, leaf *node) {
	for i, child := range n.below {
		if child != nil {
			copied := *n
			copied.below[i], leaf = child.withoutLeaf()
			return &copied, leaf
		}
	}
	return nil, n
}
