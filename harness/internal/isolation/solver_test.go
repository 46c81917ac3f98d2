package isolation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testsize"
)

// forget removes what a store knows and a client does not: each replaced version and each
// deletion that a scan saw, with probability p.
func forget(h *History, rng *rand.Rand, p float64) *History {
	for _, tx := range h.Txns {
		for i := range tx.Ops {
			if o := &tx.Ops[i]; rng.Float64() < p {
				o.Knew, o.Over = false, 0
				o.Seen = slices.DeleteFunc(o.Seen, func(s Seen) bool { return s.Gone })
			}
		}
	}
	return h
}

// openHistory returns a small history that leaves version orders open.
func openHistory(rng *rand.Rand) *History {
	var h *History
	if rng.IntN(2) == 0 {
		h = drawn(rng)
		h.Txns = h.Txns[:len(h.Txns)-1] // it reads all lists
		if rng.IntN(4) == 0 {
			dropElement(h, rng)
		}
	} else { // a correct run, with other times
		h = simulate(rng.Uint64(), Levels[2+rng.IntN(2)], 4+rng.IntN(3), 3, 2+rng.IntN(2))
		for t := range h.Txns {
			tx := &h.Txns[t]
			shift := int64(rng.IntN(3) / 2 * rng.IntN(12))
			tx.Invoked, tx.Completed = tx.Invoked+shift, min(tx.Completed, Never-shift)+shift
			if rng.IntN(10) == 0 {
				tx.Status = Unknown
			}
		}
	}
	for t, sequence := range rng.Perm(len(h.Txns)) {
		tx := &h.Txns[t]
		tx.Process, tx.Level = int32(rng.IntN(2)), Serializable
		if !tx.timed() {
			tx.Sequence = int64(sequence) + 1
		}
	}
	return forget(h, rng, []float64{1, 1, 0.5}[rng.IntN(3)])
}

// dropElement removes an element from each read of a list.
func dropElement(h *History, rng *rand.Rand) {
	for _, tx := range h.Txns {
		for i := range tx.Ops {
			if o := &tx.Ops[i]; len(o.List) > 0 {
				at := rng.IntN(len(o.List))
				o.List = slices.Delete(o.List, at, at+1)
			}
		}
	}
}

// agree compares the judgment of a model with all executions, and returns it.
func agree(t *testing.T, seed uint64, v *Verdict, m Model) Judgment {
	t.Helper()
	j, want := v.Judge(m), Violated
	if replays(v.History, m) {
		want = Kept
	}
	if j.Outcome != want {
		t.Fatalf("seed %d: %v is %v, and %v by all executions\n%s\n%+v", seed, m, j.Outcome, want, text(v.History), j)
	}
	for _, a := range j.Anomalies {
		if !m.forbids(&a) {
			t.Fatalf("seed %d: %v allows %s\n%s", seed, m, a.Name(), text(v.History))
		}
		for i, d := range a.Cycle {
			from, to := v.History.ends(d, a.Txns[i], a.Txns[(i+1)%len(a.Txns)])
			if d.Why < PredicateRead && (from < 0 || to < 0) && len(v.view.absences()) == 0 && j.Anomalies[0].Phenomenon > G1b {
				t.Fatalf("seed %d: no operations for %q\n%s", seed, d.Text, text(v.History))
			}
		}
	}
	return j
}

func explains(j Judgment, part string) bool {
	return slices.ContainsFunc(j.Anomalies, func(a Anomaly) bool { return strings.Contains(strings.Join(a.Because, "\n"), part) })
}

