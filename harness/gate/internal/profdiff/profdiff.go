// Package profdiff finds the functions whose cost grew between two profiles of the same work.
package profdiff

import (
	"cmp"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/google/pprof/profile"

	"xidlab/harness/gate/internal/benchsource"
)

// A Side is one of the two profiles.
type Side struct {
	Profile *profile.Profile
	// Locate returns the repository's name for a file of the profile, or "" for foreign code.
	Locate func(file string) string
	// Functions are those of the repository's files.
	Functions benchsource.Functions
}

// A Growth is a function that costs more than before.
type Growth struct {
	Function      string
	Callee        string // the function that accounts for most of the growth, or ""
	File          string // "" for foreign code
	Line          int    // its most expensive line, among those that lead to Callee
	Before, After float64
	Was           string // its name before, if that differs
	Unchanged     bool   // its code is the same, and another Growth names the changed caller
}

// A site identifies a function on both sides, even if it, its module or its file was renamed.
type site struct{ dir, function string }

type cost struct {
	name, file string
	unchanged  bool
	total      float64
	byCallee   map[string]float64
	byLine     map[string]map[int]float64 // by callee
	byCaller   map[string]*cost           // the parts of total, by the key of the nearest caller that changed
}

// Grown compares the values of a sample type such as "cpu", and returns the largest growth first.
//
// A sample counts for the innermost function of the repository on its stack, because a rise in
// runtime.mallocgc does not say what to change. A stack without one, such as the Go GC's, counts
// for its outermost function. Growth within the sampling error, or below a tenth of the largest,
// is left out.
//
// An unchanged function grows because it gets more or harder work. The nearest changed caller is then
// listed before it, with its cost.
func Grown(before, after Side, sampleType string) (grown []Growth) {
	changed := map[string]bool{}
	for _, functions := range after.Functions {
		for _, f := range functions {
			changed[f.Key] = f.Changed
		}
	}
	old, oldTotal := before.costs(sampleType, changed)
	current, total := after.costs(sampleType, changed)
	var callers []Growth
	for at, c := range current {
		was := cmp.Or(old[at], &cost{})
		noise := total / 200
		if sampleType == "cpu" { // three standard deviations of two binomial counts
			noise = 3 * math.Sqrt(float64(after.Profile.Period)*(was.total*(1-was.total/max(oldTotal, 1))+c.total*(1-c.total/total)))
		}
		if c.total-was.total <= noise {
			continue
		}
		g := c.growth(was)
		if caller := c.changedCaller(was); caller != nil {
			blamed := caller.growth(&cost{})
			blamed.Before, blamed.After, g.Unchanged = g.Before, g.After, true
			callers = append(callers, blamed)
		}
		grown = append(grown, g)
	}
	slices.SortFunc(callers, largestFirst)
	for _, g := range callers {
		i := slices.IndexFunc(grown, func(own Growth) bool { return own.Function == g.Function && own.File == g.File })
		if i < 0 {
			grown = append(grown, g)
			continue
		}
		if g.size() > grown[i].size() {
			grown[i].Callee, grown[i].Line = g.Callee, g.Line
		}
		grown[i].Before, grown[i].After = grown[i].Before+g.Before, grown[i].After+g.After
	}
	slices.SortFunc(grown, largestFirst)
	return slices.DeleteFunc(grown, func(g Growth) bool { return g.size() < grown[0].size()/10 })
}

func (g Growth) size() float64 { return g.After - g.Before }

// largestFirst puts a caller before its unchanged callee of equal size.
func largestFirst(x, y Growth) int {
	rank := map[bool]int{true: 1}
	return cmp.Or(cmp.Compare(y.size(), x.size()), rank[x.Unchanged]-rank[y.Unchanged], cmp.Compare(x.Function, y.Function))
}

func (c *cost) growth(was *cost) Growth {
	callee := largest(c.byCallee, was.byCallee)
	g := Growth{Function: c.name, Callee: callee, File: c.file, Line: largest(c.byLine[callee], nil), Before: was.total, After: c.total}
	if was.name != c.name {
		g.Was = was.name
	}
	return g
}

