package isolation

import (
	"fmt"
	"slices"
)

// A run is a sequence of versions of a key that are adjacent in every version order: the
// writes of one transaction, writes that name the version they replaced, or the elements
// of a list that was read. What remains open is the order of the runs of each key.
type run struct {
	key         uint32
	first, last int32 // versions; the run that starts with the initial one comes first
}

// openKeys returns, by key, whether two versions are known to follow the same one. The known
// pairs of any other key form one path, which is its version order.
func (v *view) openKeys() []bool {
	open := make([]bool, len(v.h.Keys))
	followed := make([]bool, len(v.vers)+len(v.h.Keys))
	for _, p := range v.pairs {
		if followed[p.before] {
			open[v.key(p.before)] = true
		}
		followed[p.before] = true
	}
	return open
}

// runs returns the runs of the open keys, grouped by key with the initial run first, or the
// anomaly that makes them impossible.
func (v *view) runs() ([]run, *Anomaly) {
	open := v.openKeys()
	n := len(v.vers) + len(v.h.Keys)
	next, prev := slices.Repeat([]int32{-1}, n), slices.Repeat([]int32{-1}, n)
	for _, p := range v.adjacentPairs(open) {
		if other := next[p.before]; other >= 0 && other != p.after {
			return nil, v.notAdjacent(other, p.after, "follow", p.before)
		}
		if other := prev[p.after]; other >= 0 && other != p.before {
			return nil, v.notAdjacent(other, p.before, "precede", p.after)
		}
		next[p.before], prev[p.after] = p.after, p.before
	}
	var runs []run
	add := func(key uint32, first int32) {
		last := first
		for next[last] >= 0 {
			last = next[last]
		}
		runs = append(runs, run{key, first, last})
	}
	for k := range uint32(len(open)) {
		if !open[k] {
			continue
		}
		add(k, v.initial(k))
		for ver := v.first[k]; ver < v.first[k+1]; ver++ {
			if prev[ver] < 0 && v.in[v.writer(ver)] {
				add(k, ver)
			}
		}
	}
	return runs, nil
}

// adjacentPairs returns the pairs of versions of the given keys that nothing can come between.
func (v *view) adjacentPairs(keys []bool) (pairs []pair) {
	for _, p := range v.pairs {
		o := v.op(p.after)
		named := o.Kind != Append && o.Knew && o.Over == v.value(p.before)
		if keys[o.Key] && (named || v.pos[p.after] >= 0) {
			pairs = append(pairs, p)
		}
	}
	for ver := range int32(len(v.vers)) {
		if v.in[v.writer(ver)] && v.prev[ver] >= 0 && keys[v.key(ver)] {
			pairs = append(pairs, pair{v.prev[ver], ver}) // another write in between would be G0
		}
	}
	return pairs
}

// notAdjacent is the anomaly of two versions that must both be next to a third on the same side.
func (v *view) notAdjacent(a, b int32, side string, third int32) *Anomaly {
	var txns []int
	for _, ver := range []int32{a, b, third} {
		if t := int(v.writer(ver)); t >= 0 && !slices.Contains(txns, t) {
			txns = append(txns, t)
		}
	}
	return &Anomaly{Phenomenon: IncompatibleOrder, Level: v.lowest(txns), Count: 1, Txns: txns, Because: []string{fmt.Sprintf(
		"Versions %s and %s of %s must both directly %s version %s, which is impossible: a write directly follows the version that it replaced, and the writes of one transaction to a key must be adjacent.",
		v.versionName(a), v.versionName(b), v.h.KeyName(v.key(a)), side, v.versionName(third))}}
}