// TestOpenOrders: on small histories every model is decided, as all executions decide it.
func TestOpenOrders(t *testing.T) {
	counts := map[string]int{}
	n := *orders / 2
	for seed := range uint64(n) {
		h := openHistory(rand.New(rand.NewPCG(seed, 7)))
		v := check(t, h)
		if v.Committed == 0 {
			continue
		}
		for _, m := range Models() {
			if m.Order == RealTimeOrder && !h.Txns[0].timed() {
				if j := v.Judge(m); j.Outcome == Kept {
					t.Fatalf("seed %d: %v is kept without times\n%s", seed, m, text(h))
				}
				continue
			}
			j := agree(t, seed, v, m)
			counts[fmt.Sprint(m, " ", j.Outcome)]++
			if explains(j, "Inferred") {
				counts["inferred"]++
			}
		}
	}
	t.Log(counts)
	if len(counts) != 2*len(Models())+1 {
		t.Errorf("not every model is both kept and violated, or nothing is inferred: %v", counts)
	}
}

// formula returns a history that is serializable exactly if the clauses can be satisfied. Variable
// i is true if key xi has version 1 before version 2; a clause lists variables from 1, negative
// for false. The version order that makes all literals of a clause false closes a cycle.
func formula(variables int, clauses [][]int, rng *rand.Rand) *History {
	h := &History{}
	key := func(name string) uint32 {
		h.Keys = append(h.Keys, Key{Name: fmt.Sprint(name, len(h.Keys)+1)})
		return uint32(len(h.Keys) - 1)
	}
	txn := func(ops ...Op) int {
		h.Txns = append(h.Txns, Txn{Ops: ops})
		return len(h.Txns) - 1
	}
	edge := func(from, to int) {
		k := key("edge")
		h.Txns[from].Ops = append(h.Txns[from].Ops, Op{Kind: Write, Key: k, Value: 1})
		h.Txns[to].Ops = append(h.Txns[to].Ops, Op{Kind: ReadRegister, Key: k, Value: 1})
	}
	// A switch is a key with two writers and a reader of each. Either order puts one reader before the other writer.
	type sw struct{ writer, reader [2]int }
	newSwitch := func(name string) (s sw) {
		k := key(name)
		for i := range 2 {
			s.writer[i] = txn(Op{Kind: Write, Key: k, Value: int64(i + 1)})
			s.reader[i] = txn(Op{Kind: ReadRegister, Key: k, Value: int64(i + 1)})
		}
		return s
	}
	var vars []sw
	for range variables {
		vars = append(vars, newSwitch("x"))
	}
	for _, clause := range clauses {
		var literals []sw
		for _, l := range clause {
			s, first := newSwitch("literal"), 0 // true: its writer 0 is first
			if l > 0 {
				first = 1
			}
			// The variable's order that makes the literal false contradicts the true switch.
			x := vars[max(l, -l)-1]
			edge(x.writer[1-first], s.reader[0])
			edge(s.writer[1], x.reader[first])
			literals = append(literals, s)
		}
		for i, s := range literals {
			edge(s.writer[0], literals[(i+1)%len(literals)].reader[1])
		}
	}
	rng.Shuffle(len(h.Txns), func(i, j int) { h.Txns[i], h.Txns[j] = h.Txns[j], h.Txns[i] })
	return h
}

func randomClauses(variables, n int, rng *rand.Rand) (clauses [][]int) {
	for range n {
		var clause []int
		for _, x := range rng.Perm(variables)[:3] {
			clause = append(clause, (x+1)*(1-2*rng.IntN(2)))
		}
		clauses = append(clauses, clause)
	}
	return clauses
}

func satisfiable(variables int, clauses [][]int) bool {
	for bits := range 1 << variables {
		holds := func(l int) bool { return bits>>(max(l, -l)-1)&1 == 1 == (l > 0) }
		if !slices.ContainsFunc(clauses, func(c []int) bool { return !slices.ContainsFunc(c, holds) }) {
			return true
		}
	}
	return false
}

