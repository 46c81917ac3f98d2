package experiment

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// A finding is the verdict on one quantity of a benchmark: its time, an allocation count or a
// custom metric.
type finding struct {
	verdict Verdict
	reason  string
	causes  []string // see [Report]
	status  LongStatus
	needs   needs
}

// An assessment combines the findings on one subject.
type assessment struct {
	rule      Rule // for each test
	subject   *Subject
	tolerance float64
	final     bool // no more blocks will be run
	moreLong  bool // more long blocks can be run
}

// perTest returns the rule for each of a benchmark's sequential tests, which share its part of
// Alpha. It raises Blocks where the higher e-value would be out of reach.
func (r Rule) perTest(metrics int, long bool) Rule {
	reachable := Evidence(r.Blocks, r.Blocks) >= r.FailAt()
	if r.Benchmarks *= 1 + metrics; long {
		r.Benchmarks *= 2
	}
	for reachable && r.Blocks < MostBlocks && Evidence(r.Blocks, r.Blocks) < r.FailAt() {
		r.Blocks++
	}
	return r
}

func (r Rule) assess(b *Subject, tolerance float64, final bool) Report {
	switch {
	case b.Error != "":
		return Report{Benchmark: b.Benchmark, Verdict: Error, Reason: b.Error}
	case b.Identical != nil:
		return r.identical(b)
	case b.Untimed != "" || b.Uncalibrated:
		return Report{Benchmark: b.Benchmark, Verdict: Inconclusive, Reason: cmp.Or(b.Untimed, errTimeUp.Error())}
	}
	var long Report
	xs := long.clean(b.Long.Blocks)
	a := assessment{
		rule: r.perTest(len(b.Units), b.Long.Length > 0), subject: b, tolerance: tolerance, final: final,
		moreLong: !final && b.Long.Obstacle == "" && long.Dropped <= mostDropped*(len(xs)+1),
	}
	out := a.short(b)
	if !out.Confirming && a.gross(b.First) {
		out.Verdict, out.causes = Fail, []string{}
		out.Reason = fmt.Sprintf("%s slower, confirmed by all %d samples",
			format.Percent(out.First.Slowdown), sliceCount*out.First.N)
	}
	corrected := len(xs) > 0 && a.removeOnce(&out, out.First, out.Nanos[A]/long.Nanos[A], xs)
	if b.Long.Length > 0 {
		out.Long = LongReport{Tally: r.Tally(xs), Nanos: long.Nanos, Dropped: long.Dropped}
	}
	steady := a.rule.vote(out, xs)
	steady.figures = longAndShort(percentOrFactor(out.Long.Slowdown), percentOrFactor(out.First.Slowdown))
	if a.gross(b.Long.Blocks) {
		steady.verdict = Fail
	}
	time := a.check(out, steady)
	out.Long.TimeDiffers, out.long = time.status == LongDecided || time.status == LongDisputed || corrected, xs
	findings := slices.Concat([]finding{time}, a.allocations(&out), a.metrics(&out))
	out.combine(findings)
	if out.Verdict != Undecided {
		out.Long.conclude(b, out.Verdict, findings)
	}
	return out
}

func (a assessment) short(b *Subject) Report {
	if a.final {
		return a.rule.shortFinal(b)
	}
	return a.rule.short(b)
}

// grossBlocks are the fewest for a gross slowdown.
const grossBlocks = 2

// gross reports whether a slowdown is too large to need the sign test: every sample of B takes over twice as long as
// every sample of A. Independent samples of equal builds show that with a probability of at most 16^-blocks. It takes
// one more block unless calibration has shown the slowdown too, and fewer if no more blocks follow.
func (a assessment) gross(blocks []Block) bool {
	need := max(int(math.Ceil(math.Log2(10*a.rule.FailAt())/sliceCount)), grossBlocks)
	if a.final {
		need = grossBlocks
	}
	if !a.subject.Gross {
		need++
	}
	byTime := func(x, y Slice) int { return cmp.Compare(x.Nanoseconds, y.Nanoseconds) }
	samples := bySide(valid(blocks))
	return len(samples[A]) >= 2*need &&
		slices.MinFunc(samples[B], byTime).Nanoseconds > 2*slices.MaxFunc(samples[A], byTime).Nanoseconds
}

