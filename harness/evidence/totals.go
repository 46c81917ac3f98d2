package evidence

import (
	"slices"
	"strings"
)

// SearchTotals holds totals over several searches.
type SearchTotals struct {
	States   map[string]int // number of searches in each [Search.State]
	Programs int            // programs searched on at least one manager

	Executions, Redundant, Steps int
	Longest                      int
	Seconds                      float64
}

// Searched returns the number of searches with a verdict.
func (t SearchTotals) Searched() int {
	return t.States[Complete] + t.States[Bounded] + t.States[Cut] + t.States[Wrong]
}

// Totals sums the searches of a program on a variant or mutant. An empty name matches all.
func (e *Explore) Totals(program, subject string) SearchTotals {
	t := SearchTotals{States: map[string]int{}}
	programs := map[string]bool{}
	for _, s := range e.Searches {
		if program != "" && s.Program != program || subject != "" && s.Subject != subject {
			continue
		}
		if t.States[s.State]++; s.State != Lacks && s.State != NotSearched {
			programs[s.Program] = true
		}
		t.Executions += s.Executions
		t.Redundant += s.Redundant
		t.Steps += s.Steps
		t.Longest = max(t.Longest, s.Longest)
		t.Seconds += s.Seconds
	}
	t.Programs = len(programs)
	return t
}

// Subjects returns the variants and mutants that were searched, in order of appearance.
func (e *Explore) Subjects() (names []string) {
	for _, s := range e.Searches {
		if !slices.Contains(names, s.Subject) {
			names = append(names, s.Subject)
		}
	}
	return names
}

// SmallMutants is the [Mutant.Variant] of the mutants that are not derived from a variant.
const SmallMutants = "small"

// Variant returns the variant from which m is derived, or [SmallMutants].
func (m *Mutant) Variant() string {
	if variant, _, ok := strings.Cut(m.Name, "/"); ok {
		return variant
	}
	return SmallMutants
}

// KillTotals holds the totals of one test layer over several mutants.
type KillTotals struct {
	Mutants   int
	Survivors []string // mutants that survived any layer, not only this one; see [Mutant.Survived]

	Claimed, Killed int
	Only            int // mutants that no other layer killed
}

// Totals sums the results of one test layer on the mutants of a variant. An empty variant name
// selects all variants, and an empty layer name all layers. With all layers, each mutant still
// counts only once, however many layers kill it or are required to.
func (ms *Mutants) Totals(layer, variant string) (t KillTotals) {
	for i := range ms.Mutants {
		m := &ms.Mutants[i]
		if variant != "" && m.Variant() != variant {
			continue
		}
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