// TestAssumptions: histories that encode 3-SAT, where inference alone finds nothing, are decided
// as the formula is.
func TestAssumptions(t *testing.T) {
	counts := map[Outcome]int{}
	for seed := range uint64(*orders / 50) {
		rng := rand.New(rand.NewPCG(seed, 8))
		clauses := randomClauses(4, 20, rng)
		j, want := check(t, formula(4, clauses, rng)).Judge(Model{Level: Serializable}), Violated
		if satisfiable(4, clauses) {
			want = Kept
		}
		if j.Outcome != want || want == Violated && !explains(j, "Inferred: if ") {
			t.Fatalf("seed %d: %v is %v, want %v: %+v", seed, clauses, j.Outcome, want, j)
		}
		counts[want]++
	}
	if counts[Kept] == 0 || counts[Violated] == 0 {
		t.Errorf("only %v", counts)
	}
}

// TestBudget: a search that runs out of steps shows nothing.
func TestBudget(t *testing.T) {
	h := forget(simulate(1, Serializable, 200, 8, 6), rand.New(rand.NewPCG(1, 9)), 1)
	v := check(t, h)
	if j := v.JudgeAsked(); j.Outcome != Kept {
		t.Fatalf("with the usual budget: %+v", j)
	}
	v.steps = 1000
	v.search()
	for _, m := range Models() {
		if j := v.Judge(m); j.Outcome != Undecided || !strings.Contains(j.Reason, "limit of 1000 steps") || v.holds(m.Level, m.Order == RealTimeOrder) {
			t.Errorf("%v: %+v", m, j)
		}
	}
	if j := v.JudgeAsked(); j.Outcome != Undecided {
		t.Errorf("the levels that were asked for: %+v", j)
	}
}

// blindWrites returns the history of a correct store as a client sees it, without scans.
func blindWrites(level Level, n, workers, keys int) *History {
	h := forget(simulate(1, level, n, workers, keys), rand.New(rand.NewPCG(1, 9)), 1)
	for t := range h.Txns {
		h.Txns[t].Ops = slices.DeleteFunc(h.Txns[t].Ops, func(o Op) bool { return o.Kind == Scan })
	}
	return h
}

// TestCorrectStore: long histories of a correct store are decided in few steps per operation.
func TestCorrectStore(t *testing.T) {
	for _, level := range []Level{SnapshotIsolation, Serializable} {
		for _, keys := range []int{6, 300} {
			x, _ := newIndex(blindWrites(level, testsize.Pick(2000, 50_000), 10, keys))
			v := observe(x)
			for order := range numOrders {
				steps := stepsPerOp / 4 * x.ops
				if outcome, a := v.decide(Model{level, order}, &steps); outcome != Kept {
					t.Errorf("%v with %d keys: %v %v", Model{level, order}, keys, outcome, a.Because)
				}
			}
		}
	}
}

// TestWindows: without times, and with many blind writes in progress at once, an order is found,
// although the first windows are too narrow.
func TestWindows(t *testing.T) {
	h := blindWrites(Serializable, 20_000, 50, 60)
	for t := range h.Txns {
		tx := &h.Txns[t]
		tx.Invoked, tx.Completed = 0, 0
		tx.Ops = slices.DeleteFunc(tx.Ops, func(o Op) bool { return o.Kind == Append || o.Kind == ReadList })
	}
	x, _ := newIndex(h)
	steps := stepsPerOp * x.ops
	if outcome, a := observe(x).decide(Model{Level: Serializable}, &steps); outcome != Kept {
		t.Errorf("%v %v", outcome, a.Because)
	}
}

// TestWindowGetsMoreSteps: a window needs about 50 steps per operation here, more than its first
// share of the budget and far less than the whole.
func TestWindowGetsMoreSteps(t *testing.T) {
	x, _ := newIndex(blindWrites(SnapshotIsolation, 5000, 10, 6))
	steps := 320 * x.ops
	if outcome, a := observe(x).decide(Model{Level: SnapshotIsolation}, &steps); outcome != Kept {
		t.Errorf("%v %v", outcome, a.Because)
	}
}
