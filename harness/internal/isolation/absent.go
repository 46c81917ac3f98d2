package isolation

import (
	"cmp"
	"fmt"
	"slices"
)

// An absence is a key that a scan did not find, where the history does not say whether the scan
// saw the initial version or a deletion.
type absence struct {
	txn, op int32
	key     uint32
}

// absences returns those of the transactions that count as committed.
func (v *view) absences() (all []absence) {
	var known []bool // by key: the scan lists it, or its transaction wrote it before
	for t, in := range v.in {
		ops := v.h.Txns[t].Ops
		if !in || !slices.ContainsFunc(ops, func(o Op) bool { return o.Kind == Scan && !o.Knew }) {
			continue
		}
		if known == nil {
			known = make([]bool, len(v.h.Keys))
		}
		wrote := map[uint32]bool{}
		for i := range ops {
			o := &ops[i]
			if o.Kind.writes() {
				wrote[o.Key] = true
			}
			if o.Kind != Scan || o.Knew {
				continue
			}
			for _, s := range o.Seen {
				known[s.Key] = true
			}
			for _, key := range v.scope[o.Key] {
				if v.loose[key] && !known[key] && !wrote[key] {
					all = append(all, absence{int32(t), int32(i), key})
				}
				known[key] = false
			}
		}
	}
	return all
}

// decide decides a model. If the solver's schedule has a value where a scan found none, it tries
// each version that the scan may have seen.
func (v *view) decide(m Model, steps *int) (Outcome, Anomaly) {
	for _, a := range v.findings {
		if a.Count > 0 {
			return Violated, a
		}
	}
	s, outcome, a := v.solve(m, steps)
	if outcome != Kept || !m.Level.dependencies().has(PredicateRead) {
		return outcome, a
	}
	absences := v.absences()
	i := slices.IndexFunc(absences, func(ab absence) bool { return *steps <= 0 || s.present(ab) })
	if i < 0 {
		return Kept, Anomaly{}
	}
	ab := absences[i]
	merged := Anomaly{Level: Serializable, Predicate: true, Count: 1, Because: []string{fmt.Sprintf(
		"%s did not find %s in a scan, so it saw the initial version or a deletion. Each case is an anomaly.", v.name(ab.txn), v.h.KeyName(ab.key))}}
	for _, ver := range v.withoutValue(ab) {
		if *steps -= stepsPerChoice * (v.ops + len(v.in) + len(v.reads)); *steps <= 0 {
			return Undecided, Anomaly{}
		}
		outcome, a := v.supposing(ab, ver).decide(m, steps)
		if outcome != Violated {
			return outcome, a
		}
		if merged.Txns == nil {
			merged.Txns, merged.Cycle = a.Txns, a.Cycle
		}
		merged.Phenomenon, merged.Level = max(merged.Phenomenon, a.Phenomenon), min(merged.Level, a.Level)
		merged.RealTime, merged.Session = merged.RealTime || a.RealTime, merged.Session || a.Session
		merged.Because = append(merged.Because, fmt.Sprintf("If %s saw %s of %s:", v.name(ab.txn), v.said(v.value(ver), true), v.h.KeyName(ab.key)))
		merged.Because = append(merged.Because, a.Because...)
	}
	return Violated, merged
}

// present reports whether the schedule gives the key a value when the scan's transaction begins.
func (s *solver) present(ab absence) bool {
	v := s.v
	latest, at := v.initial(ab.key), int32(-1)
	for ver := v.first[ab.key]; ver < v.first[ab.key+1]; ver++ {
		t := v.writer(ver)
		if pos := s.pos[s.commit(t)]; v.in[t] && v.vers[ver].last && at < pos && pos < s.pos[s.begin(ab.txn)] {
			latest, at = ver, pos
		}
	}
	*s.steps -= len(v.of(ab.key))
	return at >= 0 && !v.deletes(latest)
}

// withoutValue returns the versions that explain an absence: deletions, the nearest in the
// history first, and then the initial version.
func (v *view) withoutValue(ab absence) (vers []int32) {
	for ver := v.first[ab.key]; ver < v.first[ab.key+1]; ver++ {
		if t := v.writer(ver); v.deletes(ver) && v.vers[ver].last && t != ab.txn && v.h.Txns[t].Status != Aborted {
			vers = append(vers, ver)
		}
	}
	distance := func(ver int32) int32 { return max(v.writer(ver)-ab.txn, ab.txn-v.writer(ver)) }
	slices.SortStableFunc(vers, func(a, b int32) int { return cmp.Compare(distance(a), distance(b)) })
	return append(vers, v.initial(ab.key))
}

// supposing returns the view of a copy of the history in which the scan saw the given version.
func (v *view) supposing(ab absence, ver int32) *view {
	h, x := *v.h, *v.index
	h.Txns, x.h = slices.Clone(h.Txns), &h
	tx := &h.Txns[ab.txn]
	tx.Ops = slices.Clone(tx.Ops)
	scan := &tx.Ops[ab.op]
	scan.Seen = append(slices.Clip(scan.Seen), Seen{Key: ab.key, Gone: true, Value: v.value(ver)})
	return observe(&x)
}
