package isolation

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// This file classifies the cycles of small histories by walking all of them, over
// edges that it finds pair by pair.

// A plainEdge is a dependency between two transactions.
type plainEdge struct {
	to   int
	kind EdgeKind
	key  uint32
}

// plainGraph returns the dependencies of a drawn history, by transaction.
func plainGraph(h *History) [][]plainEdge {
	author := func(key uint32, value int64) int {
		for t := range h.Txns {
			for _, o := range h.Txns[t].Ops {
				if o.Kind.writes() && o.Key == key && o.Value == value {
					return t
				}
			}
		}
		return -1
	}
	in := make([]bool, len(h.Txns))
	for t := range in {
		in[t] = h.Txns[t].Status == Committed
	}
	for range h.Txns { // those of unknown outcome that were seen
		for t := range in {
			if !in[t] {
				continue
			}
			for _, o := range h.Txns[t].Ops {
				seen := o.Seen
				for _, e := range o.List {
					seen = append(seen, Seen{Key: o.Key, Value: e})
				}
				switch {
				case o.Kind == ReadRegister:
					seen = append(seen, Seen{Key: o.Key, Value: o.Value})
				case o.Knew && o.Kind != Scan:
					seen = append(seen, Seen{Key: o.Key, Value: o.Over})
				}
				for _, s := range seen {
					if w := author(s.Key, s.Value); w >= 0 && h.Txns[w].Status == Unknown {
						in[w] = true
					}
				}
			}
		}
	}
	// The versions of each key in order.
	chain := make([][]int64, len(h.Keys))
	for k := range h.Keys {
		chain[k] = []int64{0}
		if h.Txns[len(h.Txns)-1].Ops != nil && k < len(h.Txns[len(h.Txns)-1].Ops) {
			for _, e := range h.Txns[len(h.Txns)-1].Ops[k].List {
				if in[author(uint32(k), e)] {
					chain[k] = append(chain[k], e)
				}
			}
			continue
		}
		for again := true; again; {
			again = false
			for t := range h.Txns {
				for _, o := range h.Txns[t].Ops {
					if in[t] && o.Kind.writes() && o.Key == uint32(k) && o.Over == chain[k][len(chain[k])-1] {
						chain[k] = append(chain[k], o.Value)
						again = true
					}
				}
			}
		}
	}
	next := func(key uint32, value int64) (int64, bool) {
		i := slices.Index(chain[key], value)
		if i < 0 || i+1 == len(chain[key]) {
			return 0, false
		}
		return chain[key][i+1], true
	}
	g := make([][]plainEdge, len(h.Txns))
	add := func(from, to int, kind EdgeKind, key uint32) {
		if from >= 0 && from != to && in[from] && in[to] && !slices.Contains(g[from], plainEdge{to, kind, key}) {
			g[from] = append(g[from], plainEdge{to, kind, key})
		}
	}
	for k := range h.Keys {
		for _, v := range chain[k][1:] {
			if n, ok := next(uint32(k), v); ok {
				add(author(uint32(k), v), author(uint32(k), n), WriteWrite, uint32(k))
			}
		}
	}
	for t := range h.Txns {
		for i, o := range h.Txns[t].Ops {
			own := func(key uint32) bool {
				return slices.ContainsFunc(h.Txns[t].Ops[:i], func(p Op) bool { return p.Kind.writes() && p.Key == key })
			}
			reads := func(key uint32, value int64, kind EdgeKind) {
				w := author(key, value)
				if w >= 0 && !in[w] || w == t {
					return
				}
				add(w, t, WriteRead, key)
				last := true
				if w >= 0 {
					for _, p := range h.Txns[w].Ops {
						if p.Kind.writes() && p.Key == key {
							last = p.Value == value
						}
					}
				}
				if n, ok := next(key, value); ok && last {
					add(t, author(key, n), kind, key)
				}
			}
			switch o.Kind {
			case ReadRegister:
				if !own(o.Key) {
					reads(o.Key, o.Value, ReadWrite)
				}
			case ReadList:
				value := int64(0)
				for _, e := range o.List {
					if w := author(o.Key, e); in[w] && w != t {
						value = e
					}
				}
				reads(o.Key, value, ReadWrite)
			case Scan:
				for k, key := range h.Keys {
					if key.Scope == 0 || own(uint32(k)) {
						continue
					}
					if j := slices.IndexFunc(o.Seen, func(s Seen) bool { return s.Key == uint32(k) }); j < 0 {
						reads(uint32(k), 0, PredicateRead)
					} else if o.Seen[j].Gone {
						reads(uint32(k), o.Seen[j].Value, PredicateRead)
					} else {
						reads(uint32(k), o.Seen[j].Value, ReadWrite)
					}
				}
			}
		}
	}
	for a := range h.Txns {
		for b := range h.Txns {
			if before(&h.Txns[a], &h.Txns[b]) {
				add(a, b, RealTime, 0)
			}
		}
	}
	return g
}

