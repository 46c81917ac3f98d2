package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// list finds the benchmarks of both sides, and keeps the packages that have some.
func (e *Experiment) list(ctx context.Context) error {
	var found [2][]Benchmark
	var skipped [2][]Skipped
	for side := range found {
		if side == int(B) && e.Base == "" {
			found[B], skipped[B] = found[A], skipped[A]
			break
		}
		for _, t := range e.Targets {
			for _, p := range e.packages {
				if p.sides[side].path == "" {
					continue
				}
				list, skips, err := e.binary(Side(side), p.path, e.First[0]).List(ctx, p.path, t.Bench, t.CPUs)
				if err != nil {
					return fmt.Errorf("%s: %s: %w", e.trees[side].name, p.path, err)
				}
				for _, b := range list {
					if !slices.Contains(found[side], b) {
						found[side] = append(found[side], b)
					}
				}
				for _, s := range skips {
					if !hasSkipped(skipped[side], s.Benchmark) {
						skipped[side] = append(skipped[side], s)
					}
				}
			}
		}
	}
	var gone []Benchmark
	e.Benchmarks, e.New, gone = match(found[A], found[B])
	for _, s := range skipped[B] {
		if hasSkipped(skipped[A], s.Benchmark) {
			e.Skipped = append(e.Skipped, s)
		}
	}
	for _, b := range gone {
		if hasSkipped(skipped[B], b) {
			return fmt.Errorf("%v skips itself in the working tree, but not in %s: -bench with a pattern that leaves it out compares the others", b, e.trees[A].name)
		}
	}
	hint := "if it was renamed, -bench with a pattern that leaves it out compares the others"
	if len(gone) > 0 {
		return fmt.Errorf("%s in %s, but not in the working tree: %s", are(gone), e.trees[A].name, hint)
	}
	if len(e.New) > 0 && !e.AllowNew {
		return fmt.Errorf("%s in the working tree, but not in %s: %s; if it is new, -allow-new does", are(e.New), e.trees[A].name, hint)
	}
	if len(e.Benchmarks) == 0 {
		var patterns []string
		for _, t := range e.Targets {
			patterns = append(patterns, t.Bench)
		}
		text := "no benchmark of both sides matches " + strings.Join(slices.Compact(patterns), " or ")
		if n := len(e.Skipped); n > 0 {
			text += fmt.Sprintf(", but for %d that skip themselves, as %v does", n, e.Skipped[0].Benchmark)
		}
		return errors.New(text)
	}
	used := map[string]bool{}
	for _, b := range e.Benchmarks {
		used[b.Package] = true
	}
	for i, p := range e.packages {
		if !used[p.path] {
			e.packages[i].sides = [2]testPackage{} // keeps its number
		}
	}
	return nil
}

func hasSkipped(list []Skipped, b Benchmark) bool {
	return slices.ContainsFunc(list, func(s Skipped) bool { return s.Benchmark == b })
}

// match returns what both have, in the order of b, and what only one has.
func match(a, b []Benchmark) (both, onlyB, onlyA []Benchmark) {
	for _, x := range b {
		if slices.Contains(a, x) {
			both = append(both, x)
		} else {
			onlyB = append(onlyB, x)
		}
	}
	for _, x := range a {
		if !slices.Contains(b, x) {
			onlyA = append(onlyA, x)
		}
	}
	return both, onlyB, onlyA
}

// are begins a sentence about some benchmarks.
func are(list []Benchmark) string {
	switch n := len(list); n {
	case 1:
		return list[0].String() + " is"
	case 2:
		return fmt.Sprintf("%v and %v are", list[0], list[1])
	default:
		return fmt.Sprintf("%v and %d others are", list[0], n-1)
	}
}
