package ssi

import (
	"cmp"
	"slices"
	"strings"
)

// reads is what one transaction has read. Nobody else sees it before the
// transaction commits.
type reads struct {
	singles []key // some perhaps twice
	wholes  []key // each once; no single key that was added later lies in one
	limit   int   // of singles: at so many, what is twice goes, or singles become wholes
	few     int   // up to so many wholes are searched one by one

	among map[key]struct{} // the wholes, if there are more than few
}

// add notes a read, and returns how many wholes it has put in the place of
// singles. It takes O(log limit), amortized.
func (r *reads) add(k key) (promoted int) {
	if r.covers(&k) {
		return 0
	}
	if k.isWhole() {
		r.addWhole(k)
		return 0
	}
	if n := len(r.singles); n > 0 && r.singles[n-1].equal(&k) {
		return 0
	}
	if len(r.singles) >= r.limit {
		promoted = r.shrink()
		if promoted > 0 {
			return promoted + r.add(k)
		}
	}
	r.singles = append(r.singles, k)
	return promoted
}

// covers reports whether k is one of the wholes, or lies in one.
func (r *reads) covers(k *key) bool {
	if r.among != nil {
		w := *k
		if !k.isWhole() {
			w = k.in()
		}
		_, ok := r.among[w]
		return ok
	}
	for i := range r.wholes {
		if k.liesIn(&r.wholes[i]) {
			return true
		}
	}
	return false
}

// addWhole adds a whole that is not there.
func (r *reads) addWhole(w key) {
	r.wholes = append(r.wholes, w)
	switch n := len(r.wholes); {
	case r.among != nil:
		r.among[w] = struct{}{}
	case n > r.few:
		r.among = make(map[key]struct{}, 2*n)
		for _, w := range r.wholes {
			r.among[w] = struct{}{}
		}
	}
}

// shrink drops what is there twice. If more than half the limit is left, the
// wholes in which most of it lies take its place, until no more than half is: so
// that O(limit log limit) is paid for by half as many reads. Where each whole
// would stand for one read only, there is nothing to gain, and the limit doubles.
func (r *reads) shrink() (promoted int) {
	slices.SortFunc(r.singles, byWhole)
	r.singles = slices.CompactFunc(r.singles, func(a, b key) bool { return a.equal(&b) })
	left := len(r.singles)
	if left <= r.limit/2 {
		return 0
	}
	runs := r.runs()
	slices.SortStableFunc(runs, func(a, b []key) int { return len(b) - len(a) })
	for ; left > r.limit/2; promoted++ {
		run := runs[promoted]
		if len(run) < 2 && r.limit > 1 {
			r.limit = 2 * max(left, r.limit)
			break
		}
		if w := run[0].in(); !r.covers(&w) { // it may have been read after them
			r.addWhole(w)
		}
		for i := range run {
			run[i].kind = collection // marks it for removal
		}
		left -= len(run)
	}
	r.singles = slices.DeleteFunc(r.singles, func(k key) bool { return k.isWhole() })
	return promoted
}

// runs splits the sorted singles into the runs that lie in one whole each.
func (r *reads) runs() (runs [][]key) {
	for rest := r.singles; len(rest) > 0; {
		w, n := rest[0].in(), 1
		for n < len(rest) && rest[n].liesIn(&w) {
			n++
		}
		runs, rest = append(runs, rest[:n]), rest[n:]
	}
	return runs
}

// byWhole orders keys so that those of one whole are together, and equal ones.
func byWhole(a, b key) int {
	if a.whole != b.whole {
		return cmp.Compare(a.whole, b.whole)
	}
	return cmp.Or(cmp.Compare(a.kind, b.kind), strings.Compare(a.collection, b.collection),
		strings.Compare(a.tenant, b.tenant), cmp.Compare(a.hash, b.hash), cmp.Compare(a.id, b.id), strings.Compare(a.name, b.name))
}
