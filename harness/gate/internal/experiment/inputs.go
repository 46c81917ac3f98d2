package experiment

import (
	"context"
	"errors"
	"fmt"
	"maps"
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
// That run is as long as a long sample if the budget allows it, and never shorter than a short one. So it opens every
// file that a measurement of that length would.
func (e *Experiment) watchInputs(ctx context.Context) error {
	var suspects []*candidate
	var unwatchable []string
	for _, g := range e.groups {
		for _, c := range g.candidates {
			switch {
			case !c.compared() || c.opener.Function == "":
			case c.opener.Watchable:
				suspects = append(suspects, c)
			default:
				unwatchable = append(unwatchable, profdiff.ShortName(c.opener.Function))
			}
		}
	}
	e.noteInFull("they can look at files that may differ between the sides, in ", unwatchable)
	if len(suspects) == 0 {
		return nil
	}
	sides, err := watch.NewSides([2]string{A: e.base.Top, B: e.base.Work})
	if err != nil {
		e.note(inFull + "they can open files, which the gate cannot watch: " + err.Error())
		return nil
	}
	defer sides.Close()
	e.clearSuspects(ctx, suspects, sides)
	return ctx.Err()
}

// noteInFull ends a cause with the first names, if there are any.
func (e *Experiment) noteInFull(cause string, names []string) {
	if len(names) > 0 {
		e.note(inFull + cause + format.First(slices.Compact(slices.Sorted(slices.Values(names))), 3))
	}
}

// clearSuspects marks those as unaffected that open only equal files. After any failure, a benchmark stays suspect.
func (e *Experiment) clearSuspects(ctx context.Context, suspects []*candidate, sides *watch.Sides) {
	length, reserve := e.planWatch(suspects, len(sides.Trees))
	var differing, unwatched []string
	cleared := 0
	for _, c := range suspects {
		file, err := "", errTimeUp
		if e.Left() > reserve { // most inputs are opened before the first iteration, where a difference shows at little cost
			file, err = e.differingInput(ctx, c, sides, 0)
		}
		if file == "" && err == nil {
			file, err = e.differingInput(ctx, c, sides, length)
		}
		switch {
		case err != nil:
			unwatched = append(unwatched, c.String())
		case file != "":
			differing = append(differing, file)
		default:
			c.exposure, c.opensFiles = unaffected, false
			cleared++
		}
	}
	e.noteInFull("they open a file that differs between the sides: ", differing)
	e.noteInFull("they can open files, and the run that watches those failed or had no time: ", unwatched)
	if cleared == 0 {
		return
	}
	text := fmt.Sprintf("%s with unchanged code can open files, but opened none that differs in a run of %v",
		format.Plural(cleared, "benchmark"), length.Round(time.Millisecond))
	if length < e.Long {
		text += "; a file that is opened later is missed, and a larger -budget makes that run longer"
	}
	e.note(text)
}

// planWatch returns the length of each watched run, and the part of the budget that must stay. The changed benchmarks keep
// what they need, up to two thirds of it. The first look keeps a tenth.
func (e *Experiment) planWatch(suspects []*candidate, sides int) (length, reserve time.Duration) {
	others := e.listedRound()
	var overhead time.Duration
	for _, c := range suspects {
		others -= e.blockCost(c)
		overhead += 2 * c.sides[B].cost
	}
	left := e.Left()
	reserve = min(left/10+2*ampleBlocks*others, left/3*2)
	each := ((left-reserve)/time.Duration(sides) - overhead) / time.Duration(len(suspects))
	// Package testing raises the count in steps, so a run takes longer than its length.
	return max(min(each/3*2, e.Long), e.Slice).Round(time.Microsecond), reserve
}

// differingInput runs a benchmark on each watched side, and returns a file that it has opened and that differs, or "".
// The length 0 stands for one iteration.
func (e *Experiment) differingInput(ctx context.Context, c *candidate, sides *watch.Sides, length time.Duration) (string, error) {
	for side, tree := range sides.Trees {
		_, forgotten := tree.Opened() // by the gate itself
		r := e.lookRunner(Side(side), []*candidate{c}, e.First[0])
		r.timeout += e.Slice + 4*length
		_, failure := r.sample(ctx, c.Benchmark, query{length: length}.benchtime())
		opened, err := tree.Opened()
		if err := errors.Join(forgotten, failure, err); err != nil {
			return "", err
		}
		for _, name := range slices.Sorted(maps.Keys(opened)) {
			if !sides.Same(name) {
				return name, nil
			}
		}
	}
	return "", nil
}
