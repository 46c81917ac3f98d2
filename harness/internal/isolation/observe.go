package isolation

import "fmt"

// An observation is that a transaction read a version, not of its own writing.
type observation struct {
	txn, ver  int32
	predicate bool // a scan that found no value
	middle    bool // the version's writer replaced it itself
	wrote     bool // the transaction wrote the key, and read no other version before
}

// A pair is two versions of a key of which the second was installed after the
// first, with nothing in between or nothing that is known.
type pair struct{ before, after int32 }

// A view is what the transactions that count as committed observed.
type view struct {
	*index
	in    []bool // by transaction: it counts as committed
	reads []observation
	pairs []pair

	pos     []int32 // by version, its place in the longest read of its list, or -1
	longest []place // by key, the longest read of a list
	aborted []int32 // by key, the first place in the longest read of what an aborted transaction appended, or never

	findings [numPhenomena]Anomaly // those that are no cycles; Count 0: none
	fuzzy    []Anomaly             // by level, the first non-repeatable read: a cycle, whatever the order of the versions

	// What the transaction at work has done. Stamps are its index plus one.
	ownStamp, readStamp, itemStamp, seenStamp []int32 // by key
	own, read, item                           []int32 // by key, the latest version; item is that of a read for which no predicate is to blame
	prev                                      []int32 // by version, its own one before, of the key, or -1
	scans                                     int32
}

type place struct {
	txn, op int32
	n       int32
}

const never = 1<<31 - 1

// observe works out which transactions count as committed, what they read, and in
// which order versions of a key were installed.
func observe(x *index) *view {
	keys := len(x.h.Keys)
	v := &view{
		index: x, in: make([]bool, len(x.h.Txns)),
		pos: make([]int32, len(x.vers)), longest: make([]place, keys), aborted: make([]int32, keys),
		ownStamp: make([]int32, keys), readStamp: make([]int32, keys), itemStamp: make([]int32, keys), seenStamp: make([]int32, keys),
		own: make([]int32, keys), read: make([]int32, keys), item: make([]int32, keys), prev: make([]int32, len(x.vers)),
	}
	v.commits()
	v.orderLists()
	for t := range v.in {
		if v.in[t] {
			v.transaction(int32(t))
		}
	}
	v.registers()
	return v
}

// found notes that a phenomenon was found. The first one is told in words.
func (v *view) found(p Phenomenon, txns []int, because ...string) {
	f := &v.findings[p]
	if f.Count++; f.Count > 1 {
		return
	}
	f.Phenomenon, f.Txns, f.Because = p, txns, because
	f.Level = v.lowest(txns)
}

func (x *index) lowest(txns []int) Level {
	l := numLevels
	for _, t := range txns {
		l = min(l, x.h.Txns[t].Level)
	}
	return l
}

func (v *view) name(t int32) string { return v.h.TxnName(int(t)) }

// commits decides which transactions count as committed: those that are known to
// have, and those of unknown outcome of which one that counts has seen a version.
func (v *view) commits() {
	unknown := make([]bool, len(v.h.Keys)) // a transaction of unknown outcome wrote it
	any := false
	var work []int32
	for t := range v.h.Txns {
		switch tx := &v.h.Txns[t]; tx.Status {
		case Committed:
			v.in[t] = true
			work = append(work, int32(t))
		case Unknown:
			for i := range tx.Ops {
				if o := &tx.Ops[i]; o.Kind.writes() {
					unknown[o.Key], any = true, true
				}
			}
		}
	}
	if !any {
		return
	}
	saw := func(key uint32, value int64) {
		if !unknown[key] {
			return
		}
		ver := v.find(key, value)
		if ver < 0 {
			return
		}
		if w := v.writer(ver); w >= 0 && !v.in[w] && v.h.Txns[w].Status == Unknown {
			v.in[w] = true
			work = append(work, w)
		}
	}
	for len(work) > 0 {
		t := work[len(work)-1]
		work = work[:len(work)-1]
		ops := v.h.Txns[t].Ops
		for i := range ops {
			switch o := &ops[i]; o.Kind {
			case ReadList:
				for _, e := range o.List {
					saw(o.Key, e)
				}
			case ReadRegister:
				saw(o.Key, o.Value)
			case Scan:
				for _, s := range o.Seen {
					saw(s.Key, s.Value)
				}
			default:
				if o.Knew {
					saw(o.Key, o.Over)
				}
			}
		}
	}
}

// transaction goes through what one did.
func (v *view) transaction(t int32) {
	begin := len(v.reads)
	ops := v.h.Txns[t].Ops
	for i := range ops {
		switch o := &ops[i]; o.Kind {
		case Append, Write, Delete:
			v.write(t, o)
		case ReadList:
			v.readList(t, int32(i), o)
		case ReadRegister:
			v.readRegister(t, o.Key, o.Value, o.Gone, false)
		case Scan:
			v.scan(t, o)
		}
	}
	for i := begin; i < len(v.reads); i++ {
		r := &v.reads[i]
		key := v.key(r.ver)
		r.wrote = v.ownStamp[key] == t+1 && v.readStamp[key] == t+1 && v.read[key] == r.ver
	}
}

