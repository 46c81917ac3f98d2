package verdict

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A Verdict is everything that an output may claim about a run. A line or a figure that the run lacks is nil.
//
// Its goal is one answer for all outputs, which does not claim more than the samples show. For example, a run has eight
// rounds in the store, and the median ratios within a round give these speed-ups over rwmutex:
//
//	variant  speed-up  interval of hekaton's lead over it
//	hekaton  2.3
//	epoch    2.2       0.98 to 1.11
//	sharded  1.8       1.19 to 1.37
//
// hekaton is the fastest. sharded loses, because the whole interval shows a lead of over 5 %. epoch does not lose, and
// its interval rules out a lead of 15 %, so the two tie. epoch is within 10 % of the fastest and has plain calls, so it
// is the choice. Gain is then 2.2. If the interval reached 1.2, Repeat would say how long a run must be to tell.
//
// # The ranking
//
// The candidates are the variants that have not violated the contract, grown or stalled. They are ranked by the first
// of these that two of them have: the user's workloads of the store, the store stage, the user's other workloads at
// their highest thread count, and the geometric mean of the settings that all share. A workload with several sizes
// counts once.
//
// A candidate loses by the rule of [outruns]. Among the others, two rules favour a variant within 10 % of the fastest.
// One with plain calls comes before a built-in one with only sessions, and a design's default variant stands for its
// others.
//
// If the user's workloads of the store differ in work, or in only one parameter, each value gets a verdict of its own
// in Values. If the user has an engine with commit timestamps, Choice is among such engines, and OtherClass is the best
// design with xids. Worst leaves out the cases with fewer than six samples, and Outside also those with unequal work.
//
// # Invariants
//
//   - I1: only [Decide] ranks and compares the variants. An output prints the fields, so no two can disagree.
//   - I2: a ratio comes from samples of the same round, so a drift of the machine cancels. Only Steps, and the store's
//     speed-ups of the variants other than the choice, are products or quotients of two such ratios.
//   - I3: the baseline is only a divisor. It changes no choice, rate or transaction time.
//   - I4: a variant that violated the contract has a line, but no figure.
//   - I5: every Figure has its Scope, so a sentence can say where it holds.
//   - I6: the rules do not depend on the release that wrote the run. Package result migrates old files when it reads
//     them.
type Verdict struct {
	Run       *measured.Run // without the samples of the variants that violated the contract
	Baseline  string        // "" if no variant has samples
	Lines     []*Line       // in the order of the run
	Standings []*Line       // those of the short table, the fastest first

	Scope   Scope             // of each Line.Speedup; it is that of the choice if the baseline has run it
	Columns map[Setting]Scope // of each Line.Columns
	Named   []*measured.Row   // the cases that the user has named
	OwnMix  bool              // those in the store replace its default workloads
	Rates   []Response        // that of any variant at each rate that the user has asked for, ascending
	Reader  *measured.Row     // the case with the longest reader

	Repeat            *Repeat // set if the intervals of the tied variants leave room for a lead that matters
	CannotTell        bool    // that holds for Gain, or all variants are tied
	FeaturedImprecise bool    // it holds for the tied variants of Featured

	Choice     measured.Choice   // the recommendation; the baseline has no part in it
	Timestamps bool              // Choice is only among the engines with commit timestamps, since the user has one
	Featured   measured.Choice   // among the variants with all features; it is empty unless it adds to Choice
	Choices    []measured.Choice // every ranking, for [measured.Stages.Choices]

	Leader     *Line // the first of Choice
	Challenger *Line // the best variant other than the baseline
	OtherClass *Line // the best with xids if Timestamps is set, and otherwise the best without
	Own        *Line // the user's first design, unless the user has named a baseline or it is that

	Gain     *Figure // of Challenger over the baseline
	WithWork *Figure // likewise, with [TypicalWork] added to each transaction
	Fewer    *Figure // likewise, the lowest with fewer workers; only for a value of a sweep
	OverOwn  *Figure // of Leader over Own
	WithXids *Figure // of OtherClass over Leader, if Timestamps is set
	Worst    *Figure // the lowest of Leader over any other design in any case of Choice
	Outside  *Figure // likewise in the other cases, if that is lower still
	Alone    *Figure // like Gain, in one microbenchmark at its highest thread count
	Headroom *Figure // of a manager that costs almost nothing over Leader
	Padding  *Figure // of the autocommit pool with padding over that without

	Gaps []Gap // of each variant but the baseline, if the run has usage patterns

	Steps        []*Figure // of each of [MainDesigns] over the one before it
	KnowsWaiting bool      // the system reports CPU time, so a [Split] tells waiting from the manager's work

	StoreCases []*Figure // each variant over the baseline in each case of the store stage, by ascending workers
	StoreMeans []*Figure // the geometric means of those, for each number of workers that has several cases

	WorkTies bool // WithWork shows no clear difference

	Garbage   []Garbage    // of Challenger and of the baseline, or nil if they are alike
	MoreBytes bool         // they differ in their bytes, and not only in their pauses
	Modes     []Mode       // only for a run of one variant
	Changes   []ModeChange // between those

	CommitTimes []CommitTime  // for each case of the user's mix in the store, if the system reports CPU time
	ManyCores   *OpenQuestion // for xbench predict

	Swept  bool       // the user's workloads have several values of a parameter, and only Values mean anything
	Values []*Verdict // for each of those values, or else for each point of the curve over work
}

