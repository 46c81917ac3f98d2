package ssi

import (
	"cmp"
	"slices"
	"strings"
)

// reads is what one transaction has read. Nobody else sees it before the
// transaction commits. The zero value is empty, and has no limit yet: see reset.
type reads struct {
	singles []key // some perhaps twice
	wholes  []key // each once; no single key that was added later lies in one
	limit   int   // of singles: at so many, what is twice goes, or singles become wholes

	among map[key]struct{} // the wholes, if there are more than fewWholes
}

// fewWholes are looked through one after the other.
const fewWholes = 16

// reset makes r empty, with room for limit single reads. Of what was there nothing
// is kept alive.
func (r *reads) reset(limit int) {
	r.singles, r.wholes, r.among, r.limit = emptied(r.singles), emptied(r.wholes), nil, limit
}

// emptied returns s without what is in it, to be used again; without its room, too,
// if that is more than most transactions need.
func emptied(s []key) []key {
	const most = 128
	if cap(s) > most {
		return nil
	}
	clear(s)
	return s[:0]
}

// add notes a read, and returns how many wholes it has put in the place of
// singles. O(1) amortised, while nothing is promoted.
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
	case n > fewWholes:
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
	r.keep(slices.CompactFunc(r.singles, func(a, b key) bool { return a.equal(&b) }))
	for len(r.singles) > r.limit/2 {
		from, to := r.longest()
		if to-from < 2 && r.limit > 1 {
			r.limit = 2 * max(len(r.singles), r.limit)
			break
		}
		w := r.singles[from].in()
		if !r.covers(&w) { // it may have been read after them
			r.addWhole(w)
		}
		r.keep(slices.Delete(r.singles, from, to))
		promoted++
	}
	return promoted
}

// keep makes s, a front part of the singles, all of them.
func (r *reads) keep(s []key) {
	clear(r.singles[len(s):])
	r.singles = s
}

// longest returns where the singles are that lie in one whole and are the most.
func (r *reads) longest() (from, to int) {
	for i := 0; i < len(r.singles); {
		w, j := r.singles[i].in(), i+1
		for j < len(r.singles) && r.singles[j].liesIn(&w) {
			j++
		}
		if j-i > to-from {
			from, to = i, j
		}
		i = j
	}
	return from, to
}

// byWhole orders keys so that those of one whole are together, and equal ones.
func byWhole(a, b key) int {
	return cmp.Or(cmp.Compare(a.whole, b.whole), cmp.Compare(a.kind, b.kind), strings.Compare(a.collection, b.collection),
		strings.Compare(a.tenant, b.tenant), cmp.Compare(a.hash, b.hash), cmp.Compare(a.id, b.id), strings.Compare(a.name, b.name))
}
