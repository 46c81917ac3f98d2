package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/rank"
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// Recommendation returns the verdict in paragraphs. The first gives the choice and its gain, and can be quoted alone.
// The steps between the main designs and the price of the gain follow, and the response times or the values of a sweep.
// Then come doubts, ties and missing features, the variants that are ruled out, and the choice's worst case.
func Recommendation(v *verdict.Verdict) []string {
	further := changes(v)
	if opensWithChange(v) {
		further = further[1:]
	}
	paragraphs := slices.Concat([]string{Headline(v), besideReader(v), pauses(v), sentences(further...), steps(v), price(v)},
		responses(v), gaps(v))
	lacks := rank.MissingFeatures(v.Run, verdict.Names(v.Lines), true)
	about := []string{reliability(v), precision(v), lacks, featured(v), otherClass(v)}
	if v.Swept {
		class := those(v, func(l *verdict.Line) bool { return l.Timestamps })
		paragraphs, about = append(paragraphs[:2], values(v)...), []string{reliability(v), lacks,
			when(0 < len(class) && len(class) < len(v.Lines), "All variants but "+and(class)+" need xids in the rows.")}
	}
	about = append(about, usersDesign(v), addPipeline(v), leftOut(v))
	last := sentences(objections(v), worstCase(v), addWork(v), commitTimes(v))
	return present(append(paragraphs, sentences(about...), last, manyCores(v), omitted(v))...)
}

// reliability names what casts doubt on the headline's figure.
func reliability(v *verdict.Verdict) string {
	doubt := v.Gain != nil && v.Gain.Unreliable
	if v.Run.Busy && (doubt || !v.Run.Facts.MarksLoad) {
		return "These figures are unreliable, because the machine was busy."
	}
	return when(doubt, "These figures are unreliable, because threads often waited for a CPU.")
}

// precision says how far the ranking can be trusted.
func precision(v *verdict.Verdict) string {
	switch {
	case v.Choice.Outcome == verdict.FewSamples:
		remedy := when(len(v.Named) > 0, "allow a longer -duration, or ")
		return fmt.Sprintf("A ranking needs %d samples, not %d: %sgive -slices %[1]d.", v.Choice.Needed,
			v.Choice.Rounds, remedy)
	case v.Repeat != nil:
		return imprecision(v)
	default:
		return when(len(tied(v)) > 1, settingsOf(tied(v), "and")+" tie.")
	}
}

func tied(v *verdict.Verdict) []string {
	return those(v, func(l *verdict.Line) bool { return l.Tied && !l.Folded })
}

// mostRounds is how many samples of a case a longer -duration can give. Beyond that, it only lengthens them.
const mostRounds = 100

// imprecision takes the place of a tie that lacks evidence, and names the run that should decide it. It is "" otherwise.
func imprecision(v *verdict.Verdict) string {
	if v.Repeat == nil || v.Choice.Outcome == verdict.FewSamples {
		return ""
	}
	flags := fmt.Sprintf("-duration %dm", v.Repeat.Minutes)
	if len(v.Named) > 0 && v.Repeat.Rounds > mostRounds {
		flags += fmt.Sprint(" -slices ", v.Repeat.Rounds)
	}
	if opensWithDoubt(v) {
		return "Telling " + settingsOf(tied(v), "and") + " apart needs about " + flags + "."
	}
	return "This run cannot tell " + settingsOf(tied(v), "and") + " apart; " + flags + " should."
}

// featured ranks the variants that can do everything.
func featured(v *verdict.Verdict) string {
	switch ch := v.Featured; {
	case len(ch.Chosen) == 0:
		return ""
	case ch.Outcome == verdict.FewSamples:
		return "Among the others, " + ch.Chosen[0] + " leads."
	case ch.Outcome == verdict.AllTie && v.FeaturedImprecise:
		return "This run cannot tell the others apart."
	case ch.Outcome == verdict.AllTie:
		return "The others all tie."
	}
	return "If you need one of these, choose " + format.List(v.Featured.Chosen, "or") + "."
}

