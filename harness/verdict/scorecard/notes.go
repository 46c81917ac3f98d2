package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/internal/rank"
	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Warnings returns everything about this run that limits its verdict or its short table. Every output has them all.
func Warnings(v *verdict.Verdict) []string {
	r, named, variants := v.Run, v.Run.Facts.Baseline, verdict.Names(v.Lines)
	// about returns a sentence that has the selected variants in place of its %s.
	about := func(selected func(*verdict.Line) bool, sentence string) string {
		list := those(v, selected)
		all := len(list) == len(v.Lines) && len(list) > 2
		return when(len(list) > 0, fmt.Sprintf(sentence, cmp.Or(when(all, "all variants"), and(list))))
	}
	basis, cases := v.Choice.Basis, slices.Concat(v.Scope.Cases, v.Named)
	list := []string{
		about(func(l *verdict.Line) bool { return slices.Contains(r.Facts.Excluded, l.Variant) },
			"The violation of %s is from another file, such as that of explore -save; see the folder's report."),
		when(named != "" && named != v.Baseline && v.Baseline != "",
			named+" has no figures, so the baseline is "+v.Baseline+"."),
		when(len(basis) > 0 && !slices.Equal(v.Scope.Settings, basis),
			"The baseline has not run all workloads of the ranking, so the speed-ups cover only a part; "+
				"those of the ranking need another baseline."),
		about(func(l *verdict.Line) bool { return !l.Failed && !r.Partial && v.Scope.Cases != nil && l.Speedup == nil },
			"There is no speed-up for %s, which did not run these workloads in full."),
		when(len(r.Checks) == 0, "This run did not check correctness."),
		about(func(l *verdict.Line) bool { return l.Checked() == verdict.Vacuous },
			"The check of %s was vacuous, as hardly any operations overlapped: run xbench check."),
		about(func(l *verdict.Line) bool { return l.Check != nil && !l.Failed && l.Unguarded() },
			"The check of %s does not show "+format.NoVacuumCheck+"."),
		when(len(r.Endurance) == 0 && r.Scorecard, "This run did not look for growth or stalls."),
		about(func(l *verdict.Line) bool { return l.Health() == verdict.Undecided && l.Endurance.Limited },
			"The process was throttled or short of memory, which leaves %s undecided; "+
				"raise its limits, or stop other programs."),
		about(func(l *verdict.Line) bool { return l.Health() == verdict.Undecided && !l.Endurance.Limited },
			"Growth and stalls are undecided for %s; give a longer -endure, such as 1m."),
		when(r.Scorecard && len(basis) > 0 && !slices.Contains(basis, verdict.Store),
			"The ranking uses microbenchmarks, because "+cmp.Or(when(v.Columns[verdict.Store].Cases == nil,
				"this run has no figures from the store."), "not every variant ran in the store.")),
	}
	inRows := map[string][]string{}
	for row, capabilities := range measured.Lacking(r.Headline()) {
		inRows[row.Variant] = append(inRows[row.Variant], capabilities...)
	}
	for _, l := range v.Lines {
		lacks := strings.Join(lacks(r, l, inRows[l.Variant]), ", ")
		list = append(list, when(lacks != "", l.Variant+" lacks "+lacks+", so it skips that work."))
	}
	shared := func(row *measured.Row) bool { return !row.Facts.Kind.OnStore() && rank.Oversubscribed(r, row.Threads) }
	list = append(list,
		when(slices.ContainsFunc(cases, gcOff), gcWasOff),
		when(slices.ContainsFunc(v.Named, func(row *measured.Row) bool { return rank.Unequal(r, row) }),
			rank.UnequalWork),
		when(!v.OnStage(v.Scope) && slices.ContainsFunc(cases, shared), sharedCPUs),
		when(r.Busy && reliability(v) == "", "The machine was busy during a part of the run; ? marks any figure that "+
			"this has spoiled."),
		when(v.Focus() != nil && slices.ContainsFunc(v.Focus().Standings, unreliable), unreliableMark))
	return slices.Concat(present(list...), format.Unsaid(r.Designs.Notes(variants), r.Designs.ModelNote(variants)),
		rank.Conflicts(r), rank.Conflicts(r.StoreRun()), r.Caveats)
}

const (
	unreliableMark = "? marks threads that often waited for a CPU, or external load."
	gcWasOff       = "The Go GC was off, which favours variants that allocate."
	sharedCPUs     = "The threads shared CPUs, so the figures include scheduling delays."
)

