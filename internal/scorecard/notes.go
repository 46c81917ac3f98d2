package scorecard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// Method says what the measured settings contain.
func (c *Card) Method() string {
	var parts []string
	for s, cases := range c.cases {
		if len(cases) == 0 {
			continue
		}
		var families []string
		for _, b := range cases {
			families = addOnce(families, c.storeName(b))
		}
		what, row := format.First(families, 3), cases[0].Row
		if len(families) > 3 && !(c.ownMix && Setting(s) == Store) {
			what = fmt.Sprintf("geometric mean of %d workload families", len(families))
		}
		conditions := threadsOf(cases, "thread") + ", " + row.Mode()
		switch rows, sized := row.Param("rows"); Setting(s) {
		case Alone:
			what = "only the manager, " + what
		case Trace, Sessions:
			if len(c.cases[Alone]) > 0 {
				conditions = "" // those of Alone
			}
		case Store:
			if c.Swept() {
				what = "a sweep has no mean"
			}
			if conditions = threadsOf(cases, "worker"); c.ownMix {
				conditions += ", " + row.Mode()
			} else if sized {
				conditions = format.Group(rows, ",") + " rows, " + conditions
			}
		}
		parts = append(parts, fmt.Sprintf("%v: %s.", Setting(s), strings.Join(present(what, conditions), "; ")))
	}
	return strings.Join(parts, " ")
}

// storeName names the family of a case. A mix of the user's in the store keeps its parameters.
func (c *Card) storeName(b rank.Case) string {
	if c.ownMix && b.Row.About().Kind.OnStore() {
		return b.Row.FullName()
	}
	return b.Row.Workload
}

func caseNames(cases []rank.Case) (names []string) {
	for _, b := range cases {
		names = addOnce(names, b.Row.FullName())
	}
	return names
}

// threadsOf counts the threads of some cases, as in "2 and 256 workers".
func threadsOf(cases []rank.Case, noun string) string {
	var counts []string
	for _, b := range cases {
		counts = addOnce(counts, strconv.Itoa(b.Row.Threads))
	}
	if len(counts) == 1 {
		return format.Plural(cases[0].Row.Threads, noun)
	}
	return format.List(counts, "and") + " " + noun + "s"
}

func addOnce(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// Caveats returns the limits of the card, the most important first.
func (c *Card) Caveats() (caveats []string) {
	var incomplete, limited []string
	undecided, unreliable := false, false
	for _, l := range c.Lines {
		if l.Verdict() == Undecided && l.Endurance.Limited {
			limited = append(limited, l.Variant)
		} else if l.Verdict() == Undecided {
			undecided = true
		}
		unreliable = unreliable || slices.ContainsFunc(l.Speedups[:], func(s Speedup) bool { return s.Unreliable })
		if lacks := c.lacks(l); len(lacks) > 0 {
			incomplete = append(incomplete, l.Variant+" lacks "+strings.Join(lacks, ", "))
		}
	}
	add := func(applies bool, sentence string) {
		if applies {
			caveats = append(caveats, sentence)
		}
	}
	caveats = slices.Concat(CheckNotes(c.run.Checks), c.run.Designs.Notes(names(c.Lines)))
	cause := "not every variant ran in the store."
	if len(c.cases[Store]) == 0 {
		cause = "this run has no figures from the store."
	}
	add(c.run.RanksByStore && len(c.choice.basis) > 0 && !c.byStore(c.choice.basis),
		"The ranking uses microbenchmarks, because "+cause)
	add(len(c.run.Checks) == 0, "This run did not check correctness.")
	add(len(c.run.Endurance) == 0, "This run did not look for growth or stalls.")
	add(len(limited) > 0, "The process was throttled or short of memory, which leaves "+format.First(limited, 3)+
		" undecided; raise its limits, or stop other programs.")
	add(undecided, "For undecided, try a longer -endure, such as 1m.")
	add(len(incomplete) > 0, strings.Join(incomplete, "; ")+": that work is skipped, and alone has only what every variant ran.")
	gcOff := func(b rank.Case) bool { return b.Row.GC == "off" }
	add(slices.ContainsFunc(slices.Concat(c.cases[Alone], c.named), gcOff), "gc off favours variants that allocate.")
	add(slices.ContainsFunc(c.named, func(b rank.Case) bool { return rank.Unequal(c.run, b.Row) }), rank.UnequalWork)
	add(unreliable, "? marks threads that often waited for a CPU.")
	caveats = append(caveats, c.run.Caveats...)
	add(c.objections() != "", c.adoptable().worstCase())
	add(len(c.run.Endurance) > 0, "A verdict covers only the length of its run.")
	add(rank.CPUs(c.run) > 0, "Nothing was measured beyond "+format.Plural(rank.CPUs(c.run), "CPU")+".")
	return present(caveats...)
}

// lacks returns the missing capabilities for which a variant skipped any work.
func (c *Card) lacks(l *Line) (lacks []string) {
	if l.Endurance != nil {
		lacks = slices.Clone(l.Endurance.Lacks)
	}
	for _, s := range c.run.Skipped {
		if s.Variant == l.Variant && s.Lacks != format.PlainCalls { // the recommendation names that
			lacks = append(lacks, s.Lacks)
		}
	}
	rows := c.run.Headline()
	for _, row := range rows {
		if row.Variant == l.Variant {
			lacks = append(lacks, row.Lacks(rows...)...)
		}
	}
	for i := range lacks {
		lacks[i] = strings.TrimPrefix(lacks[i], "core.")
	}
	slices.Sort(lacks)
	return slices.Compact(lacks)
}