// compared words a figure, and names its workloads if they are not those of the headline.
func compared(v *verdict.Verdict, f *verdict.Figure) string {
	return f.Of + " has " + times(f, f.Unreliable) + " the throughput of " + f.Over +
		when(!slices.Equal(f.Settings, v.Scope.Settings), " "+where(v, f.Scope))
}

// otherClass compares the choice with the best design of the other class, if the run has both.
func otherClass(v *verdict.Verdict) string {
	switch best := v.OtherClass; {
	case v.WithXids != nil: // a user's engine may do more than its adapter
		features := when(best.Lacks == "" && !v.Leader.Adapted, " and more features")
		return compared(v, v.WithXids) + features + ", but needs xids in the rows."
	case v.Leader == nil, v.Leader.Timestamps, those(v, func(l *verdict.Line) bool { return l.Timestamps }) == nil:
		return ""
	case best == nil:
		return v.Leader.Variant + " needs xids in the rows."
	}
	return "For rows without xids, choose " + v.OtherClass.Variant + "."
}

// usersDesign compares the choice with the user's first design, unless the headline has done so.
func usersDesign(v *verdict.Verdict) string {
	if v.Own == nil || !v.Swept && v.OverOwn == nil {
		return ""
	}
	hint := "For the gains over your design, give -baseline " + v.Own.Variant + "."
	if v.Swept {
		return hint
	}
	return compared(v, v.OverOwn) + ". " + hint
}

// addPipeline says how to get the built-in design of the user's class into a run that lacks it.
func addPipeline(v *verdict.Verdict) string {
	const builtIn = "pipeline"
	switch l := v.Line(builtIn); {
	case !v.Timestamps, l != nil && !l.Adapted:
		return ""
	case l != nil:
		return "Your engine replaces the built-in " + builtIn + "; to compare them, rename it with -with NAME=PACKAGE."
	}
	return "To compare your engine with the built-in one of its class, add " + builtIn + " to -variant."
}

// leftOut names the workloads that the user has asked for, and that do not count.
func leftOut(v *verdict.Verdict) string {
	var counted []string
	for _, s := range v.Choice.Basis {
		counted = append(counted, format.Distinct(v.Columns[s].Cases, (*measured.Row).FullName)...)
	}
	left := verdict.Only(format.Distinct(v.Named, (*measured.Row).FullName), func(name string) bool {
		return !slices.Contains(counted, name)
	})
	left = present(append(left, when(v.OwnMix && len(v.Run.Store) > 0, "the store's default workloads"))...)
	return when(len(left) > 0 && len(counted) > 0, "The ranking leaves out "+and(left)+".")
}

// Objection says why a variant is not recommended, such as "grows by 16 bytes per transaction", or is "".
func Objection(l *verdict.Line) string {
	if e := l.Endurance; l.Health() == verdict.Grows {
		return "grows " + when(e.Capped, "to the -memory-cap, ") + "by " + format.Significant(e.BytesPerTxn, 2) +
			" bytes per transaction"
	}
	return cmp.Or(when(l.Failed, "violates the contract"), when(l.Health() == verdict.Stalls, "stalls its horizon"))
}

func objections(v *verdict.Verdict) string {
	var list []string
	for _, l := range verdict.Only(v.Lines, func(l *verdict.Line) bool { return !l.Eligible() }) {
		list = append(list, l.Variant+" "+Objection(l))
	}
	return when(len(list) > 0, "Not recommended: "+and(list)+".")
}

