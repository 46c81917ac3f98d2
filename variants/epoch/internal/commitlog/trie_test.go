package commitlog

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/internal/sync/atomic"
)

// TestTrie compares the map with Go's, in every version, after random changes.
//
//ci:skip race -- It runs one goroutine at a time.
func TestTrie(t *testing.T) {
	type version struct {
		trie trie
		want map[uint64]*Segment
	}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		now := version{trie{bits: 1 + uint(seed)%3}, map[uint64]*Segment{}}
		versions := []version{now}
		span := []uint64{3, 40, 1 << 20, 1 << 52}[seed%4]
		for range 30 {
			next := version{want: maps.Clone(now.want)}
			edits := map[uint64]*Segment{}
			for range r.IntN(6) {
				i := r.Uint64N(span)
				if r.IntN(2) == 0 && len(now.want) > 0 {
					i = slices.Sorted(maps.Keys(now.want))[r.IntN(len(now.want))]
				}
				edits[i] = []*Segment{nil, {summary: &summary{}}, {array: make([]atomic.Uint64, 1)}}[r.IntN(3)]
			}
			if leaf := uint64(1) << now.trie.bits; r.IntN(4) == 0 { // one for all of a leaf
				one, first := &Segment{summary: &summary{}}, r.Uint64N(span)/leaf*leaf
				for i := range leaf {
					edits[first+i] = one
				}
			}
			var changes []change
			for _, i := range slices.Sorted(maps.Keys(edits)) {
				changes = append(changes, change{i, edits[i]})
				next.want[i] = edits[i]
				if edits[i] == nil {
					delete(next.want, i)
				}
			}
			next.trie = now.trie.with(changes)
			now = next
			versions = append(versions, now)
		}
		for n, v := range versions {
			keys := slices.Sorted(maps.Keys(v.want))
			probes := slices.Clone(keys)
			for _, i := range keys {
				probes = append(probes, i+1, i-min(i, 1))
			}
			for _, i := range append(probes, 0, span, span<<5) {
				if got := v.trie.get(i); got != v.want[i] {
					t.Fatalf("seed %d, version %d: get(%d) = %p, want %p", seed, n, i, got, v.want[i])
				}
				// Only the arrays have CSNs here, so a search for a CSN stops at the first array.
				d := Directory{older: v.trie, base: 1 << 60}
				if want, s := firstFrom(v.want, keys, i, true); s != nil {
					if got, _ := d.firstAbove(i, 0); got != want {
						t.Fatalf("seed %d, version %d: firstAbove(%d) = %d, want %d", seed, n, i, got, want)
					}
				}
				for _, live := range []bool{false, true} {
					at, got := v.trie.next(i, live)
					wantAt, want := firstFrom(v.want, keys, i, live)
					if got != want || got != nil && at != wantAt {
						t.Fatalf("seed %d, version %d: next(%d, %v) = %d, %p, want %d, %p", seed, n, i, live, at, got, wantAt, want)
					}
				}
			}
			if len(v.want) == 0 && v.trie.root != nil {
				t.Fatalf("seed %d, version %d: a node is left of nothing", seed, n)
			}
		}
	}
}

// TestFirstAbove compares the search for a CSN with a scan, on frames whose CSNs are in no order.
func TestFirstAbove(t *testing.T) {
	const n = 40
	r := rand.New(rand.NewPCG(1, 1))
	for bits := uint(1); bits <= 3; bits++ {
		var changes []change
		for i, csn := range r.Perm(n) {
			changes = append(changes, change{uint64(i), newCompacted(summary{frame: refTo(new(frame)), max: uint64(csn)})})
		}
		d := Directory{older: (&trie{bits: bits}).with(changes), base: n}
		for i := range uint64(n * n) {
			from, csn := i/n, i%n
			want, wantPassed := from, uint64(0)
			for ; want < n && changes[want].s.summary.max <= csn; want++ {
				wantPassed = max(wantPassed, changes[want].s.summary.max)
			}
			if got, passed := d.firstAbove(from, csn); got != want || passed < wantPassed || passed > csn { // a node counts as a whole
				t.Fatalf("%d bits: firstAbove(%d, %d) = %d, %d, want %d, %d", bits, from, csn, got, passed, want, wantPassed)
			}
		}
	}
}

func firstFrom(m map[uint64]*Segment, sorted []uint64, i uint64, live bool) (uint64, *Segment) {
	for _, k := range sorted {
		if k >= i && (m[k].hasCSNs() || !live) {
			return k, m[k]
		}
	}
	return 0, nil
}
