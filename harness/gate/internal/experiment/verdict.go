package experiment

import (
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// A Report is the verdict and statistics of one benchmark.
type Report struct {
	Benchmark  `json:"benchmark"`
	Verdict    Verdict    `json:"verdict"`
	Reason     string     `json:"reason,omitempty"`
	First      Tally      `json:"first"`
	Confirming bool       `json:"confirming,omitempty"` // a FAIL is being retested in the second phase
	Confirmed  Tally      `json:"confirmed,omitzero"`
	Nanos      [2]float64 `json:"ns"`            // median ns/op of each side, over the valid blocks
	Dropped    int        `json:"dropped"`       // blocks dropped because of external load
	DroppedB   int        `json:"dropped_b"`     // dropped blocks in which a sample of B was affected
	Why        string     `json:"why,omitempty"` // why the last dropped block was dropped
	Exact      []Exact    `json:"exact,omitempty"`

	Long      LongReport `json:"long,omitzero"`
	Metrics   []Metric   `json:"metrics,omitempty"`
	Identical bool       `json:"identical,omitempty"` // its code is equal, so it passes after a first look; its figures are of one sample
	Unreached bool       `json:"unreached,omitempty"` // it is Identical although the binaries differ; see [Options.Reach]
	Accepted  bool       `json:"accepted,omitempty"`  // its FAIL or INCONCLUSIVE does not count; see [Options.Accept]
	Notes     []string   `json:"notes,omitempty"`     // limitations of this comparison
	File      string     `json:"file,omitempty"`      // where the benchmark is declared, from the top of the repository
	Line      int        `json:"line,omitempty"`
	Profile   *Profile   `json:"profile,omitempty"` // see [Experiment.Explain]

	// Interval is the uncertainty of the slowdown on which the verdict rests, as fractions. Each end is a 95 % bound.
	// With fewer than seven blocks, it is only their range.
	Interval *[2]float64 `json:"interval,omitempty"`
	// MemoryProfile is set if Profile is of the time, and allocations grew too.
	MemoryProfile *Profile `json:"memory_profile,omitempty"`
	// Changed has the changed functions that a failing benchmark reaches, the nearest first. Those that only
	// use changed data come last.
	Changed []string `json:"changed,omitempty"`

	needs  needs     // while it is Undecided
	causes []string  // Reason without its figures, so that benchmarks can share a remark; nil if Reason serves as it is
	minor  []string  // the Notes that only the full table has
	glance float64   // the slowdown in the first look, if that is clear and there is no block
	turns  bool      // it is undecided, and its threads took turns in most blocks
	long   []float64 // the x of the long blocks, without a cost that is paid once
}

// short judges the time of the short samples.
func (r Rule) short(b *Subject) Report {
	out := Report{Benchmark: b.Benchmark}
	out.First = r.Tally(out.clean(b.First))
	if out.Verdict = r.Judge(out.First); out.Verdict == Pass {
		out.Verdict = r.contendedPass(b.First)
	}
	if len(b.First) >= r.Blocks*(1+mostDropped) && out.Verdict == Undecided {
		out.Verdict = Inconclusive
	}
	if out.Verdict == Inconclusive {
		r.undecided(&out, b, "still undecided", "the samples vary too much for a verdict: raise -blocks or -threshold")
	}
	if out.Verdict != Fail {
		return out
	}
	out.Confirming = true
	out.Confirmed = r.Tally(out.clean(b.Confirming))
	switch v := r.Confirm(out.Confirmed); {
	case v == Fail:
		out.Reason = fmt.Sprintf("%s slower, confirmed: %s", format.Percent(out.First.Slowdown), format.Percent(out.Confirmed.Slowdown))
		out.causes = []string{}
	case v == Pass:
		out.Verdict, out.Reason = Inconclusive, fmt.Sprintf("%s slower at first, but not when measured again: %s", format.Percent(out.First.Slowdown), signed(out.Confirmed.Slowdown))
	case v == Inconclusive || len(b.Confirming) >= r.Blocks*(1+mostDropped):
		out.Reason = fmt.Sprintf("%s slower; %d more blocks of 4 samples neither confirm nor refute the slowdown", format.Percent(out.First.Slowdown), out.Confirmed.N)
		out.causes = []string{"a second measurement neither confirms nor refutes the slowdown"}
	default:
		out.Verdict = Undecided
	}
	return out
}

// final judges b when no more blocks will be run. Undecided becomes Inconclusive. A FAIL remains a FAIL if time ran out
// before it was confirmed, because the first phase alone is sufficient evidence. A benchmark whose allocations grow by
// more than the tolerance fails, regardless of its time.
func (r Rule) final(b *Subject, tolerance float64) Report { return r.assess(b, tolerance, true) }

// shortFinal is short for when no more blocks will be run.
func (r Rule) shortFinal(b *Subject) Report {
	out := r.short(b)
	switch {
	case out.Verdict != Undecided:
	case out.Confirming:
		out.Verdict, out.Reason = Fail, fmt.Sprintf("%s slower; no time was left to confirm it", format.Percent(out.First.Slowdown))
		out.causes = []string{"no time was left to confirm the slowdown"}
	default:
		out.Verdict = Inconclusive
		r.undecided(&out, b, "out of time", "out of time: raise -budget, or select fewer benchmarks")
	}
	return out
}

// undecided gives an INCONCLUSIVE its reason, which says if most blocks were dropped. Other work
// disturbs both sides alike: which of them it was is a fair coin, thrown with that of
// the block. If it nearly always was B, what B does is what disturbs it.
func (r Rule) undecided(out *Report, b *Subject, state, cause string) {
	out.Reason, out.causes = fmt.Sprintf("%s after %d blocks of 4 samples", state, out.First.N), []string{cause}
	if out.turns = 2*len(contended(b.First)) < out.First.N; out.turns {
		out.Reason, out.causes[0] = out.Reason+"; "+tookTurns, tookTurns
	}
	if 2*out.Dropped <= len(b.First) {
		return
	}
	out.Reason += fmt.Sprintf(", %d affected by external load (%s)", out.Dropped, out.Why)
	if out.causes[0] = "external load affected most samples: use a quieter machine"; b.CPUs <= 1 {
		out.causes[0] += ", or add -disturbed"
	}
	if Evidence(out.DroppedB, out.Dropped) >= r.FailAt() {
		const advice = "while the working tree ran: check whether the benchmark itself causes the load"
		out.Reason += fmt.Sprintf(", %d of them %s", out.DroppedB, advice)
		out.causes[0] = "load affected most samples, and nearly always " + advice
	}
}

// clean returns the x of undisturbed blocks, and notes what it sees.
func (r *Report) clean(blocks []Block) (xs []float64) {
	times := [2][]float64{make([]float64, 0, 2*len(blocks)), make([]float64, 0, 2*len(blocks))}
	xs = slices.Grow(xs, len(blocks))
	for i := range blocks {
		b := &blocks[i]
		if why := b.Disturbed(); why != "" {
			r.Dropped++
			r.Why = why
			if b.Side(slices.IndexFunc(b.Slices, func(s Slice) bool { return s.Disturbed != "" })) == B {
				r.DroppedB++
			}
			continue
		}
		xs = append(xs, b.X())
		for k, s := range b.Slices {
			times[b.Side(k)] = append(times[b.Side(k)], s.Nanoseconds)
		}
	}
	if len(xs) > 0 {
		r.Nanos = [2]float64{median(times[A]), median(times[B])}
	}
	return xs
}

func signed(share float64) string { return fmt.Sprintf("%+.1f %%", 100*share) }

// Overall returns the verdict of a run: the worst verdict of its benchmarks, in the order Fail, Error,
// Inconclusive, Pass. Accepted benchmarks do not count.
func Overall(reports []Report) Verdict {
	worst := Pass
	for _, r := range reports {
		switch {
		case r.Accepted:
		case r.Verdict == Fail:
			return Fail
		case r.Verdict == Error:
			worst = Error
		case r.Verdict != Pass && worst != Error:
			worst = Inconclusive
		}
	}
	return worst
}

const skipHint = "; -skip leaves it out"
