package isolation

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

var orders = flag.Int("orders", 2000, "how many histories to compare with all orders")

// This file judges small histories in another way: by trying all orders. It knows
// nothing of versions, edges and cycles.

// A drawn history is one of which the order of all versions is known.
func drawn(rng *rand.Rand) *History {
	h := &History{}
	lists := rng.IntN(3)
	for i := range lists {
		h.Keys = append(h.Keys, Key{Name: fmt.Sprint("l", i)})
	}
	for i := range rng.IntN(3) {
		h.Keys = append(h.Keys, Key{Name: fmt.Sprint("x", i)})
	}
	if n := rng.IntN(3); n > 0 || len(h.Keys) == 0 {
		h.Scopes = []string{"s"}
		for i := range n + 1 {
			h.Keys = append(h.Keys, Key{Name: fmt.Sprint("p", i), Scope: 1})
		}
	}
	n := 2 + rng.IntN(3)
	timed := rng.IntN(2) == 0
	type write struct{ txn, op int }
	writes := make([][]write, len(h.Keys))
	unknown := rng.IntN(4) == 0
	for t := range n {
		tx := Txn{}
		switch {
		case rng.IntN(12) == 0:
			tx.Status = Aborted
		case unknown && rng.IntN(3) == 0:
			tx.Status = Unknown
		}
		if timed {
			tx.Invoked = int64(1 + rng.IntN(20))
			tx.Completed = tx.Invoked + int64(rng.IntN(12))
		}
		for range 1 + rng.IntN(3) {
			k := uint32(rng.IntN(len(h.Keys)))
			o := Op{Key: k}
			switch {
			case h.Keys[k].Scope > 0 && rng.IntN(3) == 0:
				o.Kind, o.Key, o.Knew = Scan, 0, true
			case rng.IntN(2) == 0:
				o.Kind = ReadRegister
				if int(k) < lists {
					o.Kind = ReadList
				}
			default:
				o.Kind = Write
				if int(k) < lists {
					o.Kind = Append
				} else if rng.IntN(4) == 0 {
					o.Kind = Delete
				}
				o.Value = int64(len(writes[k]) + 1)
				writes[k] = append(writes[k], write{t, len(tx.Ops)})
			}
			tx.Ops = append(tx.Ops, o)
		}
		h.Txns = append(h.Txns, tx)
	}
	at := func(w write) *Op { return &h.Txns[w.txn].Ops[w.op] }
	// Versions in an order, mostly that of transactions without anything between.
	order := make([][]write, len(h.Keys))
	for k := range writes {
		order[k] = slices.Clone(writes[k])
		place := rng.Perm(n)
		if rng.IntN(6) == 0 {
			rng.Shuffle(len(order[k]), func(i, j int) { order[k][i], order[k][j] = order[k][j], order[k][i] })
		} else {
			slices.SortStableFunc(order[k], func(a, b write) int { return place[a.txn] - place[b.txn] })
		}
		over := int64(0)
		for _, w := range order[k] {
			o := at(w)
			if h.Txns[w.txn].Status == Aborted {
				continue
			}
			if o.Kind != Append {
				o.Knew, o.Over = true, over
			}
			over = o.Value
		}
	}
	list := func(k uint32, n int) (out []int64) {
		for _, w := range order[k][:n] {
			if h.Txns[w.txn].Status != Aborted || rng.IntN(8) == 0 {
				out = append(out, at(w).Value)
			}
		}
		return out
	}
	for t := range h.Txns {
		own := map[uint32]int64{}
		for i := range h.Txns[t].Ops {
			o := &h.Txns[t].Ops[i]
			pick := func(k uint32) (value int64, gone bool) {
				if v, ok := own[k]; ok && rng.IntN(10) > 0 {
					value = v
				} else if n := len(writes[k]); n > 0 {
					if value = int64(rng.IntN(n + 1)); value > 0 && h.Txns[writes[k][value-1].txn].Status == Aborted && rng.IntN(4) > 0 {
						value = 0
					}
				}
				return value, value > 0 && at(writes[k][value-1]).Kind == Delete
			}
			switch o.Kind {
			case ReadRegister:
				o.Value, o.Gone = pick(o.Key)
			case ReadList:
				n := rng.IntN(len(order[o.Key]) + 1)
				if last, ok := own[o.Key]; ok && rng.IntN(10) > 0 {
					n = slices.IndexFunc(order[o.Key], func(w write) bool { return at(w).Value == last }) + 1
				}
				o.List = list(o.Key, n)
			case Scan:
				for k := range h.Keys {
					if h.Keys[k].Scope > 0 {
						if value, gone := pick(uint32(k)); value > 0 {
							o.Seen = append(o.Seen, Seen{Key: uint32(k), Gone: gone, Value: value})
						}
					}
				}
			default:
				own[o.Key] = o.Value
			}
		}
	}
	last := Txn{Name: "last"} // sees all lists, so that their order is known
	for k := range lists {
		all := list(uint32(k), len(order[k]))
		all = slices.DeleteFunc(all, func(e int64) bool { return h.Txns[writes[k][e-1].txn].Status == Aborted })
		last.Ops = append(last.Ops, Op{Kind: ReadList, Key: uint32(k), List: all})
	}
	h.Txns = append(h.Txns, last)
	return h
}

