package isolation

import (
	"fmt"
	"slices"
)

// orderLists works out the order of the elements of each list: it is that of the
// longest read. What nobody has read comes after it.
func (v *view) orderLists() {
	for i := range v.pos {
		v.pos[i] = -1
	}
	for i := range v.aborted {
		v.aborted[i] = never
	}
	for t := range v.h.Txns {
		if !v.in[t] {
			continue
		}
		ops := v.h.Txns[t].Ops
		for i := range ops {
			if o := &ops[i]; o.Kind == ReadList && len(o.List) > int(v.longest[o.Key].n) {
				v.longest[o.Key] = place{int32(t), int32(i), int32(len(o.List))}
			}
		}
	}
	for k := range v.h.Keys {
		if v.lists[k] {
			v.orderList(uint32(k))
		}
	}
}

// list returns the elements that a place read.
func (v *view) list(p place) []int64 {
	if p.n == 0 {
		return nil
	}
	return v.h.Txns[p.txn].Ops[p.op].List
}

// element returns the number of the version that appended e, or -1 if nobody did: 0, which
// is the initial version elsewhere, is no element.
func (v *view) element(key uint32, e int64) int32 {
	if e == 0 {
		return -1
	}
	return v.find(key, e)
}

// orderList orders the elements of one list.
func (v *view) orderList(key uint32) {
	p := v.longest[key]
	latest := v.initial(key)
	for i, e := range v.list(p) {
		ver := v.element(key, e)
		switch {
		case ver < 0:
			v.found(Garbage, []int{int(p.txn)}, fmt.Sprintf("%s read %s in %s, which no transaction appended.", v.name(p.txn), v.h.valueName(e), v.h.KeyName(key)))
			continue
		case v.pos[ver] >= 0:
			v.found(Duplicate, []int{int(p.txn), int(v.writer(ver))}, fmt.Sprintf("%s read %s twice in %s, to which %s appended it once.",
				v.name(p.txn), v.h.valueName(e), v.h.KeyName(key), v.name(v.writer(ver))))
			continue
		}
		v.pos[ver] = int32(i)
		by := v.writer(ver)
		if !v.in[by] {
			v.aborted[key] = min(v.aborted[key], int32(i))
			continue
		}
		if v.writer(latest) == by && v.vers[latest].op > v.vers[ver].op {
			v.found(Internal, []int{int(by)}, fmt.Sprintf("%s appended %s to %s before %s, but the list has them in the opposite order.",
				v.name(by), v.h.valueName(e), v.h.KeyName(key), v.versionName(latest)))
		}
		v.pairs = append(v.pairs, pair{latest, ver})
		latest = ver
	}
	for ver := v.first[key]; ver < v.first[key+1]; ver++ {
		if v.pos[ver] < 0 && v.in[v.vers[ver].txn] {
			v.pairs = append(v.pairs, pair{latest, ver})
		}
	}
}

// readList notes a read of a list.
func (v *view) readList(t, i int32, o *Op) {
	longest := v.list(v.longest[o.Key])
	if !slices.Equal(o.List, longest[:len(o.List)]) {
		other := int(v.longest[o.Key].txn)
		txns := []int{other, int(t)}
		if other == int(t) {
			txns = txns[:1]
		}
		v.found(IncompatibleOrder, txns, fmt.Sprintf("%s read %s as %v, and %s read it as %v: neither is a prefix of the other.",
			v.h.TxnName(other), v.h.KeyName(o.Key), v.h.excerpt(longest, o.List), v.name(t), v.h.excerpt(o.List, longest)))
		v.stray(t, o)
	} else if at := v.aborted[o.Key]; int(at) < len(o.List) {
		by := v.writer(v.find(o.Key, o.List[at]))
		v.found(G1a, []int{int(t), int(by)}, fmt.Sprintf("%s read %s in %s, which %s appended, and %[4]s aborted.",
			v.name(t), v.h.valueName(o.List[at]), v.h.KeyName(o.Key), v.name(by)))
	}
	end := len(o.List)
	if v.ownStamp[o.Key] == t+1 {
		if end = v.ownSuffix(o); end < 0 {
			v.ownElements(t, o)
			end = len(o.List)
		}
	}
	for ; end > 0; end-- {
		ver := v.element(o.Key, o.List[end-1])
		if ver < 0 {
			continue // garbage, which is reported
		}
		by := v.writer(ver)
		if by == t && v.vers[ver].op > i {
			v.found(Internal, []int{int(t)}, fmt.Sprintf("%s read %s in %s before appending that element itself.", v.name(t), v.h.valueName(o.List[end-1]), v.h.KeyName(o.Key)))
		}
		if by != t && v.in[by] {
			break
		}
	}
	value := int64(0)
	if end > 0 {
		value = o.List[end-1]
	}
	v.saw(t, o.Key, value, false)
}

// ownSuffix returns where the elements begin that the transaction has appended, if
// they are the last ones, and -1 if not.
func (v *view) ownSuffix(o *Op) int {
	end := len(o.List)
	for ver := v.own[o.Key]; ver >= 0; ver = v.prev[ver] {
		if end--; end < 0 || o.List[end] != v.value(ver) {
			return -1
		}
	}
	return end
}

// ownElements finds one that the transaction has appended, and did not read.
func (v *view) ownElements(t int32, o *Op) {
	read := make(map[int64]bool, len(o.List))
	for _, e := range o.List {
		read[e] = true
	}
	for ver := v.own[o.Key]; ver >= 0; ver = v.prev[ver] {
		if e := v.value(ver); !read[e] {
			v.found(Internal, []int{int(t)}, fmt.Sprintf("%s appended %s to %s, and then read the list without that element.", v.name(t), v.h.valueName(e), v.h.KeyName(o.Key)))
			return
		}
	}
}

// stray looks for what is wrong in a read that is not in the order of the others.
func (v *view) stray(t int32, o *Op) {
	seen := map[int64]bool{}
	for _, e := range o.List {
		ver := v.element(o.Key, e)
		switch {
		case seen[e]:
			v.found(Duplicate, []int{int(t)}, fmt.Sprintf("%s read %s twice in %s.", v.name(t), v.h.valueName(e), v.h.KeyName(o.Key)))
		case ver < 0:
			v.found(Garbage, []int{int(t)}, fmt.Sprintf("%s read %s in %s, which no transaction appended.", v.name(t), v.h.valueName(e), v.h.KeyName(o.Key)))
		case !v.in[v.writer(ver)]:
			by := v.writer(ver)
			v.found(G1a, []int{int(t), int(by)}, fmt.Sprintf("%s read %s in %s, which %s appended, and %[4]s aborted.",
				v.name(t), v.h.valueName(e), v.h.KeyName(o.Key), v.name(by)))
		}
		seen[e] = true
	}
}

// excerpt is a list, shortened to where it differs from another.
func (h *History) excerpt(list, other []int64) string {
	const around = 4
	at := 0
	for at < len(list) && at < len(other) && list[at] == other[at] {
		at++
	}
	from, to := max(at-around, 0), min(at+around, len(list))
	s := joinValues(list[from:to], h.valueName)
	if from > 0 {
		s = "… " + s
	}
	if to < len(list) {
		s += " …"
	}
	return "[" + s + "]"
}
