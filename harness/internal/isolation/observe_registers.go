package isolation

import "fmt"

// readRegister notes a read of a register, by itself or in a scan.
func (v *view) readRegister(t int32, key uint32, value int64, gone, predicate bool) {
	if v.ownStamp[key] == t+1 {
		if mine := v.own[key]; v.value(mine) != value {
			v.found(Internal, []int{int(t)}, fmt.Sprintf("%s had written version %s of %s itself, and then read %s.",
				v.name(t), v.versionName(mine), v.h.KeyName(key), v.said(value, gone)))
		}
		return
	}
	if ver := v.find(key, value); ver >= 0 && v.deletes(ver) != gone && value != 0 {
		v.found(Garbage, []int{int(t), int(v.writer(ver))}, fmt.Sprintf("%s read %s of %s, but %s, which wrote that version, disagrees on whether it is a deletion.",
			v.name(t), v.said(value, gone), v.h.KeyName(key), v.name(v.writer(ver))))
		return
	}
	v.saw(t, key, value, predicate)
}

// said is what a read returned, in words.
func (v *view) said(value int64, gone bool) string {
	switch {
	case value == 0:
		return "the initial version"
	case gone:
		return fmt.Sprintf("no value, deleted as version %s", v.h.valueName(value))
	}
	return fmt.Sprintf("version %s", v.h.valueName(value))
}

// deletes reports whether a version is without a value.
func (v *view) deletes(ver int32) bool {
	w := v.writer(ver)
	return w >= 0 && v.h.Txns[w].Ops[v.vers[ver].op].Kind == Delete
}

// scan notes what a scan saw, and what it did not see.
func (v *view) scan(t int32, o *Op) {
	v.scans++
	for _, s := range o.Seen {
		v.seenStamp[s.Key] = v.scans
		v.readRegister(t, s.Key, s.Value, s.Gone, s.Gone)
	}
	for _, key := range v.scope[o.Key] {
		switch {
		case v.seenStamp[key] == v.scans:
		case v.ownStamp[key] == t+1:
			if mine := v.own[key]; o.Knew || !v.deletes(mine) {
				v.found(Internal, []int{int(t)}, fmt.Sprintf("%s had written version %s of %s itself, and then did not see it in a scan of %s.",
					v.name(t), v.versionName(mine), v.h.KeyName(key), v.h.Scopes[o.Key]))
			}
		case o.Knew || !v.loose[key]:
			v.reads = append(v.reads, observation{txn: t, ver: v.initial(key), predicate: true})
		}
	}
}

// registers completes the order of the versions of registers: nothing that
// contradicts itself stays, and what has nothing before it is after the initial
// version.
func (v *view) registers() {
	v.forks()
	v.rings()
	has := make([]bool, len(v.vers))
	for _, p := range v.pairs {
		has[p.after] = true
	}
	for k := range v.h.Keys {
		if v.lists[k] {
			continue
		}
		for ver := v.first[k]; ver < v.first[k+1]; ver++ {
			if !has[ver] && v.in[v.vers[ver].txn] {
				v.pairs = append(v.pairs, pair{v.initial(uint32(k)), ver})
			}
		}
	}
}

// forks finds versions that two others say they replaced.
func (v *view) forks() {
	next := make([]int32, len(v.vers)+len(v.h.Keys)) // plus one
	for _, p := range v.pairs {
		o := v.op(p.after)
		if o.Kind == Append || !o.Knew || v.value(p.before) != o.Over {
			continue
		}
		if other := next[p.before] - 1; other >= 0 {
			a, b := v.writer(other), v.writer(p.after)
			v.found(IncompatibleOrder, []int{int(a), int(b)}, fmt.Sprintf("%s replaced version %s of %s by %s, and %s replaced the same version by %s.",
				v.name(a), v.h.valueName(o.Over), v.h.KeyName(o.Key), v.versionName(other), v.name(b), v.h.valueName(o.Value)))
		}
		next[p.before] = p.after + 1
	}
}

// op returns the operation that wrote a version, which is not an initial one.
func (v *view) op(ver int32) *Op { return &v.h.Txns[v.vers[ver].txn].Ops[v.vers[ver].op] }

// rings finds versions that come before themselves, and forgets the order of their
// keys.
func (v *view) rings() {
	n := len(v.vers) + len(v.h.Keys)
	waits := make([]int32, n) // how many versions are before it
	for _, p := range v.pairs {
		waits[p.after]++
	}
	start, next := byVersion(n, v.pairs, func(p pair) int32 { return p.before })
	var ready []int32
	for i, w := range waits {
		if w == 0 {
			ready = append(ready, int32(i))
		}
	}
	done := 0
	for ; len(ready) > 0; done++ {
		at := ready[len(ready)-1]
		ready = ready[:len(ready)-1]
		for _, p := range next[start[at]:start[at+1]] {
			if waits[p.after]--; waits[p.after] == 0 {
				ready = append(ready, p.after)
			}
		}
	}
	if done == n {
		return
	}
	bad := map[uint32]bool{}
	for i, w := range waits {
		if w > 0 {
			bad[v.key(int32(i))] = true
		}
	}
	kept := v.pairs[:0]
	for _, p := range v.pairs {
		key := v.key(p.after)
		if !bad[key] {
			kept = append(kept, p)
			continue
		}
		if waits[p.after] > 0 && waits[p.before] > 0 && v.writer(p.before) >= 0 {
			a, b := v.writer(p.before), v.writer(p.after)
			txns := []int{int(a)}
			if a != b {
				txns = append(txns, int(b))
			}
			v.found(IncompatibleOrder, txns, fmt.Sprintf("version %s of %s, which %s wrote over version %s, precedes itself in the version order.",
				v.versionName(p.after), v.h.KeyName(key), v.name(b), v.versionName(p.before)))
		}
	}
	v.pairs = kept
}