// A world is what a store holds when transactions run one after the other.
type world struct {
	h    *History
	list [8][]int64
	reg  [8]int64
}

// run applies a transaction, and reports whether it saw what it did, but for, if not
// phantoms, the keys that scans did not see.
func (w *world) run(t int, phantoms bool) bool {
	for i := range w.h.Txns[t].Ops {
		o := &w.h.Txns[t].Ops[i]
		switch o.Kind {
		case Append:
			l := w.list[o.Key]
			w.list[o.Key] = append(l[:len(l):len(l)], o.Value)
		case ReadList:
			if !slices.Equal(w.list[o.Key], o.List) {
				return false
			}
		case Write, Delete:
			if w.reg[o.Key] != o.Over {
				return false
			}
			w.reg[o.Key] = o.Value
		case ReadRegister:
			if w.reg[o.Key] != o.Value {
				return false
			}
		case Scan:
			if !w.scanned(t, i, o, phantoms) {
				return false
			}
		}
	}
	return true
}

func (w *world) scanned(t, at int, o *Op, phantoms bool) bool {
	for k, key := range w.h.Keys {
		if key.Scope == 0 {
			continue
		}
		var saw Seen
		if i := slices.IndexFunc(o.Seen, func(s Seen) bool { return s.Key == uint32(k) }); i >= 0 {
			saw = o.Seen[i]
		}
		if saw.Value == w.reg[k] {
			continue
		}
		if phantoms || saw.Value != 0 && !saw.Gone {
			return false
		}
		// Without phantoms it may be a later version. It must have been this
		// one before, and no own one.
		if slices.ContainsFunc(w.h.Txns[t].Ops[:at], func(p Op) bool { return p.Kind.writes() && p.Key == uint32(k) }) {
			return false
		}
		if saw.Value != 0 && !w.past(uint32(k), saw.Value) {
			return false
		}
	}
	return true
}

// past reports whether a version of a register is there, or was between two
// transactions before.
func (w *world) past(key uint32, value int64) bool {
	for v, by := w.reg[key], -1; v != 0; {
		t, i := w.author(key, v)
		if v == value {
			return t != by
		}
		by, v = t, w.h.Txns[t].Ops[i].Over
	}
	return false
}

// author returns who wrote a version.
func (w *world) author(key uint32, value int64) (txn, op int) {
	for t := range w.h.Txns {
		for i := range w.h.Txns[t].Ops {
			if o := &w.h.Txns[t].Ops[i]; o.Kind.writes() && o.Key == key && o.Value == value {
				return t, i
			}
		}
	}
	panic("nobody wrote it")
}

func before(a, b *Txn) bool {
	return a.Status == Committed && (a.Invoked != 0 || a.Completed != 0) && (b.Invoked != 0 || b.Completed != 0) && a.Completed < b.Invoked
}

// early reports whether something that completed before t is not done yet.
func early(h *History, t int, done []bool) bool {
	for b := range h.Txns {
		if !done[b] && before(&h.Txns[b], &h.Txns[t]) {
			return true
		}
	}
	return false
}

// allDone reports whether every committed transaction is done.
func allDone(h *History, done []bool) bool {
	for t := range h.Txns {
		if !done[t] && h.Txns[t].Status == Committed {
			return false
		}
	}
	return true
}

// serial reports whether an order of some transactions explains what they saw, among
// them all that committed.
func serial(h *History, strict, phantoms bool) bool {
	done := make([]bool, len(h.Txns))
	var try func(w world) bool
	try = func(w world) bool {
		if allDone(h, done) {
			return true
		}
		for t := range h.Txns {
			if done[t] || h.Txns[t].Status == Aborted {
				continue
			}
			if strict && early(h, t, done) {
				continue
			}
			next := w
			if !next.run(t, phantoms) {
				continue
			}
			done[t] = true
			if try(next) {
				done[t] = false
				return true
			}
			done[t] = false
		}
		return false
	}
	return try(world{h: h})
}

