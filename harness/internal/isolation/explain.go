package isolation

import (
	"fmt"
	"slices"
	"strings"
)

// mostInferences is how many inferred version orders an anomaly explains.
const mostInferences = 50

// explain turns a cycle into an anomaly, with the reason for each version order that it rests
// on. The anomaly is named so that a model which forbids it forbids every cycle of the argument.
func (s *solver) explain(cycle []step) Anomaly {
	a := Anomaly{Count: 1, Level: Serializable}
	var inferred []*choice
	seen := map[*choice]bool{}
	include := func(cycle []step) {
		p, predicate, realTime := classify(links(cycle))
		a.Phenomenon, a.Predicate, a.RealTime = max(a.Phenomenon, p), a.Predicate || predicate, a.RealTime || realTime
		for _, st := range cycle {
			a.Session = a.Session || st.kind == ProcessOrder
			a.Level = min(a.Level, s.v.h.Txns[st.from].Level)
			if c := st.choice; c != nil && !seen[c] && !slices.Contains(c.assumptions, c) {
				seen[c], inferred = true, append(inferred, c)
			}
		}
	}
	include(cycle)
	for i := 0; i < len(inferred); i++ {
		include(inferred[i].otherwise)
	}
	for _, st := range cycle {
		d := s.dependency(st)
		a.Txns, a.Cycle, a.Because = append(a.Txns, int(st.from)), append(a.Cycle, d), append(a.Because, d.Text)
	}
	for _, c := range inferred[:min(len(inferred), mostInferences)] {
		a.Because = append(a.Because, s.inference(c))
	}
	if n := len(inferred) - mostInferences; n > 0 {
		a.Because = append(a.Because, fmt.Sprintf("Further inferences of this kind are not shown: %d.", n))
	}
	return a
}

func links(cycle []step) (out []link) {
	for _, st := range cycle {
		out = append(out, st.link)
	}
	return out
}

// forbiddenCycle returns a part of a closed walk of known edges that l forbids and that passes
// no transaction twice.
func forbiddenCycle(walk []step, l Level) []step {
	for _, cycle := range simple(links(walk)) {
		if p, predicate, _ := classify(cycle); l.Forbids(&Anomaly{Phenomenon: p, Predicate: predicate}, false) {
			walk = walk[:0]
			for _, link := range cycle {
				walk = append(walk, step{link: link})
			}
			break
		}
	}
	return walk
}

func (s *solver) dependency(st step) Dependency {
	v := *s.v
	if c := st.choice; c != nil {
		v.pairs = []pair{{s.runs[c.before].last, s.runs[c.after].first}}
	}
	return (&finder{v: &v}).dependency(st.link)
}

// inference says why a choice holds.
func (s *solver) inference(c *choice) string {
	var b strings.Builder
	b.WriteString("Inferred: ")
	for i, assumed := range c.assumptions {
		b.WriteString("if " + s.claim(assumed))
		if i < len(c.assumptions)-1 {
			b.WriteString(" and ")
		} else {
			b.WriteString(", then ")
		}
	}
	b.WriteString(s.claim(c))
	if c.otherwise == nil {
		b.WriteString(", because the history gives the complete version order up to the earlier of these versions.")
		return b.String()
	}
	b.WriteString(", because the opposite order closes this cycle:")
	for _, st := range c.otherwise {
		b.WriteString(" " + s.dependency(st).Text)
	}
	return b.String()
}

// claim says what a choice states.
func (s *solver) claim(c *choice) string {
	v := s.v
	name := func(r run) string {
		if r.first == r.last || v.writer(r.first) < 0 {
			return "version " + v.versionName(r.last)
		}
		return fmt.Sprintf("the adjacent versions %s to %s", v.versionName(r.first), v.versionName(r.last))
	}
	before := s.runs[c.before]
	return fmt.Sprintf("%s has %s before %s", v.h.KeyName(before.key), name(before), name(s.runs[c.after]))
}