// write notes a version, and what is known to be before it.
func (v *view) write(t int32, o *Op) {
	w := v.find(o.Key, o.Value)
	v.prev[w] = -1
	mine := v.ownStamp[o.Key] == t+1
	if mine {
		v.prev[w] = v.own[o.Key]
	}
	v.ownStamp[o.Key], v.own[o.Key] = t+1, w
	switch {
	case o.Kind == Append: // the reads tell
		if mine && v.pos[w] >= 0 && v.pos[v.prev[w]] < 0 {
			v.found(Internal, []int{int(t)}, fmt.Sprintf("%s appended %s to %s before %s, but %s read the second element without the first.",
				v.name(t), v.versionName(v.prev[w]), v.h.KeyName(o.Key), v.versionName(w), v.name(v.longest[o.Key].txn)))
		}
	case o.Knew:
		v.replaced(t, o, w)
		if mine && v.value(v.prev[w]) != o.Over {
			v.pairs = append(v.pairs, pair{v.prev[w], w})
		}
	case mine:
		v.pairs = append(v.pairs, pair{v.prev[w], w})
	case v.readStamp[o.Key] == t+1:
		v.pairs = append(v.pairs, pair{v.read[o.Key], w})
	}
}

// replaced notes what the history says that w replaced.
func (v *view) replaced(t int32, o *Op, w int32) {
	before := v.find(o.Key, o.Over)
	if before < 0 {
		v.found(Garbage, []int{int(t)}, fmt.Sprintf("%s replaced version %s of %s by %s, but no transaction wrote %s.",
			v.name(t), v.h.valueName(o.Over), v.h.KeyName(o.Key), v.h.valueName(o.Value), v.h.valueName(o.Over)))
		return
	}
	if by := v.writer(before); by >= 0 && !v.in[by] {
		v.found(G1a, []int{int(t), int(by)}, fmt.Sprintf("%s replaced version %s of %s, which %s wrote, and %[4]s aborted.",
			v.name(t), v.h.valueName(o.Over), v.h.KeyName(o.Key), v.name(by)))
		return
	}
	v.pairs = append(v.pairs, pair{before, w})
}

// saw notes that t read a version that it had not written.
func (v *view) saw(t int32, key uint32, value int64, predicate bool) {
	ver := v.find(key, value)
	if ver < 0 {
		v.found(Garbage, []int{int(t)}, fmt.Sprintf("%s read version %s of %s, which no transaction wrote.", v.name(t), v.h.valueName(value), v.h.KeyName(key)))
		return
	}
	by, middle := v.writer(ver), false
	switch {
	case by == t:
		v.found(Internal, []int{int(t)}, fmt.Sprintf("%s read version %s of %s before writing that version itself.", v.name(t), v.h.valueName(value), v.h.KeyName(key)))
		return
	case by >= 0 && !v.in[by]:
		v.found(G1a, []int{int(t), int(by)}, fmt.Sprintf("%s read version %s of %s, which %s wrote, and %[4]s aborted.",
			v.name(t), v.h.valueName(value), v.h.KeyName(key), v.name(by)))
		return
	case by >= 0 && !v.vers[ver].last:
		middle = true
		v.found(G1b, []int{int(t), int(by)}, fmt.Sprintf("%s read version %s of %s, which %s wrote and then overwrote in the same transaction.",
			v.name(t), v.h.valueName(value), v.h.KeyName(key), v.name(by)))
	}
	v.reads = append(v.reads, observation{txn: t, ver: ver, predicate: predicate, middle: middle})
	if !predicate && !middle {
		if v.itemStamp[key] == t+1 {
			v.unrepeated(t, key, v.item[key], ver)
		}
		v.itemStamp[key], v.item[key] = t+1, ver
	}
	v.readStamp[key], v.read[key] = t+1, ver
}

// unrepeated notes that t read two versions of a register, one after the other. If they
// are of two other transactions, that is an anomaly. Whichever comes first, t read it and not what came after, and
// read the other: a cycle with one anti-dependency. Where the order is known, that
// cycle is found like any other.
func (v *view) unrepeated(t int32, key uint32, a, b int32) {
	wa, wb := v.writer(a), v.writer(b)
	if v.lists[key] || wa < 0 || wb < 0 || wa == wb {
		return
	}
	l := v.lowest([]int{int(t), int(wa), int(wb)})
	for i := range v.fuzzy {
		if v.fuzzy[i].Level == l {
			v.fuzzy[i].Count++
			return
		}
	}
	v.fuzzy = append(v.fuzzy, Anomaly{
		Phenomenon: GSingle, Level: l, Count: 1, Txns: []int{int(t), int(wa), int(wb)},
		Because: []string{fmt.Sprintf("%s read version %s of %s, which %s wrote, and then version %s, which %s wrote. In either version order, it saw the later write in one read and missed it in the other.",
			v.name(t), v.versionName(a), v.h.KeyName(key), v.name(wa), v.versionName(b), v.name(wb))},
	})
}