// worstCase names the scope of the worst figure, and a case outside that scope if it is lower still.
func worstCase(v *verdict.Verdict) string {
	loss := func(f *verdict.Figure, of string, workersAreKnown bool) string {
		workload, noun := f.Cases[0].FullName(), "thread"
		if f.InStore() {
			workload, noun = workloadOf(v)(f.Cases[0]), "worker"
		}
		return fmt.Sprintf("%s %s %s (%s%s)", times(f, f.Unreliable), of, f.Over, workload,
			when(!workersAreKnown, ", "+Threads(f.Scope, noun)))
	}
	if v.Gaps != nil {
		return "" // they name the worst cases
	}
	if v.Steps != nil && v.Run.Facts.Brief && !slices.ContainsFunc([]*verdict.Figure{v.Worst, v.Outside}, isLoss) {
		return "" // the steps say enough
	}
	var outside string
	if f := v.Outside; f != nil {
		asInHeadline := len(v.Named) == 0 && f.Cases[0].Threads == v.Scope.CPUs
		outside = loss(f, cmp.Or(when(v.Worst != nil, "that of"), "the throughput of"), asInHeadline)
	}
	switch f := v.Worst; {
	case f != nil:
		if reliability(v) != "" { // that sentence covers this figure
			f = new(*f)
			f.Unreliable = false
		}
		onlyStore := v.OnStage(f.Scope) && len(v.Choice.Basis) == 1
		return fmt.Sprintf("At worst in the %s, %s has %s%s.", cmp.Or(when(onlyStore, "store"), "ranking"), f.Of,
			loss(f, "the throughput of", false), when(outside != "", "; elsewhere "+outside))
	case outside != "":
		return "At worst outside the ranking, " + v.Outside.Of + " has " + outside + "."
	}
	return ""
}

// gaps gives each variant's worst case against the baseline.
func gaps(v *verdict.Verdict) (list []string) {
	for _, g := range v.Gaps {
		f := g.Worst
		line := fmt.Sprintf("At worst, %s has %s the throughput of %s (%s, %s).",
			f.Of, times(f, f.Unreliable), f.Over, f.Cases[0].FullName(), Threads(f.Scope, "thread"))
		if g.Halved > 0 {
			line += fmt.Sprintf(" It has less than half in %d of %d cases.", g.Halved, g.Cases)
		}
		list = append(list, line)
	}
	return list
}

func isLoss(f *verdict.Figure) bool { return f != nil && f.Median < 1 }

// addWork keeps a reader from taking the gain for that of a real engine, if the run has no figure for that.
func addWork(v *verdict.Verdict) string {
	store := v.Columns[verdict.Store]
	long := store.Most(oltp.WorkKey) + store.Most("flush") + v.Scope.Most(oltp.WorkKey)
	return when(v.Gain != nil && v.WithWork == nil && long == 0,
		"Longer transactions shrink the difference; measure that with -workload ycsb-a/work=20us.")
}

// commitTimes gives the figure that a user compares with their engine's.
func commitTimes(v *verdict.Verdict) string {
	var list []string
	for _, t := range v.CommitTimes {
		list = append(list, duration(t.Ns)+when(len(v.Columns[verdict.Store].Cases) > 1, " on "+t.Case.FullName()))
	}
	return when(len(list) > 0, "The CPU time of a commit with "+v.Baseline+" is "+and(list)+".")
}

// manyCores names the command that predicts a tie's outcome on a larger machine.
func manyCores(v *verdict.Verdict) string {
	q := v.ManyCores
	if q == nil {
		return ""
	}
	return fmt.Sprintf("More cores%s: xbench predict%s -variant %s -workload session-guarded/work=%s%s",
		when(q.MayOnlyRead, ", if every transaction writes"), WithFlags(v.Run.Command),
		format.Command([]string{strings.Join(q.Variants, ",")}), parameter.Duration.Format(float64(q.Work)),
		when(q.Active > 0, fmt.Sprint("/active=", q.Active)))
}

// WithFlags returns the -with flags of a recorded command, each after a space.
func WithFlags(args []string) (flags string) {
	for i, arg := range args {
		switch name, _, inline := strings.Cut(arg, "="); {
		case name != "-with" && name != "--with":
		case inline:
			flags += " " + format.Command(args[i:i+1])
		default:
			flags += " " + format.Command(args[i:min(i+2, len(args))])
		}
	}
	return flags
}
