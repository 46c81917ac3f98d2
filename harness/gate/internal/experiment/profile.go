package experiment

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/google/pprof/profile"

	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/profdiff"
	"xidlab/internal/outfile"
)

const (
	alwaysProfiled = 3 // benchmarks, even if the budget is spent
	mostGrown      = 5 // functions of each
	profileRuns    = 4 // of each side, for a small slowdown: a CPU profile has 100 samples a second
)

// Explain sets Report.Changed of the benchmarks that fail in r. It profiles both sides of those whose time or
// allocations fail, worst first, and sets their Report.Profile and Report.MemoryProfile. It keeps the profiles in dir,
// or else below .git until the next call. A profile that cannot be taken becomes a note in the report; the only error
// is that of ctx.
func (e *Experiment) Explain(ctx context.Context, s *State, r *Result, dir string) error {
	if dir == "" {
		dir = e.Work + "-profiles"
		_ = os.RemoveAll(dir) // what stays is overwritten, or not referred to
	}
	var failing []*Report
	for i := range r.Benchmarks {
		if b := &r.Benchmarks[i]; b.Verdict == Fail && !b.Accepted {
			failing = append(failing, b)
		}
	}
	if err := e.findChanged(ctx, failing); err != nil {
		return err
	}
	failing = slices.DeleteFunc(failing, func(b *Report) bool {
		return b.slowdown() < e.Rule.Threshold && !slices.ContainsFunc(b.Exact, Exact.fails)
	})
	slices.SortStableFunc(failing, func(x, y *Report) int { return cmp.Compare(y.slowdown(), x.slowdown()) })
	for i, report := range failing {
		b := s.Subjects[slices.IndexFunc(s.Subjects, func(b *Subject) bool { return b.Benchmark == report.Benchmark })]
		for k, plan := range e.planProfiles(b, report) {
			to := [...]**Profile{&report.Profile, &report.MemoryProfile}[k]
			var err error
			if i >= alwaysProfiled && e.Left() < b.longCost() {
				report.Notes = append(report.Notes, "no time for a profile")
				break
			} else if *to, err = e.profile(ctx, b, plan, dir); err != nil {
				report.Notes = append(report.Notes, "no profile: "+err.Error())
				break
			}
		}
	}
	return ctx.Err()
}

// findChanged sets Report.Changed. It compares the symbols of the packages that markUnreached has left out.
func (e *Experiment) findChanged(ctx context.Context, failing []*Report) error {
	var pairs []string
	for _, b := range failing {
		if f := e.facts(b.Package); e.Reach && e.Base != "" && !f.identical && f.change == nil {
			pairs = append(pairs, b.Package)
		}
	}
	changes, err := e.sides.Changes(ctx, pairs)
	for _, b := range failing {
		change := cmp.Or(e.facts(b.Package).change, changes[b.Package])
		if change == nil {
			continue
		}
		for _, symbol := range change.Functions(function(b.Bench), e.uncalled(b.Benchmark)) {
			if name := profdiff.ShortName(symbol); !slices.Contains(b.Changed, name) {
				b.Changed = append(b.Changed, name)
			}
		}
	}
	return err
}

// A profilePlan says how to profile both sides of a benchmark.
type profilePlan struct {
	unit, sampleType string
	kind             string // cpu or mem
	args             []string
	iterations, runs int
}