// snapshot reports whether an order of begins and commits explains what transactions
// saw, each reading what had committed at its begin, and committing only if what
// it wrote had not changed since.
func snapshot(h *History, strict bool) bool {
	begun, done := make([]bool, len(h.Txns)), make([]bool, len(h.Txns))
	at, after := make([]world, len(h.Txns)), make([]world, len(h.Txns)) // by transaction, at its begin, and with its writes
	var try func(w world) bool
	try = func(w world) bool {
		if allDone(h, done) {
			return true
		}
		for t := range h.Txns {
			if done[t] || h.Txns[t].Status == Aborted {
				continue
			}
			if !begun[t] {
				next := w
				if strict && early(h, t, done) || !next.run(t, true) {
					continue
				}
				begun[t], at[t], after[t] = true, w, next
				ok := try(w)
				if begun[t] = false; ok {
					return true
				}
				continue
			}
			next, ok := w.install(&at[t], &after[t])
			if !ok {
				continue
			}
			done[t] = true
			ok = try(next)
			if done[t] = false; ok {
				return true
			}
		}
		return false
	}
	return try(world{h: h})
}

// install commits the writes that lead from a snapshot to after, if nobody else has
// changed what they change.
func (w world) install(snap, after *world) (world, bool) {
	for k := range w.reg {
		if snap.reg[k] != after.reg[k] {
			if w.reg[k] != snap.reg[k] {
				return w, false
			}
			w.reg[k] = after.reg[k]
		}
		if len(snap.list[k]) != len(after.list[k]) {
			if len(w.list[k]) != len(snap.list[k]) {
				return w, false
			}
			w.list[k] = after.list[k]
		}
	}
	return w, true
}

// TestAgainstAllOrders: on small random histories the checker says that levels hold
// exactly where an order of the transactions explains what they saw.
func TestAgainstAllOrders(t *testing.T) {
	n := *orders
	holds := map[string]int{}
	for seed := range uint64(n) {
		h := drawn(rand.New(rand.NewPCG(seed, 1)))
		v, err := Check(h)
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, text(h))
		}
		for _, c := range []struct {
			level  Level
			strict bool
			want   bool
		}{
			{Serializable, false, serial(h, false, true)},
			{Serializable, true, serial(h, true, true)},
			{RepeatableRead, false, serial(h, false, false)},
			{RepeatableRead, true, serial(h, true, false)},
			{SnapshotIsolation, false, snapshot(h, false)},
			{SnapshotIsolation, true, snapshot(h, true)},
		} {
			if got := v.holds(c.level, c.strict); got != c.want {
				t.Fatalf("seed %d: %v (strict %v): holds %v, by all orders %v\n%s\n%s", seed, c.level, c.strict, got, c.want, text(h), names(v.Anomalies))
			}
			if c.want {
				holds[fmt.Sprint(c.level, c.strict)]++
			}
		}
	}
	t.Log(n, holds)
	for _, l := range []Level{Serializable, RepeatableRead, SnapshotIsolation} {
		for _, strict := range []bool{false, true} {
			if got := holds[fmt.Sprint(l, strict)]; got < n/50 || got > n*9/10 {
				t.Errorf("%v, strict %v holds in %d of %d histories: these prove little", l, strict, got, n)
			}
		}
	}
}

func text(h *History) string {
	var b strings.Builder
	h.WriteText(&b)
	return b.String()
}

// TestUnknownOrder: where the order of versions is not known, nothing is said that the
// order, once known, refutes; and much of it is inferred.
func TestUnknownOrder(t *testing.T) {
	said, missed := 0, 0
	for seed := range uint64(*orders) {
		h := drawn(rand.New(rand.NewPCG(seed, 5)))
		known := check(t, h)
		for t := range h.Txns {
			for i := range h.Txns[t].Ops {
				if o := &h.Txns[t].Ops[i]; o.Kind.writes() {
					o.Knew, o.Over = false, 0
				} else if o.Kind == Scan {
					o.Knew = false
					o.Seen = slices.DeleteFunc(o.Seen, func(s Seen) bool { return s.Gone })
				}
			}
		}
		h.Txns = h.Txns[:len(h.Txns)-1] // who read all lists
		v := check(t, h)
		for _, l := range Levels {
			for _, strict := range []bool{false, true} {
				switch was, is := known.holds(l, strict), v.holds(l, strict); {
				case was && !is:
					t.Fatalf("seed %d: %v, strict %v, does not hold: %s; with the order known it does\n%s", seed, l, strict, names(v.Anomalies), text(h))
				case !was && is:
					missed++
				case !was:
					said++
				}
			}
		}
	}
	t.Log(said, missed)
	if said < missed {
		t.Errorf("%d violations of levels are found, %d are not", said, missed)
	}
}