// check turns the report on short samples into a finding, given the vote of the long blocks.
func (a assessment) check(short Report, v vote) finding {
	f := finding{verdict: short.Verdict, reason: short.Reason, causes: short.causes}
	switch {
	case f.verdict == Undecided:
		f.needs = needs{first: !short.Confirming, confirmation: short.Confirming}
	case f.verdict == Pass && a.subject.exposure == unaffected:
	case f.verdict != Inconclusive && a.subject.Long.enabled():
		return contendedCheck(v.settle(f, a.moreLong), a.subject.Long.Blocks)
	}
	return f
}

// allocations judges the counts and sets out.Exact. Without long samples they need no blocks, so
// they are judged only at the end.
func (a assessment) allocations(out *Report) (findings []finding) {
	b := a.subject
	short, long := complete(slices.Concat(b.First, b.Confirming)), complete(b.Long.Blocks)
	few := len(short) < exactBlocks
	if len(short) < constantBlocks || !a.final && (few || !b.Long.enabled()) {
		return nil
	}
	for _, c := range counts {
		e, known := a.count(c, short)
		if !known || few && !e.Exact {
			continue
		}
		f := finding{verdict: Pass}
		if e.fails() {
			f = finding{verdict: Fail, reason: e.String(), causes: []string{}}
		}
		if whole, _ := a.count(c, long); b.Long.enabled() && (e.fails() || whole.fails()) {
			steady := a.withoutOnce(out, e, whole)
			if f = countVote(e, steady, len(long)).settle(f, a.moreLong); f.status == LongDecided || steady != whole {
				e = steady
			}
		}
		findings = append(findings, f)
		if !e.alwaysZero() {
			out.Exact = append(out.Exact, e)
		}
	}
	return findings
}

func (a assessment) count(c count, blocks []Block) (e Exact, known bool) {
	e, known = c.compare(bySide(blocks), a.tolerance)
	e.Tolerated = e.Tolerated || e.Grew && a.subject.Rounded && e.B-e.A <= 1
	return e, known
}

// combine gives the report the worst verdict of the findings, or Undecided if one needs a block.
func (b *Report) combine(findings []finding) {
	var all needs
	var verdicts []Report
	for _, f := range findings {
		all, verdicts = all.with(f.needs), append(verdicts, Report{Verdict: f.verdict})
	}
	b.Verdict, b.Reason, b.causes = Overall(verdicts), "", []string{}
	if b.Verdict == Fail || b.Verdict == Error {
		all.long = noLongBlock
	}
	if all.short() || all.long != noLongBlock {
		b.Verdict, b.needs = Undecided, all
		return
	}
	var reasons []string
	for _, f := range findings {
		if f.verdict == b.Verdict && f.reason != "" {
			reasons = append(reasons, f.reason)
			for _, cause := range causesOf(f.reason, f.causes) {
				if !slices.Contains(b.causes, cause) { // the time and a metric can have the same one
					b.causes = append(b.causes, cause)
				}
			}
		}
	}
	b.Reason = strings.Join(reasons, "; ")
}

func causesOf(reason string, causes []string) []string {
	if causes == nil && reason != "" {
		return []string{reason}
	}
	return causes
}

func (r Rule) identical(b *Subject) Report {
	base, work := b.Identical[A], b.Identical[B]
	samples := [2][]Slice{{base}, {work}}
	out := Report{
		Benchmark: b.Benchmark, Verdict: Pass, Identical: true, First: r.Tally(nil),
		Nanos: [2]float64{base.Nanoseconds, work.Nanoseconds}, Metrics: medians(samples),
	}
	for _, c := range counts {
		if e, known := c.compare(samples, 0); known && !e.alwaysZero() {
			out.Exact = append(out.Exact, Exact{Unit: e.Unit, A: e.A, B: e.B, Exact: e.A == e.B})
		}
	}
	return out
}