// A Line is the result of one variant.
type Line struct {
	Variant string
	evidence.DesignFacts
	Users     bool // the design is not built in
	Failed    bool // it violated the contract, and has no figures
	Check     *measured.Check
	Endurance *measured.Endurance

	Speedup   *Figure // over the baseline
	Rate      float64 // in the scope of Speedup
	Split     *Split  // of the time that Rate gives a commit
	Columns   map[Setting]*Figure
	Client    *Response            // on the store, at the lowest rate
	Responses map[float64]Response // by the rates that the user has asked for
	Held      *measured.Row        // its case of Verdict.Reader
	Slowed    *Figure              // its throughput there over that without the reader

	Wins, Tied bool // it is recommended or leads; it has not lost to the fastest
	Marked     bool // it gets a colour, as the choice or as a design of the user's
	Folded     bool // the default variant of its design stands for it

	means map[Setting]rank.Entry
}

// A Figure is the throughput of one variant divided by that of another, with the scope in which that ratio holds.
type Figure struct {
	stats.Summary
	Scope
	Of, Over    string
	base        float64 // the median throughput of Over
	Transaction float64 // of a Line.Speedup in the store: the CPU time of a commit in ns, unless it waits for a log
	Unreliable  bool    // external load has touched most samples of most cases
}

// A Scope says what was measured.
type Scope struct {
	Settings []Setting
	Cases    []*measured.Row // a row of each case, which has its workload, workers and mode
	CPUs     int             // that the cases could keep busy
}

// InStore reports whether the scope has only the store.
func (s Scope) InStore() bool { return slices.Equal(s.Settings, []Setting{Store}) }

// OnStage reports whether the scope is that of the store's default workloads.
func (v *Verdict) OnStage(s Scope) bool { return s.InStore() && !v.OwnMix }

// A Setting is a column of speed-ups, by its name in [measured.Choice].
type Setting = string

const (
	Alone    Setting = "alone" // the manager's own workloads, with plain calls
	Trace    Setting = "trace"
	Sessions Setting = "sessions" // the manager's own workloads, through sessions
	Store    Setting = "store"
)

// Settings has them all, in the order of the table.
var Settings = []Setting{Alone, Trace, Sessions, Store}

// The values of [measured.Choice.Outcome]. A run stores only the first three.
const (
	Decided, AllTie, FewSamples    = "decided", "all-tie", "few-samples"
	Incomplete, NothingShared      = "incomplete", "nothing-shared"
	NoneLeft, OneLeft, OneMeasured = "none-left", "one-left", "one-measured"
)

// A Status is the result of a check or of an endurance run. It is "" if that stage did not run.
type Status string

const (
	Passed, Vacuous, Violated        Status = "pass", "vacuous", "VIOLATION"
	Steady, Grows, Stalls, Undecided Status = "steady", "grows", "stalls", "undecided"
)

// Checked returns the status of the variant's correctness.
func (l *Line) Checked() Status {
	switch {
	case l.Failed:
		return Violated
	case l.Check == nil:
		return ""
	case !l.Check.Passed():
		return Vacuous
	}
	return Passed
}

// Health returns the status of the variant's endurance run.
func (l *Line) Health() Status {
	switch e := l.Endurance; {
	case e == nil:
		return ""
	case e.Grows:
		return Grows
	case e.Stalls:
		return Stalls
	case e.Short:
		return Undecided
	}
	return Steady
}

// Eligible reports whether the variant may be recommended.
func (l *Line) Eligible() bool { return !l.Failed && l.Health() != Grows && l.Health() != Stalls }

// Line returns the line of a variant, or nil.
func (v *Verdict) Line(variant string) *Line {
	return first(v.Lines, func(l *Line) bool { return l.Variant == variant })
}

// Names returns the variants of the lines.
func Names(lines []*Line) (names []string) {
	for _, l := range lines {
		names = append(names, l.Variant)
	}
	return names
}

// Only returns the elements that keep selects.
func Only[T *Line | *measured.Row | rank.Case | string](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !keep(x) })
}

func first(lines []*Line, wanted func(*Line) bool) *Line {
	if i := slices.IndexFunc(lines, wanted); i >= 0 {
		return lines[i]
	}
	return nil
}
