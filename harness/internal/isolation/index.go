package isolation

import (
	"cmp"
	"fmt"
	"slices"
)

// An index numbers the versions of a history. Those of a key have successive
// numbers, by Value; after all of them come the initial ones, by key.
type index struct {
	h     *History
	first []int32 // by key, the number of its first version; at the end, how many there are
	vers  []version
	lists []bool // by key
	loose []bool // by key: a register that somebody deletes
	scope [][]uint32
	ops   int

	scratch []uint32
}

// A version is one that some transaction wrote.
type version struct {
	value int64
	txn   int32
	op    int32
	last  bool // of the key, in its transaction
}

// newIndex numbers the versions of h, and reports what makes no sense.
func newIndex(h *History) (*index, *invalidError) {
	x := &index{h: h, first: make([]int32, len(h.Keys)+1), lists: make([]bool, len(h.Keys)), loose: make([]bool, len(h.Keys))}
	used := make([]bool, len(h.Keys))
	x.scope = make([][]uint32, len(h.Scopes))
	for k, key := range h.Keys {
		if int(key.Scope) > len(h.Scopes) {
			return nil, &invalidError{0, -1, fmt.Sprintf("key %q refers to scope %d, but the history has %d", key.Name, key.Scope, len(h.Scopes))}
		}
		if key.Scope > 0 {
			x.scope[key.Scope-1] = append(x.scope[key.Scope-1], uint32(k))
		}
	}
	for t := range h.Txns {
		tx := &h.Txns[t]
		switch {
		case tx.Level >= numLevels:
			return nil, &invalidError{t, -1, fmt.Sprintf("there is no level %d", tx.Level)}
		case int(tx.Status) >= len(statusNames):
			return nil, &invalidError{t, -1, fmt.Sprintf("there is no status %d", tx.Status)}
		case tx.Completed < tx.Invoked:
			return nil, &invalidError{t, -1, fmt.Sprintf("it completed at %d, before its invocation at %d", tx.Completed, tx.Invoked)}
		}
		x.ops += len(tx.Ops)
		for i := range tx.Ops {
			o := &tx.Ops[i]
			if wrong := x.misuse(o, used); wrong != "" {
				return nil, &invalidError{t, i, wrong}
			}
			if o.Kind.writes() {
				x.first[o.Key]++
			}
		}
	}
	return x, x.number()
}

// misuse says what is wrong with an operation by itself, or "".
func (x *index) misuse(o *Op, used []bool) string {
	h := x.h
	if o.Kind >= numKinds {
		return fmt.Sprintf("there is no kind of operation %d", o.Kind)
	}
	if o.Kind == Scan {
		if int(o.Key) >= len(h.Scopes) {
			return fmt.Sprintf("there is no scope %d: the history has %d", o.Key, len(h.Scopes))
		}
		for i := range o.Seen {
			s := &o.Seen[i]
			switch {
			case int(s.Key) >= len(h.Keys):
				return fmt.Sprintf("there is no key %d: the history has %d", s.Key, len(h.Keys))
			case h.Keys[s.Key].Scope != o.Key+1:
				return fmt.Sprintf("the scan of %s saw %s, which is not in that scope", h.Scopes[o.Key], h.KeyName(s.Key))
			case s.Value == 0:
				return fmt.Sprintf("the scan lists the initial version (0) of %s; omit keys that it did not find", h.KeyName(s.Key))
			case used[s.Key] && x.lists[s.Key]:
				return fmt.Sprintf("%s is a list and was scanned as a register", h.KeyName(s.Key))
			}
			used[s.Key] = true
		}
		return x.twice(o)
	}
	if int(o.Key) >= len(h.Keys) {
		return fmt.Sprintf("there is no key %d: the history has %d", o.Key, len(h.Keys))
	}
	list := o.Kind == Append || o.Kind == ReadList
	if used[o.Key] && x.lists[o.Key] != list {
		return fmt.Sprintf("%s is used as a list and as a register", h.KeyName(o.Key))
	}
	used[o.Key], x.lists[o.Key] = true, list
	switch {
	case list && h.Keys[o.Key].Scope > 0:
		return fmt.Sprintf("%s is a list, but a scope can contain only registers", h.KeyName(o.Key))
	case o.Kind.writes() && o.Value == 0:
		return "version 0 is the initial version and cannot be written"
	case o.Knew && o.Over == o.Value:
		return fmt.Sprintf("version %d replaces itself", o.Value)
	case o.Kind == ReadRegister && o.Gone && o.Value == 0:
		return "version 0 is the initial version and cannot be a deletion"
	}
	if o.Kind == Delete {
		x.loose[o.Key] = true
	}
	return ""
}

