package experiment

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xidlab/harness/gate/internal/profdiff"
	"xidlab/harness/gate/internal/watch"
	"xidlab/internal/format"
)

// watchInputs finds the benchmarks with unchanged code that could open a file which differs between the sides, but do
// not. Many libraries can open files, and measuring all their benchmarks would exceed the budget.
//
// For example, a benchmark reads testdata/a.json, and the change edits the README. The benchmark runs once, while the
// kernel records what is opened. Both sides have the same a.json, so they run the same code on the same input.
//
// That run is as long as a long sample, if a third of the budget allows it, and never shorter than a short one. So it
// opens every file that a measurement of that length would.
func (e *Experiment) watchInputs(ctx context.Context) error {
	var suspects []*candidate
	for _, g := range e.groups {
		for _, c := range g.candidates {
			if c.compared() && c.opener.Function != "" {
				suspects = append(suspects, c)
			}
		}
	}
	e.clearSuspects(ctx, slices.DeleteFunc(slices.Clone(suspects), func(c *candidate) bool { return !c.opener.Watchable }))
	var openers []string
	for _, c := range suspects {
		if c.opensFiles {
			openers = append(openers, profdiff.ShortName(c.opener.Function))
		}
	}
	if len(openers) > 0 {
		slices.Sort(openers)
		e.note(inFull + "they can open a file that differs between the sides: see " + format.First(slices.Compact(openers), 3))
	}
	return ctx.Err()
}

// clearSuspects marks those as unaffected that open only equal files. After any failure, a benchmark stays suspect.
func (e *Experiment) clearSuspects(ctx context.Context, suspects []*candidate) {
	if len(suspects) == 0 {
		return
	}
	inputs := e.watchTrees()
	if inputs == nil {
		return
	}
	defer inputs.close()
	// Package testing raises the count in steps, so a run takes up to twice its length.
	runs, reserve := time.Duration(len(suspects)*len(inputs.trees)), e.Left()/2
	length := max(min(e.Left()/3/runs/2, e.Long), e.Slice).Round(time.Microsecond)
	cleared := 0
	for _, c := range suspects {
		// Most inputs are opened before the first iteration, which shows a difference at little cost.
		if e.Left() > reserve && e.opensOnlyEqualFiles(ctx, c, inputs, 0) && e.opensOnlyEqualFiles(ctx, c, inputs, length) {
			c.exposure, c.opensFiles = unaffected, false
			cleared++
		}
	}
	if cleared > 0 {
		e.note(fmt.Sprintf("%s with unchanged code can open files, but opened none that differs in a run of %v",
			format.Plural(cleared, "benchmark"), length.Round(time.Millisecond)))
	}
}

// watchedTrees are the sides whose opened files are recorded.
type watchedTrees struct {
	tops  [2]string
	trees map[Side]*watch.Tree
	equal map[string]bool // the names that were compared, and found equal
}

// watchTrees returns nil if the system cannot watch the files, or if a symbolic link differs.
func (e *Experiment) watchTrees() *watchedTrees {
	w := &watchedTrees{tops: [2]string{A: e.base.Top, B: e.base.Work}, trees: map[Side]*watch.Tree{}, equal: map[string]bool{}}
	// Opening a missing file leaves no record. So if the base may have a file that the working tree lacks, it runs too.
	sides := []Side{B}
	if slices.ContainsFunc(e.base.Changed, func(name string) bool {
		old, errOld := os.Lstat(filepath.Join(e.base.Top, name))
		now, errNow := os.Lstat(filepath.Join(e.base.Work, name))
		return errOld == nil && (errNow != nil || !old.Mode().IsRegular() || !now.Mode().IsRegular())
	}) {
		sides = append(sides, A)
	}
	for _, side := range sides {
		tree, err := watch.New(w.tops[side])
		if err == nil {
			w.trees[side] = tree
		}
		if err != nil || slices.ContainsFunc(tree.Links, func(name string) bool { return !watch.Same(w.tops, name) }) {
			w.close()
			return nil
		}
	}
	return w
}

func (w *watchedTrees) close() {
	for _, tree := range w.trees {
		tree.Close()
	}
}

// opensOnlyEqualFiles runs a benchmark on each watched side. The length 0 stands for one iteration.
func (e *Experiment) opensOnlyEqualFiles(ctx context.Context, c *candidate, w *watchedTrees, length time.Duration) bool {
	for side, tree := range w.trees {
		if _, err := tree.Opened(); err != nil { // this forgets what the gate itself has opened
			return false
		}
		r := e.lookRunner(side, []*candidate{c}, e.First[0])
		r.timeout += 4 * length
		if _, err := r.sample(ctx, c.Benchmark, query{length: length}.benchtime()); err != nil {
			return false
		}
		opened, err := tree.Opened()
		if err != nil {
			return false
		}
		for name := range opened {
			if !w.equal[name] && !watch.Same(w.tops, name) {
				return false
			}
			w.equal[name] = true
		}
	}
	return true
}
