package isolation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A simulation is a store in memory whose transactions overlap, and the history of
// it.
type simulation struct {
	rng    *rand.Rand
	h      *History
	level  Level
	lists  int // keys that are lists; the others are registers, the last of them in a scope
	clock  int64
	values []simKey
	next   []int64 // versions, by key
}

// A simKey is what is committed of a key.
type simKey struct {
	list    []int64
	version int64
	gone    bool
	changed int64 // when
}

// A simTxn is one that is open.
type simTxn struct {
	snap   []simKey // nil: it reads what is committed
	own    map[uint32]simKey
	began  int64
	record Txn
	left   int
}

// simulate runs n transactions, up to workers at once. Serializable ones run one at a
// time, but for their invocations and completions.
func simulate(seed uint64, level Level, n, workers, keys int) *History {
	s := &simulation{rng: rand.New(rand.NewPCG(seed, 2)), level: level, h: &History{Scopes: []string{"scope"}}, lists: keys / 3}
	for k := range keys {
		key := Key{Name: fmt.Sprint("k", k)}
		if k >= keys-min(keys/3, 8) {
			key.Scope = 1
		}
		s.h.Keys = append(s.h.Keys, key)
	}
	s.values, s.next = make([]simKey, keys), make([]int64, keys)
	open := make([]*simTxn, workers)
	for done := 0; done < n; {
		i := s.rng.IntN(workers)
		switch t := open[i]; {
		case t == nil:
			open[i] = s.begin(int32(i))
		case t.left > 0 && level == Serializable:
			for ; t.left > 0; t.left-- {
				s.step(t)
			}
			s.commit(t)
			t.left = -1
		case t.left > 0:
			s.step(t)
			t.left--
		default:
			if t.left == 0 {
				s.commit(t)
			}
			s.clock++
			t.record.Completed = s.clock
			s.h.Txns = append(s.h.Txns, t.record)
			open[i] = nil
			done++
		}
	}
	for _, t := range open {
		if t != nil && t.left < 0 { // committed, and its client has not heard of it
			t.record.Status, t.record.Completed = Unknown, Never
			s.h.Txns = append(s.h.Txns, t.record)
		}
	}
	return s.h
}

func (s *simulation) begin(process int32) *simTxn {
	s.clock++
	t := &simTxn{own: map[uint32]simKey{}, began: s.clock, left: 1 + s.rng.IntN(4)}
	t.record = Txn{Process: process, Level: s.level, Invoked: s.clock}
	if s.level == SnapshotIsolation {
		t.snap = slices.Clone(s.values)
	}
	return t
}

func (s *simulation) get(t *simTxn, k uint32) simKey {
	if v, ok := t.own[k]; ok {
		return v
	}
	if t.snap != nil {
		return t.snap[k]
	}
	return s.values[k]
}

func (s *simulation) step(t *simTxn) {
	k := uint32(s.rng.IntN(len(s.values)))
	v := s.get(t, k)
	list := int(k) < s.lists
	o := Op{Key: k}
	switch write := s.rng.IntN(2) == 0; {
	case write && list:
		s.next[k]++
		o.Kind, o.Value = Append, s.next[k]
		v.list = append(v.list[:len(v.list):len(v.list)], o.Value)
		if len(v.list) > 64 { // long lists cost the reader, not the checker
			o.Kind = ReadList
			o.Value, v.list = 0, v.list[:len(v.list)-1]
			o.List = v.list
			break
		}
		t.own[k] = v
	case list:
		o.Kind, o.List = ReadList, v.list
	case write:
		s.next[k]++
		o.Kind, o.Value, o.Knew, o.Over = Write, s.next[k], true, v.version
		if v.gone = s.rng.IntN(4) == 0; v.gone {
			o.Kind = Delete
		}
		v.version = o.Value
		t.own[k] = v
	case s.h.Keys[k].Scope > 0 && s.rng.IntN(2) == 0:
		o.Kind, o.Key, o.Knew = Scan, 0, true
		for k := range s.h.Keys {
			if s.h.Keys[k].Scope > 0 {
				if v := s.get(t, uint32(k)); v.version != 0 {
					o.Seen = append(o.Seen, Seen{uint32(k), v.gone, v.version})
				}
			}
		}
	default:
		o.Kind, o.Value, o.Gone = ReadRegister, v.version, v.gone
	}
	t.record.Ops = append(t.record.Ops, o)
}

func (s *simulation) commit(t *simTxn) {
	s.clock++
	for k := range t.own {
		if t.snap != nil && s.values[k].changed > t.began {
			t.record.Status = Aborted
			return
		}
	}
	for k, v := range t.own {
		v.changed = s.clock
		s.values[k] = v
	}
}

// TestLarge: large histories of a store that is right show what their level allows.
func TestLarge(t *testing.T) {
	for _, c := range []struct {
		level Level
		keys  int
		shows string
	}{
		{Serializable, 30, ""}, {Serializable, 3000, ""}, {SnapshotIsolation, 30, "G2-item"}, {SnapshotIsolation, 300, "G2-item"},
	} {
		v := check(t, simulate(1, c.level, 20000, 8, c.keys))
		if got := names(v.Anomalies); got != c.shows || v.Partial || v.Forbidden(true) != nil {
			t.Errorf("%v of %d keys: %q, want %q (partial: %v)", c.level, c.keys, got, c.shows, v.Partial)
		}
		if v.Committed < 10000 || v.Dependencies < v.Committed {
			t.Errorf("%v of %d keys: %d transactions, %d dependencies: too little", c.level, c.keys, v.Committed, v.Dependencies)
		}
	}
}

