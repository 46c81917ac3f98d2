// Package profdiff finds the functions whose cost grew between two profiles of the same work.
package profdiff

import (
	"cmp"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/google/pprof/profile"
)

// A Side is one of the two profiles.
type Side struct {
	Profile *profile.Profile
	// Locate returns the repository's name for a file of the profile, or "" for foreign code.
	Locate func(file string) string
}

// A Growth is a function that costs more than before.
type Growth struct {
	Function      string
	Callee        string // the foreign function that accounts for most of the growth, or ""
	File          string // "" for foreign code
	Line          int    // its most expensive line, among those that lead to Callee
	Before, After float64
}

// A site identifies a function on both sides, even if its module or file was renamed.
type site struct{ dir, function string }

type cost struct {
	file     string
	total    float64
	byCallee map[string]float64
	byLine   map[string]map[int]float64 // by callee
}

// Grown compares the values of a sample type such as "cpu", and returns the largest growth first.
//
// A sample counts for the innermost function of the repository on its stack, because a rise in
// runtime.mallocgc does not say what to change. A stack without one, such as the Go GC's, counts
// for its outermost function. Growth within the sampling error, or below a tenth of the largest,
// is left out.
func Grown(before, after Side, sampleType string) (grown []Growth) {
	old, oldTotal := before.costs(sampleType)
	current, total := after.costs(sampleType)
	for at, c := range current {
		was := cmp.Or(old[at], &cost{})
		noise := total / 200
		if sampleType == "cpu" { // three standard deviations of two binomial counts
			noise = 3 * math.Sqrt(float64(after.Profile.Period)*(was.total*(1-was.total/max(oldTotal, 1))+c.total*(1-c.total/total)))
		}
		if c.total-was.total <= noise {
			continue
		}
		callee := largest(c.byCallee, was.byCallee)
		grown = append(grown, Growth{at.function, callee, c.file, largest(c.byLine[callee], nil), was.total, c.total})
	}
	size := func(g Growth) float64 { return g.After - g.Before }
	slices.SortFunc(grown, func(x, y Growth) int {
		return cmp.Or(cmp.Compare(size(y), size(x)), cmp.Compare(x.Function, y.Function))
	})
	return slices.DeleteFunc(grown, func(g Growth) bool { return size(g) < size(grown[0])/10 })
}

// largest returns the key whose value grew most.
func largest[K cmp.Ordered](after, before map[K]float64) K {
	return slices.MaxFunc(slices.Sorted(maps.Keys(after)), func(x, y K) int { return cmp.Compare(after[x]-before[x], after[y]-before[y]) })
}

func (s Side) costs(sampleType string) (costs map[site]*cost, total float64) {
	column := slices.IndexFunc(s.Profile.SampleType, func(t *profile.ValueType) bool { return t.Type == sampleType })
	costs = map[site]*cost{}
	for _, sample := range s.Profile.Sample {
		var stack []profile.Line // innermost first
		for _, location := range sample.Location {
			stack = append(stack, location.Line...)
		}
		if column < 0 || len(stack) == 0 || sample.Value[column] == 0 {
			continue
		}
		frame, callee := stack[len(stack)-1], ""
		if i := slices.IndexFunc(stack, func(l profile.Line) bool { return s.Locate(l.Function.Filename) != "" }); i >= 0 {
			if frame = stack[i]; i > 0 {
				callee = shortName(stack[i-1].Function.Name)
			}
		}
		file, value := s.Locate(frame.Function.Filename), float64(sample.Value[column])
		at := site{path.Dir(file), shortName(frame.Function.Name)}
		if costs[at] == nil {
			costs[at] = &cost{file: file, byCallee: map[string]float64{}, byLine: map[string]map[int]float64{}}
		}
		costs[at].add(callee, int(frame.Line), value)
		total += value
	}
	return costs, total
}

func (c *cost) add(callee string, line int, value float64) {
	if c.byLine[callee] == nil {
		c.byLine[callee] = map[int]float64{}
	}
	c.total += value
	c.byCallee[callee] += value
	c.byLine[callee][line] += value
}

// shortName removes the import path and the type arguments.
func shortName(function string) string {
	if from, to := strings.Index(function, "["), strings.LastIndex(function, "]"); 0 <= from && from < to {
		function = function[:from] + function[to+1:]
	}
	return path.Base(function)
}
