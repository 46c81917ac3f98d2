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
		families := c.families(cases)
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

func (c *Card) families(cases []rank.Case) (families []string) {
	for _, b := range cases {
		families = addOnce(families, c.storeName(b))
	}
	return families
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

// Warnings returns everything about this run that limits its verdict or its short table. Every output has them all.
func (c *Card) Warnings() (warnings []string) {
	add := func(applies bool, sentence string) {
		if applies {
			warnings = append(warnings, sentence)
		}
	}
	// those adds a sentence that has the selected variants in place of its %s.
	those := func(selected func(*Line) bool, sentence string) {
		list := names(only(c.Lines, selected))
		if len(list) == len(c.Lines) && len(list) > 2 {
			list = []string{"all variants"}
		}
		add(len(list) > 0, fmt.Sprintf(sentence, format.List(list, "and")))
	}
	settings, designs := c.deciding(), c.run.Designs.Notes(names(c.Lines))
	add(c.facts.Baseline != "" && c.facts.Baseline != c.Baseline && c.Baseline != "",
		c.facts.Baseline+" has no figures, so the baseline is "+c.Baseline+".")
	add(len(c.choice.basis) > 0 && !slices.Equal(settings, c.choice.basis),
		"The baseline has not run all workloads of the ranking, so the speed-ups cover only a part; name another one.")
	warnings = append(warnings, NoFinalist(c.run)...)
	those(func(l *Line) bool { return !l.Failed && !c.run.Partial && settings != nil && !l.has(settings) },
		"There is no speed-up for %s, which did not run these workloads in full.")
	add(len(c.run.Checks) == 0, "This run did not check correctness.")
	those(func(l *Line) bool { return !l.Failed && l.Check != nil && !l.Check.Passed() },
		"The check of %s was vacuous, as hardly any operations overlapped: run xbench check.")
	add(len(c.run.Endurance) == 0 && c.run.Scorecard, "This run did not look for growth or stalls.")
	those(func(l *Line) bool { return l.Verdict() == Undecided && l.Endurance.Limited },
		"The process was throttled or short of memory, which leaves %s undecided; "+
			"raise its limits, or stop other programs.")
	those(func(l *Line) bool { return l.Verdict() == Undecided && !l.Endurance.Limited },
		"Growth and stalls are undecided for %s; give a longer -endure, such as 1m.")
	cause := "not every variant ran in the store."
	if len(c.cases[Store]) == 0 {
		cause = "this run has no figures from the store."
	}
	add(c.run.Scorecard && c.run.RanksByStore && len(c.choice.basis) > 0 && !c.byStore(c.choice.basis),
		"The ranking uses microbenchmarks, because "+cause)
	for _, l := range c.Lines {
		lacks := c.lacks(l)
		add(len(lacks) > 0, l.Variant+" lacks "+strings.Join(lacks, ", ")+", so it skips that work.")
	}
	cases := slices.Concat(c.casesOf(settings), c.named)
	add(slices.ContainsFunc(cases, gcOff), "The Go GC was off, which favours variants that allocate.")
	add(slices.ContainsFunc(c.named, func(b rank.Case) bool { return rank.Unequal(c.run, b.Row) }), rank.UnequalWork)
	add(slices.ContainsFunc(cases, func(b rank.Case) bool {
		return !b.Row.About().Kind.OnStore() && !c.onStoreStage() && rank.Oversubscribed(c.run, b.Row.Threads)
	}), "The threads shared CPUs, so the figures include scheduling delays.")
	add(slices.ContainsFunc(c.Standings(), func(s Standing) bool { return s.Speedup.Unreliable }), unreliableMark)
	return slices.Concat(warnings, format.Unsaid(designs, c.run.Designs.ModelNote(names(c.Lines))),
		rank.Conflicts(c.run), rank.Conflicts(c.run.StoreRun()), c.run.Caveats)
}

const unreliableMark = "? marks threads that often waited for a CPU."

func gcOff(b rank.Case) bool { return b.Row.GC == "off" }

// Disclaimer has the limits that every run has, in one line. Without a short table, it also stands for the table's
// daggers and checks.
func (c *Card) Disclaimer() string {
	models, checks := sentences(c.run.Designs.ModelNote(names(c.Lines))...), ""
	if c.focus() == nil {
		return sentences(models, sentences(CheckNotes(c.run.Checks)...))
	}
	if len(only(c.Lines, c.isModel)) > 1 {
		models = "Our models."
	}
	if models != "" {
		models = "†" + models
	}
	if len(c.run.Checks) > 0 {
		checks = "Checks are no proof."
	}
	return sentences(models, checks)
}

// Limits returns the sentences that follow the whole table. They include the curve over work.
func (c *Card) Limits() (limits []string) {
	if own := c.adoptable(); !c.Swept() && len(c.values()) > 0 && own.choice.leader() != nil {
		cases := c.values()[0].cases[Store]
		limits = slices.Concat([]string{"The gain depends on work, the CPU time of your transactions, here added to " +
			cases[0].Row.Workload + " on " + threadsOf(cases, "worker") + "."}, own.verdicts(),
			[]string{CPULimit(c.run, mostThreads(cases))})
	}
	limits = slices.Concat(limits, present(rank.MissingFeatures(c.run, names(c.Lines), false)),
		CheckNotes(c.run.Checks), c.run.Designs.ModelNote(names(c.Lines)))
	if slices.ContainsFunc(c.cases[Trace], func(b rank.Case) bool { return b.Row.About().Reduces != "" }) {
		limits = append(limits, "A reduced trace has no savepoints or SSI.")
	}
	if slices.ContainsFunc(c.cases[Alone], gcOff) {
		limits = append(limits, "gc off favours variants that allocate.")
	}
	if len(c.run.Endurance) > 0 {
		limits = append(limits, "A verdict covers only the length of its run.")
	}
	if cpus := rank.CPUs(c.run); cpus > 0 {
		limits = append(limits, "Nothing was measured beyond "+format.Plural(cpus, "CPU")+".")
	}
	return limits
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
