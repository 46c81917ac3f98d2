package isolation

import (
	"fmt"
	"slices"
)

// A replay decides a model by trying every execution of a store. It shares no code with the
// checker and has no graph: a transaction begins, runs on a snapshot and commits.
type replay struct {
	h      *History
	m      Model
	states [][][]*Op // by key and commit, the writes so far; the first is empty
	began  [][]int   // by transaction and key, the state at its begin; nil before
	done   []bool
	failed map[string]bool
}

func replays(h *History, m Model) bool {
	r := &replay{h: h, m: m, began: make([][]int, len(h.Txns)), done: make([]bool, len(h.Txns)), failed: map[string]bool{}}
	for range h.Keys {
		r.states = append(r.states, [][]*Op{nil})
	}
	return r.search()
}

func (r *replay) search() bool {
	if allDone(r.h, r.done) {
		return true
	}
	id := r.id()
	if r.failed[id] {
		return false
	}
	for t, tx := range r.h.Txns {
		switch {
		case r.done[t] || tx.Status == Aborted:
		case r.began[t] != nil:
			if r.commit(t) {
				return true
			}
		case !r.waits(t) && r.runs(t):
			for _, states := range r.states {
				r.began[t] = append(r.began[t], len(states))
			}
			if r.m.Level == SnapshotIsolation && r.search() || r.m.Level != SnapshotIsolation && r.commit(t) {
				return true
			}
			r.began[t] = nil
		}
	}
	r.failed[id] = true
	return false
}

// id identifies the state of the search.
func (r *replay) id() string {
	var b []byte
	for t, began := range r.began {
		switch {
		case r.done[t]:
			b = append(b, 'd')
		case began == nil:
			b = append(b, 'w')
		case r.conflicts(t):
			b = append(b, 'c')
		default:
			b = append(b, 'r')
		}
	}
	for _, states := range r.states {
		for _, o := range states[len(states)-1] {
			b = fmt.Append(b, o.Value, ",")
		}
		b = append(b, ';')
	}
	return string(b)
}

// waits reports whether the model orders a transaction that has not committed before t.
func (r *replay) waits(t int) bool {
	b := &r.h.Txns[t]
	for u := range r.h.Txns {
		a := &r.h.Txns[u]
		first := before(a, b) || a.Status == Committed && a.Sequence < b.Sequence
		if !r.done[u] && first && (r.m.Order == RealTimeOrder || r.m.Order == SessionOrder && a.Process == b.Process) {
			return true
		}
	}
	return false
}

// conflicts reports whether another transaction has written one of t's keys since it began.
func (r *replay) conflicts(t int) bool {
	return slices.ContainsFunc(r.h.Txns[t].Ops, func(o Op) bool { return o.Kind.writes() && r.began[t][o.Key] != len(r.states[o.Key]) })
}

func (r *replay) commit(t int) bool {
	if r.conflicts(t) {
		return false
	}
	old := slices.Clone(r.states)
	for k := range r.states {
		if writes, own := r.after(uint32(k), r.h.Txns[t].Ops); own {
			r.states[k] = append(slices.Clip(r.states[k]), writes)
		}
	}
	r.done[t] = true
	ok := r.search()
	r.states, r.done[t] = old, false
	return ok
}

// after returns the committed writes of a key, followed by those among ops.
func (r *replay) after(key uint32, ops []Op) (writes []*Op, own bool) {
	writes = slices.Clip(r.states[key][len(r.states[key])-1])
	for i := range ops {
		if o := &ops[i]; o.Kind.writes() && o.Key == key {
			writes, own = append(writes, o), true
		}
	}
	return writes, own
}

// runs reports whether the transaction can do what it did if it begins now.
func (r *replay) runs(t int) bool {
	ops := r.h.Txns[t].Ops
	for i, o := range ops {
		// sees tries the latest state of a key, and older ones if the read may be stale.
		sees := func(key uint32, stale bool, matches func(writes []*Op, last Op) bool) bool {
			latest, own := r.after(key, ops[:i])
			states := [][]*Op{latest}
			if stale && !own {
				states = r.states[key]
			}
			return slices.ContainsFunc(states, func(writes []*Op) bool {
				if len(writes) == 0 {
					return matches(nil, Op{})
				}
				return matches(writes, *writes[len(writes)-1])
			})
		}
		ok, stale := true, r.m.Level == ReadCommitted
		switch o.Kind {
		case Write, Delete:
			ok = !o.Knew || sees(o.Key, false, func(_ []*Op, last Op) bool { return last.Value == o.Over })
		case ReadRegister:
			ok = sees(o.Key, stale, func(_ []*Op, last Op) bool { return last.Value == o.Value })
		case ReadList:
			ok = sees(o.Key, stale, func(writes []*Op, _ Op) bool {
				return slices.EqualFunc(writes, o.List, func(w *Op, e int64) bool { return w.Value == e })
			})
		case Scan:
			for k, key := range r.h.Keys {
				var saw Seen
				if j := slices.IndexFunc(o.Seen, func(s Seen) bool { return s.Key == uint32(k) }); j >= 0 {
					saw = o.Seen[j]
				}
				phantom := r.m.Level == RepeatableRead && (saw.Value == 0 || saw.Gone)
				ok = ok && (key.Scope == 0 || sees(uint32(k), stale || phantom, func(_ []*Op, last Op) bool {
					return last.Value == saw.Value || saw.Value == 0 && !o.Knew && last.Kind == Delete
				}))
			}
		}
		if !ok {
			return false
		}
	}
	return true
}