// twice says which key a scan saw twice, or "".
func (x *index) twice(o *Op) string {
	if len(o.Seen) < 2 {
		return ""
	}
	x.scratch = x.scratch[:0]
	for _, s := range o.Seen {
		x.scratch = append(x.scratch, s.Key)
	}
	slices.Sort(x.scratch)
	for i, k := range x.scratch[1:] {
		if k == x.scratch[i] {
			return fmt.Sprintf("the scan saw %s twice", x.h.KeyName(k))
		}
	}
	return ""
}

// number gives versions their numbers. first counts them by key when it is called.
func (x *index) number() *invalidError {
	sum := int32(0)
	for k, n := range x.first {
		x.first[k] = sum
		sum += n
	}
	x.vers = make([]version, sum)
	next := slices.Clone(x.first)
	for t := range x.h.Txns {
		ops := x.h.Txns[t].Ops
		for i := range ops {
			if o := &ops[i]; o.Kind.writes() {
				x.vers[next[o.Key]] = version{o.Value, int32(t), int32(i), false}
				next[o.Key]++
			}
		}
	}
	var dup *invalidError
	for k := range x.h.Keys {
		vs := x.of(uint32(k))
		byValue := func(a, b version) int { return cmp.Compare(a.value, b.value) }
		if !slices.IsSortedFunc(vs, byValue) {
			slices.SortStableFunc(vs, byValue)
		}
		for i := 1; i < len(vs); i++ {
			if a, b := &vs[i-1], &vs[i]; a.value == b.value && (dup == nil || int(b.txn) < dup.txn) {
				dup = &invalidError{int(b.txn), int(b.op), fmt.Sprintf("version %s of %s is also written by %s; each write of a key needs a unique value",
					x.h.valueName(b.value), x.h.KeyName(uint32(k)), x.h.TxnName(int(a.txn)))}
			}
		}
	}
	if dup != nil {
		return dup
	}
	x.markLast()
	return nil
}

// markLast marks the versions that their transactions did not replace themselves.
func (x *index) markLast() {
	latest := make([]int32, len(x.h.Keys)) // by key, the transaction plus one
	for t := range x.h.Txns {
		ops := x.h.Txns[t].Ops
		for i := len(ops) - 1; i >= 0; i-- {
			if o := &ops[i]; o.Kind.writes() && latest[o.Key] != int32(t)+1 {
				latest[o.Key] = int32(t) + 1
				x.vers[x.find(o.Key, o.Value)].last = true
			}
		}
	}
}

// of returns the versions of a key.
func (x *index) of(key uint32) []version { return x.vers[x.first[key]:x.first[key+1]] }

// initial returns the number of the version of key before the first.
func (x *index) initial(key uint32) int32 { return int32(len(x.vers)) + int32(key) }

// find returns the number of a version, or -1 if nobody wrote it.
func (x *index) find(key uint32, value int64) int32 {
	if value == 0 {
		return x.initial(key)
	}
	lo, hi := x.first[key], x.first[key+1]
	if lo == hi {
		return -1
	}
	// Values often count.
	if d := value - x.vers[lo].value; d >= 0 && d < int64(hi-lo) && x.vers[lo+int32(d)].value == value {
		return lo + int32(d)
	}
	i, ok := slices.BinarySearchFunc(x.vers[lo:hi], value, func(v version, value int64) int { return cmp.Compare(v.value, value) })
	if !ok {
		return -1
	}
	return lo + int32(i)
}

// writer returns who wrote a version, or -1 for an initial one.
func (x *index) writer(v int32) int32 {
	if int(v) >= len(x.vers) {
		return -1
	}
	return x.vers[v].txn
}

// key returns the key of a version.
func (x *index) key(v int32) uint32 {
	if int(v) >= len(x.vers) {
		return uint32(v) - uint32(len(x.vers))
	}
	tx := &x.h.Txns[x.vers[v].txn]
	return tx.Ops[x.vers[v].op].Key
}

// versionName returns a version as the history's file wrote it.
func (x *index) versionName(v int32) string { return x.h.valueName(x.value(v)) }

// value returns the number that the history gives a version.
func (x *index) value(v int32) int64 {
	if int(v) >= len(x.vers) {
		return 0
	}
	return x.vers[v].value
}