// planted are transactions that show an anomaly when they are put anywhere into a
// history: N is a number of their own.
var planted = map[string]string{
	"garbage read":        "T1: read aN 7",
	"duplicate elements":  "T1: append aN 1\nT2: list aN [1 1]",
	"incompatible order":  "T1: append aN 1\nT2: append aN 2\nT3: list aN [1]\nT4: list aN [2]",
	"internal":            "T1: write aN 1, read aN initial",
	"G1a":                 "T1 aborted: write aN 1\nT2: read aN 1",
	"G1b":                 "T1: write aN 1, write aN 2\nT2: read aN 1",
	"G0":                  "T1: write aN 1 over initial, write bN 2 over 1\nT2: write aN 2 over 1, write bN 1 over initial",
	"G1c":                 "T1: write aN 1, read bN 1\nT2: write bN 1, read aN 1",
	"lost update":         "T1: read aN initial, write aN 1\nT2: read aN initial, write aN 2",
	"G-single":            "T1: write aN 1, write bN 1\nT2: read aN 1, read bN initial",
	"long fork":           "T1: write aN 1\nT2: write bN 1\nT3: read aN 1, read bN initial\nT4: read aN initial, read bN 1",
	"G2-item":             "T1: read aN initial, write bN 1\nT2: read bN initial, write aN 1",
	"G2":                  "T1: scan sN {}, write sN/a 1\nT2: scan sN {}, write sN/b 1",
	"G1c, real time":      "T1 at A A: read aN 1\nT2 at B B: write aN 1",
	"G-single, real time": "T1 at A A: write aN 1\nT2 at B B: read aN initial",
}

// TestPlanted: one anomaly among many transactions is found, with its transactions and no
// others; and so are all of them together.
func TestPlanted(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 4))
	base := func() *History { return simulate(3, Serializable, 5000, 8, 300) }
	for name, script := range planted {
		h := base()
		got := check(t, plant(t, h, rng, script, 1))
		// Against real time much else is a cycle, too.
		if all := names(got.Anomalies); all != name && !(strings.HasSuffix(name, "real time") && strings.HasPrefix(all, name)) {
			t.Errorf("%s: found %q", name, names(got.Anomalies))
			continue
		}
		for _, i := range got.Anomalies[0].Txns {
			if !strings.HasPrefix(h.Txns[i].Name, "planted") {
				t.Errorf("%s: of transaction %s", name, h.TxnName(i))
			}
		}
		if n := len(got.Anomalies[0].Txns); n > strings.Count(script, "\n")+1 {
			t.Errorf("%s: of %d transactions", name, n)
		}
	}
	h, n := base(), 1
	for _, script := range planted {
		for range 3 {
			plant(t, h, rng, script, n)
			n++
		}
	}
	v := check(t, h)
	for name := range planted {
		i := slices.IndexFunc(v.Anomalies, func(a Anomaly) bool { return a.Name() == name })
		// What needs more kinds of edges is not told where the same is there with less.
		if more := strings.HasSuffix(name, "real time") || name == "G2"; i < 0 != more {
			t.Errorf("all together: %q: found at %d in %q", name, i, names(v.Anomalies))
		} else if !more && v.Anomalies[i].Count < 3 {
			t.Errorf("all together: %q: %d of 3", name, v.Anomalies[i].Count)
		}
	}
}

// plant puts the transactions of a script at random places of a history.
func plant(t *testing.T, h *History, rng *rand.Rand, script string, n int) *History {
	t.Helper()
	last := h.Txns[len(h.Txns)-1].Invoked
	early := 1 + rng.Int64N(last/2)
	script = strings.NewReplacer("N", fmt.Sprint(n), " A", fmt.Sprint(" ", early), " B", fmt.Sprint(" ", early+last/4)).Replace(script)
	p := parse(t, script)
	keys, scopes := uint32(len(h.Keys)), uint32(len(h.Scopes))
	h.Scopes = append(h.Scopes, p.Scopes...)
	for _, k := range p.Keys {
		if k.Scope > 0 {
			k.Scope += scopes
		}
		h.Keys = append(h.Keys, k)
	}
	for _, tx := range p.Txns {
		tx.Name = "planted " + tx.Name
		tx.Level = h.Txns[0].Level
		for i := range tx.Ops {
			o := &tx.Ops[i]
			if o.Key += keys; o.Kind == Scan {
				o.Key += scopes - keys
			}
			for j := range o.Seen {
				o.Seen[j].Key += keys
			}
		}
		h.Txns = slices.Insert(h.Txns, rng.IntN(len(h.Txns)+1), tx)
	}
	return h
}

// BenchmarkCheck is of a hundred thousand transactions.
func BenchmarkCheck(b *testing.B) {
	for _, c := range []struct {
		level Level
		keys  int
	}{{Serializable, 3000}, {SnapshotIsolation, 300}} {
		h := simulate(1, c.level, 100_000, 8, c.keys)
		b.Run(c.level.String(), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				check(b, h)
			}
		})
	}
}
