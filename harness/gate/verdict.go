package gate

import (
	"cmp"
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
}

// Report evaluates the blocks of b so far. The verdict is Undecided if more blocks could still decide
// it; see [Rule.Final].
func (r Rule) Report(b *Subject) Report {
	out := Report{Benchmark: b.Benchmark}
	if b.Error != "" {
		out.Verdict, out.Reason = Error, b.Error
		return out
	}
	if b.Untimed != "" || b.Uncalibrated {
		out.Verdict, out.Reason = Inconclusive, cmp.Or(b.Untimed, errTimeUp.Error())
		return out
	}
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
func (r Rule) final(b *Subject, tolerance float64) Report {
	out := r.Report(b)
	switch {
	case out.Verdict == Error:
		return out
	case out.Verdict != Undecided:
	case out.Confirming:
		out.Verdict, out.Reason = Fail, fmt.Sprintf("%s slower; no time was left to confirm it", format.Percent(out.First.Slowdown))
	default:
		out.Verdict = Inconclusive
		out.Reason = fmt.Sprintf("out of time after %d blocks of 4 samples", out.First.N) + r.disturbed(&out, b)
	}
	out.Exact = Exacts(slices.Concat(b.First, b.Confirming))
	for i, e := range out.Exact {
		if e.Grew && e.B-e.A <= tolerance*e.A {
			out.Exact[i].Tolerated = true
		} else if e.Grew {
			if out.Verdict != Fail {
				out.Reason = ""
			} else if out.Reason != "" {
				out.Reason += "; "
			}
			out.Verdict = Fail
			out.Reason += e.String()
		}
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
// Inconclusive, Pass.
func Overall(reports []Report) Verdict {
	worst := Pass
	for _, r := range reports {
		switch {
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
