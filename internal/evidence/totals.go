package evidence

import "xidlab/internal/format"

// SearchTotals holds totals over several searches.
type SearchTotals struct {
	States map[string]int // number of searches in each [Search.State]

	Executions, Redundant int
	Longest               int
	Seconds               float64
}

// Searched returns the number of searches with a verdict.
func (t SearchTotals) Searched() int {
	return t.States[Complete] + t.States[Bounded] + t.States[Cut] + t.States[Wrong]
}

// Totals sums the searches of a variant or mutant. An empty name matches all.
func (e *Explore) Totals(subject string) SearchTotals {
	t := SearchTotals{States: map[string]int{}}
	for _, s := range e.Searches {
		if subject != "" && s.Subject != subject {
			continue
		}
		t.States[s.State]++
		t.Executions += s.Executions
		t.Redundant += s.Redundant
		t.Longest = max(t.Longest, s.Longest)
		t.Seconds += s.Seconds
	}
	return t
}

// Subjects returns the variants and mutants that were searched, in order of appearance.
func (e *Explore) Subjects() []string {
	return format.Distinct(e.Searches, func(s Search) string { return s.Subject })
}

// KillTotals holds the totals of one test layer over several mutants.
type KillTotals struct {
	Mutants   int
	Survivors []string // mutants that survived any layer, not only this one; see [Mutant.Survived]

	Claimed, Killed int
	Only            int // mutants that no other layer killed
}

// Totals sums the results of one test layer, or of all layers for "". With all layers, each mutant still counts only
// once, however many layers kill it or are required to.
func (ms *Mutants) Totals(layer string) (t KillTotals) {
	for i := range ms.Mutants {
		m := &ms.Mutants[i]
		if t.Mutants++; m.Survived() {
			t.Survivors = append(t.Survivors, m.Name)
		}
		claimed, killed, killers := false, false, 0
		for _, l := range m.Layers {
			if l.Killed {
				killers++
			}
			if layer == "" || l.Name == layer {
				claimed, killed = claimed || l.Claimed, killed || l.Killed
			}
		}
		if claimed {
			t.Claimed++
		}
		if killed {
			t.Killed++
		}
		if killed && killers == 1 {
			t.Only++
		}
	}
	return t
}