func unreliable(l *verdict.Line) bool { return l.Speedup != nil && l.Speedup.Unreliable }

func gcOff(row *measured.Row) bool { return row.GC == "off" }

// lacks returns the missing capabilities for which a variant skipped any work. inRows has those of its rows.
func lacks(r *measured.Run, l *verdict.Line, inRows []string) []string {
	lacks := slices.Concat(cmp.Or(l.Endurance, new(measured.Endurance)).Lacks, inRows)
	for _, s := range r.Skipped {
		if s.Variant == l.Variant && s.Lacks != format.PlainCalls && s.Lacks != format.Vacuum { // said elsewhere
			lacks = append(lacks, s.Lacks)
		}
	}
	for i := range lacks {
		lacks[i] = strings.TrimPrefix(lacks[i], "core.")
	}
	return slices.Compact(slices.Sorted(slices.Values(lacks)))
}

// Disclaimer has the limits that every run has, in one line. Without a short table, it also stands for the table's
// daggers and checks.
func Disclaimer(v *verdict.Verdict) string {
	if v.Focus() == nil {
		return sentences(append(v.Run.Designs.ModelNote(verdict.Names(v.Lines)), CheckNotes(v.Run.Checks)...)...)
	}
	return sentences(modelsNote(v), when(len(v.Run.Checks) > 0, "Checks are no proof."))
}

// modelsNote explains the daggers of the short table.
func modelsNote(v *verdict.Verdict) string {
	models := sentences(v.Run.Designs.ModelNote(verdict.Names(v.Lines))...)
	if len(those(v, func(l *verdict.Line) bool { return isModel(v, l) })) > 1 {
		models = "Our models."
	}
	return when(models != "", "†"+models)
}

// Limits returns the sentences that follow the whole table. They include the curve over work.
func Limits(v *verdict.Verdict) (limits []string) {
	r, variants := v.Run, verdict.Names(v.Lines)
	if !v.Swept && len(v.Values) > 0 && v.Leader != nil {
		s := v.Values[0].Columns[verdict.Store]
		limits = slices.Concat([]string{"The gain depends on work, the CPU time of your transactions, here added to " +
			and(format.Distinct(s.Cases, workloadOf(v))) + " on " + Threads(s, "worker") + "."}, values(v),
			[]string{CPULimit(s.CPUs)})
	}
	reduced := func(row *measured.Row) bool { return row.Facts.Reduces != "" }
	return present(slices.Concat(limits, []string{rank.MissingFeatures(r, variants, false)},
		CheckNotes(r.Checks), r.Designs.ModelNote(variants), []string{
			when(slices.ContainsFunc(v.Columns[verdict.Trace].Cases, reduced),
				"A reduced trace has no savepoints or SSI."),
			when(slices.ContainsFunc(v.Columns[verdict.Alone].Cases, gcOff), "gc off favours variants that allocate."),
			when(len(r.Endurance) > 0, "A verdict covers only the length of its run."),
			when(rank.CPUs(r) > 0, "Nothing was measured beyond "+format.Plural(rank.CPUs(r), "CPU")+"."),
		})...)
}

// CPULimit qualifies a curve over work. With more CPUs, a lock can limit longer transactions too.
func CPULimit(cpus int) string { return "This curve holds for " + format.Plural(cpus, "CPU") + "." }

// CheckNotes says what the short checks without a violation show.
func CheckNotes(checks []measured.Check) (notes []string) {
	var operations []int
	var sizes []evidence.Checked
	var vacuous []string
	for _, c := range checks {
		if c.Passed() {
			operations = append(operations, c.Operations)
			sizes = append(sizes,
				evidence.Checked{Workers: c.Workers, Readers: c.Readers, ReaderAge: c.ReaderAge, Ages: c.Ages})
		} else if c.Violation == "" {
			vacuous = append(vacuous, c.Variant)
		}
	}
	if n := len(operations); n > 0 {
		who := cmp.Or(when(n < len(checks), fmt.Sprintf("on %d of %d variants", n, len(checks))), "per variant")
		who += evidence.Reach(sizes)
		notes = append(notes, fmt.Sprintf("No violation in at least %s operations %s; xbench explore checks more.",
			format.Compact(slices.Min(operations)), who))
	}
	return present(append(notes, when(len(vacuous) > 0, "The check of "+format.First(vacuous, 3)+
		" was vacuous, as hardly any operations overlapped: run xbench check."))...)
}
