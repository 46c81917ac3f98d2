package gate

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// A Report is what the blocks of a subject say.
type Report struct {
	Benchmark  `json:"benchmark"`
	Verdict    Verdict    `json:"verdict"`
	Reason     string     `json:"reason,omitempty"`
	First      Tally      `json:"first"`
	Confirming bool       `json:"confirming,omitempty"` // there is a second phase
	Confirmed  Tally      `json:"confirmed,omitzero"`
	Nanos      [2]float64 `json:"ns"`            // medians of the sides, of undisturbed blocks
	Dropped    int        `json:"dropped"`       // blocks
	DroppedB   int        `json:"dropped_b"`     // of these, those where a slice of B was disturbed
	Why        string     `json:"why,omitempty"` // the last one was dropped
	Exact      []Exact    `json:"exact,omitempty"`
}

// Report judges the blocks of b as far as there are any. Undecided is what could
// still be decided; see [Rule.Final].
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
		out.Reason = fmt.Sprintf("neither conclusion after %d blocks", out.First.N) + r.disturbed(&out, b)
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
		out.Verdict, out.Reason = Inconclusive, fmt.Sprintf("%s slower at first, but not in blocks of its own: %s", format.Percent(out.First.Slowdown), signed(out.Confirmed.Slowdown))
	case v == Inconclusive || len(b.Confirming) >= r.Blocks*(1+mostDropped):
		out.Reason = fmt.Sprintf("%s slower; %d more blocks neither confirm nor refute it", format.Percent(out.First.Slowdown), out.Confirmed.N)
	default:
		out.Verdict = Undecided
	}
	return out
}

// Final is Report when there will be no more blocks. What is undecided is
// inconclusive; a FAIL that was not confirmed in time stands, as the confirmation
// may only refute it. What allocates more fails, whatever its time.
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
		out.Reason = fmt.Sprintf("time up after %d blocks", out.First.N) + r.disturbed(&out, b)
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
	text := fmt.Sprintf(", %d disturbed (%s)", out.Dropped, out.Why)
	if Evidence(out.DroppedB, out.Dropped) >= r.FailAt() {
		text += fmt.Sprintf(", %d of them in the working tree's turn: it may do so itself, look at it", out.DroppedB)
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

// Overall is the verdict of a run: the worst of its benchmarks', in the order Fail,
// Error, Inconclusive, Pass.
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