// changedCaller returns the caller that accounts for at least half of the growth of an unchanged
// function, or nil.
func (c *cost) changedCaller(was *cost) (found *cost) {
	most := (c.total - was.total) / 2
	for _, key := range slices.Sorted(maps.Keys(c.byCaller)) {
		if grew := c.byCaller[key].total - cmp.Or(was.byCaller[key], &cost{}).total; c.unchanged && grew >= most {
			found, most = c.byCaller[key], grew
		}
	}
	return found
}

// largest returns the key whose value grew most.
func largest[K cmp.Ordered](after, before map[K]float64) K {
	return slices.MaxFunc(slices.Sorted(maps.Keys(after)), func(x, y K) int { return cmp.Compare(after[x]-before[x], after[y]-before[y]) })
}

func (s Side) costs(sampleType string, changed map[string]bool) (costs map[site]*cost, total float64) {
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
		i, callee := slices.IndexFunc(stack, func(l profile.Line) bool { return s.Locate(l.Function.Filename) != "" }), ""
		if i < 0 {
			i = len(stack) - 1
		} else if i > 0 {
			callee = ShortName(stack[i-1].Function.Name)
		}
		at, value := s.site(stack[i]), float64(sample.Value[column])
		if costs[at] == nil {
			costs[at] = s.newCost(stack[i])
			f := s.function(stack[i])
			costs[at].unchanged = f != nil && !changed[f.Key]
		}
		c := costs[at]
		c.add(callee, int(stack[i].Line), value)
		total += value
		for _, frame := range stack[i+1:] {
			if f := s.function(frame); f != nil && changed[f.Key] {
				if c.byCaller[f.Key] == nil {
					c.byCaller[f.Key] = s.newCost(frame)
				}
				c.byCaller[f.Key].add(c.name, int(frame.Line), value)
				break
			}
		}
	}
	return costs, total
}

// function returns the declaration that contains a frame, or nil if that is not Go code of the repository.
func (s Side) function(frame profile.Line) *benchsource.Function {
	return s.Functions.At(s.Locate(frame.Function.Filename), int(frame.Line))
}

var closureSuffix = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+)*$`)

func (s Side) site(frame profile.Line) site {
	name := ShortName(frame.Function.Name)
	if f := s.function(frame); f != nil {
		return site{function: f.Key + closureSuffix.FindString(name)}
	}
	return site{path.Dir(s.Locate(frame.Function.Filename)), name}
}

func (s Side) newCost(frame profile.Line) *cost {
	return &cost{
		name: ShortName(frame.Function.Name), file: s.Locate(frame.Function.Filename),
		byCallee: map[string]float64{}, byLine: map[string]map[int]float64{}, byCaller: map[string]*cost{},
	}
}

func (c *cost) add(callee string, line int, value float64) {
	if c.byLine[callee] == nil {
		c.byLine[callee] = map[int]float64{}
	}
	c.total += value
	c.byCallee[callee] += value
	c.byLine[callee][line] += value
}

// lastElement matches the end of a symbol. A major version alone would not name the package.
var lastElement = regexp.MustCompile(`([^/]*/v([2-9]|[1-9]\d+)(_test)?\.)?[^/]*$`)

// genericMethod matches the name between the type arguments of a receiver and those of its method.
var genericMethod = regexp.MustCompile(`\](\)?\.[\pL\pN_]+)\[`)

// ShortName removes the start of the import path, the type arguments, and the compiler's escapes for dots.
func ShortName(function string) string {
	if from, to := strings.Index(function, "["), strings.LastIndex(function, "]"); 0 <= from && from < to {
		method := ""
		if m := genericMethod.FindStringSubmatch(function[from:to]); m != nil {
			method = m[1]
		}
		function = function[:from] + method + function[to+1:]
	}
	return strings.ReplaceAll(lastElement.FindString(function), "%2e", ".")
}