// planProfiles returns a plan for the time, unless only the allocations fail, and one for those if they have grown.
func (e *Experiment) planProfiles(b *Subject, r *Report) (plans []profilePlan) {
	p := profilePlan{unit: "ns/op", sampleType: "cpu", kind: "cpu", iterations: b.Iterations, runs: 1}
	switch {
	case b.Long.Needless || b.Long.Obstacle != "":
	case b.Long.Iterations > 0 && !b.ByTime:
		p.iterations = b.Long.Iterations
	default:
		p.iterations = min(b.Iterations*max(int(sliceCount*cmp.Or(b.Long.Length, time.Second)/max(b.Cost, sliceCount*e.Slice)), 1), mostIterations)
	}
	// A gross slowdown fails before the counts are judged, so the samples serve too.
	compared := slices.Clone(r.Exact)
	for _, c := range counts {
		change, _ := c.compare(bySide(b.First), e.AllocTolerance)
		compared = append(compared, change)
	}
	if !slices.ContainsFunc(r.Exact, Exact.fails) || r.slowdown() >= 2*e.Rule.Threshold {
		if plans = append(plans, p); r.slowdown() < 1 && e.Left() > profileRuns*b.longCost() {
			plans[0].runs = profileRuns
		}
	}
	grown := slices.IndexFunc(compared, Exact.fails)
	if grown < 0 {
		return plans
	}
	p.unit, p.kind = compared[grown].Unit, "mem"
	p.sampleType = map[string]string{"B/op": "alloc_space", "allocs/op": "alloc_objects"}[p.unit]
	const samples = 100_000
	most := slices.MaxFunc(compared, func(x, y Exact) int { return cmp.Compare(x.B, y.B) }) // of bytes
	allocated := most.B * float64(p.iterations)
	p.args = []string{fmt.Sprint("-test.memprofilerate=", 1+int(allocated/samples))}
	return append(plans, p)
}

var unsafeInFileName = regexp.MustCompile(`[^\w.=-]+`)

func (e *Experiment) profile(ctx context.Context, b *Subject, plan profilePlan, dir string) (*Profile, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	profiles, err := e.takeProfiles(ctx, b, plan)
	if err != nil {
		return nil, err
	}
	out := &Profile{Unit: plan.unit}
	name := fmt.Sprintf("%.80s-%08x", unsafeInFileName.ReplaceAllString(b.Benchmark.String(), "_"), uint32(xxhash.Sum64String(fmt.Sprint(b.ID(), b.CPUs))))
	var sides [2]profdiff.Side
	dirs := map[string]bool{} // of the repository's code in the profiles
	for side, p := range profiles {
		out.Files[side] = filepath.Join(dir, strings.Join([]string{name, sideNames[side], plan.kind, "pprof"}, "."))
		if err := outfile.Pprof.Replace(out.Files[side], p.Write); err != nil {
			return nil, err
		}
		located := map[string]string{}
		for _, f := range p.Function {
			located[f.Filename] = e.sides.Trees[side].Locate(f.Filename)
			if file := located[f.Filename]; file != "" {
				dirs[path.Dir(file)] = true
			}
		}
		sides[side] = profdiff.Side{Profile: p, Locate: func(file string) string { return located[file] }}
	}
	if e.base != nil {
		functions := benchsource.PairFunctions([2]fs.FS{A: os.DirFS(e.base.Top), B: os.DirFS(e.base.Work)}, slices.Sorted(maps.Keys(dirs)))
		sides[A].Functions, sides[B].Functions = functions[A], functions[B]
	}
	grown, ops := profdiff.Grown(sides[A], sides[B], plan.sampleType), float64(plan.iterations)*float64(plan.runs)
	for _, g := range grown[:min(len(grown), mostGrown)] {
		if g.File == "" {
			g.Line = 0
		}
		out.Grew = append(out.Grew, Growth{g.Function, g.Callee, g.File, g.Line, g.Before / ops, g.After / ops, g.Was, g.Unchanged})
	}
	return out, nil
}

// takeProfiles runs the sides in turns, and merges the runs of each.
func (e *Experiment) takeProfiles(ctx context.Context, b *Subject, plan profilePlan) (merged [2]*profile.Profile, err error) {
	file := filepath.Join(e.sides.Scratch, "profile")
	args := append([]string{"-test." + plan.kind + "profile=" + file}, plan.args...)
	var runs [2][]*profile.Profile
	for i := range 2 * plan.runs {
		side := new(Block).Side(i % sliceCount)
		if _, err := e.longSample(ctx, b, side, e.First[0], plan.iterations, args...); err != nil {
			return merged, err
		}
		data, err := os.ReadFile(file)
		if err = cmp.Or(err, remove(file)); err != nil {
			return merged, err
		}
		p, err := profile.ParseData(data)
		if err != nil {
			return merged, err
		}
		runs[side] = append(runs[side], p)
	}
	if merged[A], err = profile.Merge(runs[A]); err == nil {
		merged[B], err = profile.Merge(runs[B])
	}
	return merged, err
}