// plainCycles returns the length of the shortest cycle of each name; lost tells
// updates of one key from other cycles.
func plainCycles(g [][]plainEdge, lost bool) map[string]int {
	out := map[string]int{}
	var path []plainEdge
	var walk func(root, at int)
	on := make([]bool, len(g))
	walk = func(root, at int) {
		for _, e := range g[at] {
			if e.to < root || on[e.to] && e.to != root {
				continue
			}
			path = append(path, e)
			if e.to == root {
				if name := plainName(path, lost); out[name] == 0 || len(path) < out[name] {
					out[name] = len(path)
				}
			} else {
				on[e.to] = true
				walk(root, e.to)
				on[e.to] = false
			}
			path = path[:len(path)-1]
		}
	}
	for root := range g {
		on[root] = true
		walk(root, root)
		on[root] = false
	}
	return out
}

func plainName(cycle []plainEdge, lost bool) string {
	count, adjacent, keys := map[EdgeKind]int{}, false, map[uint32]bool{}
	for i, e := range cycle {
		count[e.kind]++
		adjacent = adjacent || e.kind.anti() && cycle[(i+1)%len(cycle)].kind.anti()
		keys[e.key] = true
	}
	a := Anomaly{Phenomenon: G0, Predicate: count[PredicateRead] > 0, RealTime: count[RealTime] > 0}
	switch anti := count[ReadWrite] + count[PredicateRead]; {
	case anti >= 1 && lost && len(keys) == 1 && count[ReadWrite]+count[WriteWrite] == len(cycle):
		a.Phenomenon = LostUpdate
	case anti > 1 && adjacent:
		a.Phenomenon = G2
	case anti > 1:
		a.Phenomenon = LongFork
	case anti == 1:
		a.Phenomenon = GSingle
	case count[WriteRead] > 0:
		a.Phenomenon = G1c
	}
	return a.Name()
}

// TestAgainstAllCycles: on small random histories the checker finds the shortest cycle
// of each kind, unless it has found one with less edges.
func TestAgainstAllCycles(t *testing.T) {
	found := map[string]int{}
	for seed := range uint64(*orders) {
		h := drawn(rand.New(rand.NewPCG(seed, 3)))
		v := check(t, h)
		if slices.ContainsFunc(v.Anomalies, func(a Anomaly) bool { return a.Phenomenon == IncompatibleOrder }) {
			continue // an order is made up
		}
		lost := strings.Contains(names(v.Anomalies), "lost update")
		want := plainCycles(plainGraph(h), lost)
		all := maps.Clone(want)
		delete(want, "lost update") // as far as it is a cycle at all
		for name := range maps.Clone(want) {
			base, _, _ := strings.Cut(strings.TrimSuffix(name, "-item"), ",")
			for _, less := range lesser(name) {
				if want[less] != 0 && strings.HasPrefix(less, base) {
					delete(want, name)
				}
			}
		}
		got := map[string]int{}
		for _, a := range v.Anomalies {
			if a.Cycle != nil && a.Phenomenon != LostUpdate {
				got[a.Name()] = len(a.Cycle)
				found[a.Name()]++
			}
		}
		for _, name := range []string{"long fork", "long fork, predicate", "long fork, real time", "long fork, predicate, real time"} {
			// Which closed walks are long forks that pass nothing twice is not
			// searched for to the end, where some contain a worse cycle.
			if want[name] < got[name] && want[name] > 0 || want[name] > 0 && got[name] == 0 && v.worse(name) {
				delete(got, name)
				delete(want, name)
			}
		}
		if lost {
			// The same, of other cycles through those who lost it.
			for _, name := range []string{
				"G-single", "G-single, predicate", "G-single, real time", "G-single, predicate, real time",
				"G2-item", "G2", "G2-item, real time", "G2, real time",
			} {
				if got[name] == 0 || all[name] > 0 && got[name] >= all[name] {
					delete(got, name)
					delete(want, name)
				}
			}
		}
		if !maps.Equal(got, want) {
			t.Fatalf("seed %d: found %v, by all cycles %v\n%s", seed, got, want, text(h))
		}
	}
	t.Log(found)
	if *orders >= 2000 && len(found) < 12 {
		t.Errorf("only %d kinds of cycles: %v", len(found), found)
	}
}

// worse reports whether a cycle with one anti-dependency at most was found, through
// no more kinds of edges than the long fork of the given name has.
func (v *Verdict) worse(name string) bool {
	return slices.ContainsFunc(v.Anomalies, func(a Anomaly) bool {
		a.Phenomenon = max(a.Phenomenon, LongFork)
		return a.Phenomenon == LongFork && a.Cycle != nil && (a.Name() == name || slices.Contains(lesser(name), a.Name()))
	})
}

// lesser returns the names of cycles with less kinds of edges.
func lesser(name string) (out []string) {
	for _, p := range []Phenomenon{G0, G1c, GSingle, LongFork, G2} {
		for q := range 4 {
			a := Anomaly{Phenomenon: p, Predicate: q&1 != 0, RealTime: q&2 != 0}
			if a.Name() != name {
				continue
			}
			for r := range q {
				if r&^q == 0 {
					b := Anomaly{Phenomenon: p, Predicate: r&1 != 0, RealTime: r&2 != 0}
					out = append(out, b.Name())
				}
			}
		}
	}
	return out
}
