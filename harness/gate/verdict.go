package gate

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
	Identical bool       `json:"identical,omitempty"` // it passes because its code is equal and a few samples agree; its figures are of one sample
	Unreached bool       `json:"unreached,omitempty"` // it is Identical although the binaries differ; see [Options.Reach]
	Accepted  bool       `json:"accepted,omitempty"`  // its FAIL or INCONCLUSIVE does not count; see [Options.Accept]
	Notes     []string   `json:"notes,omitempty"`     // limitations of this comparison
	File      string     `json:"file,omitempty"`      // where the benchmark is declared, from the top of the repository
	Line      int        `json:"line,omitempty"`
	Profile   *Profile   `json:"profile,omitempty"` // see [Experiment.Explain]

	needs needs // while it is Undecided
}

// Report evaluates the blocks of b so far. The verdict is Undecided if more blocks could still decide
// it; see [Rule.Final].
func (r Rule) Report(b *Subject) Report { return r.assess(b, 0, false) }

// short judges the time of the short samples.
func (r Rule) short(b *Subject) Report {
	out := Report{Benchmark: b.Benchmark}
	out.First = r.Tally(out.clean(b.First))
	out.Verdict = r.Judge(out.First)
	if len(b.First) >= r.Blocks*(1+mostDropped) && out.Verdict == Undecided {
		out.Verdict = Inconclusive
	}
	if out.Verdict == Inconclusive {
		out.Reason = fmt.Sprintf("still undecided after %d blocks of 4 samples", out.First.N) + r.disturbed(&out, b)
	}
	if out.Verdict != Fail {
		return out
	}
	out.Confirming = true
	out.Confirmed = r.Tally(out.clean(b.Confirming))
	switch v := r.Confirm(out.Confirmed); {
	case v == Fail:
		out.Reason = fmt.Sprintf("%s slower, confirmed: %s", format.Percent(out.First.Slowdown), format.Percent(out.Confirmed.Slowdown))
	case v == Pass:
		out.Verdict, out.Reason = Inconclusive, fmt.Sprintf("%s slower at first, but not when measured again: %s", format.Percent(out.First.Slowdown), signed(out.Confirmed.Slowdown))
	case v == Inconclusive || len(b.Confirming) >= r.Blocks*(1+mostDropped):
		out.Reason = fmt.Sprintf("%s slower; %d more blocks of 4 samples neither confirm nor refute the slowdown", format.Percent(out.First.Slowdown), out.Confirmed.N)
	default:
		out.Verdict = Undecided
	}
	return out
}

// Final is like Report, for when no more blocks will be run. Undecided becomes Inconclusive. A
// FAIL remains a FAIL if time ran out before it was confirmed, because the first phase alone is
// sufficient evidence. A benchmark that allocates more fails, regardless of its time.
func (r Rule) Final(b *Subject) Report { return r.final(b, 0) }

// final is Final with a share by which allocations may grow.
func (r Rule) final(b *Subject, tolerance float64) Report { return r.assess(b, tolerance, true) }

// shortFinal is short for when no more blocks will be run.
func (r Rule) shortFinal(b *Subject) Report {
	out := r.short(b)
	switch {
	case out.Verdict != Undecided:
	case out.Confirming:
		out.Verdict, out.Reason = Fail, fmt.Sprintf("%s slower; no time was left to confirm it", format.Percent(out.First.Slowdown))
	default:
		out.Verdict = Inconclusive
		out.Reason = fmt.Sprintf("out of time after %d blocks of 4 samples", out.First.N) + r.disturbed(&out, b)
	}
	return out
}

// disturbed says why there are so few blocks, if most were dropped. Other work
// disturbs both sides alike: which of them it was is a fair coin, thrown with that of
// the block. If it nearly always was B, what B does is what disturbs it.
func (r Rule) disturbed(out *Report, b *Subject) string {
	if 2*out.Dropped <= len(b.First) {
		return ""
	}
	text := fmt.Sprintf(", %d affected by external load (%s)", out.Dropped, out.Why)
	if Evidence(out.DroppedB, out.Dropped) >= r.FailAt() {
		text += fmt.Sprintf(", %d of them while the working tree ran: check whether the benchmark itself causes the load", out.DroppedB)
	}
	return text
}

// clean returns the x of undisturbed blocks, and notes what it sees.
func (r *Report) clean(blocks []Block) (xs []float64) {
	var times [2][]float64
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
