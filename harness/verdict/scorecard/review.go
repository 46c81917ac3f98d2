package scorecard

import (
	"cmp"
	"fmt"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// steps gives the gain of each main design over the one before, and what any manager could add to the choice.
func steps(v *verdict.Verdict) string {
	var text string
	if s := v.Steps; s != nil {
		step := func(f *verdict.Figure) string { return times(f, v.Line(f.Of).Tied && v.Line(f.Over).Tied) }
		text = fmt.Sprintf("Shards give %s over one lock, and epochs %s over shards.", step(s[0]), step(s[1]))
	}
	return sentences(text, when(v.Headroom != nil, headroom(v)+"."))
}

func headroom(v *verdict.Verdict) string {
	if f := v.Headroom; f != nil && f.Median > 1 {
		return "A costless manager gives " + times(f, false) + " over " + f.Over
	}
	return "A costless manager gives no further gain"
}

// Endured returns the endurance runs of the two variants of the gain, or nil if one is missing. That of the choice
// comes first.
func Endured(v *verdict.Verdict) (of, over *measured.Endurance) {
	if v.Gain == nil || v.Challenger.Endurance == nil || v.Line(v.Baseline).Endurance == nil {
		return nil, nil
	} else if v.Leader == v.Line(v.Baseline) {
		return v.Leader.Endurance, v.Challenger.Endurance
	}
	return v.Challenger.Endurance, v.Line(v.Baseline).Endurance
}

const tailQuantile = 0.999

// against words a figure of both endurance runs.
func against(v *verdict.Verdict, figure func(*measured.Endurance) string) string {
	of, over := Endured(v)
	return figure(of) + " against " + figure(over)
}

func peakHeap(e *measured.Endurance) string {
	return format.Significant(float64(e.PeakHeap)/(1<<20), 2) + " MiB"
}

func slowest(e *measured.Endurance) string { return duration(e.Latency.Max) }

func tail(e *measured.Endurance) string {
	ns, ok := e.Latency.At(tailQuantile)
	return cmp.Or(when(ok, duration(ns)), "unknown")
}

// price says what the gain costs in memory and in the tail.
func price(v *verdict.Verdict) string {
	of, _ := Endured(v)
	if of == nil {
		return ""
	}
	return fmt.Sprintf("With %s, %s needs %s; its slowest transaction takes %s.",
		format.Plural(of.Goroutines, "goroutine"), of.Variant, against(v, peakHeap), against(v, slowest))
}

func omitted(v *verdict.Verdict) string {
	return when(v.Run.Facts.Omitted > 0, "Further designs were not measured: add -variant all.")
}

// The functions below return the titles of the slides. Each needs the figure that it quotes.

// ChoiceTitle is the headline without its scope.
func ChoiceTitle(v *verdict.Verdict) string {
	if v.Gain == nil || v.Reader != nil || refusals[v.Choice.Outcome] != "" {
		return Headline(v)
	}
	return opening(v, when(v.Timestamps, " if your rows have no xids"), func(s string) string { return s }) + ": " +
		speedup(v, v.CannotTell || v.Gain.Unreliable) + withWork(v)
}

// ThreadsTitle quotes [verdict.Verdict.Alone].
func ThreadsTitle(v *verdict.Verdict) string {
	f := v.Alone
	return fmt.Sprintf("On %s, %s alone has %s the throughput of %s",
		format.Plural(f.Cases[0].Threads, when(!f.Cases[0].Pinned, "un")+"pinned thread"), f.Of, times(f, f.Unreliable), f.Over)
}

// SplitTitle quotes [verdict.Verdict.Headroom], and the shares of the gain's two variants.
func SplitTitle(v *verdict.Verdict) string {
	share := func(l *verdict.Line) string {
		if s := l.Split; s != nil {
			return format.Fixed(100*(s.Manager+s.Waiting)/(s.Store+s.Manager+s.Waiting), 0) + " %"
		}
		return missing
	}
	return "The manager's share of a commit is " + perVariant(v, share) +
		when(v.Gain.Unreliable || v.Headroom.Unreliable, " (unreliable)") + ". " + headroom(v)
}

// PaddingTitle quotes [verdict.Verdict.Padding].
func PaddingTitle(v *verdict.Verdict) string {
	f, answer := v.Padding, "This run cannot tell whether the pool's padding pays"
	switch c := (verdict.ModeChange{Figure: f}); {
	case f.CPUs < 2:
		answer = "One CPU cannot show whether the pool's padding pays"
	case c.Clear():
		answer = cmp.Or(when(f.Median > 1, "The pool's padding pays"), "The pool's padding costs throughput")
	case c.Slight():
		answer = "The pool's padding makes little difference"
	}
	return fmt.Sprintf("%s: %s the autocommit writes on %s", answer, times(f, f.Unreliable), Threads(f.Scope, "thread"))
}

// TailTitle quotes the runs of [Endured].
func TailTitle(v *verdict.Verdict) string {
	of, over := Endured(v)
	return fmt.Sprintf("%s against %s: p99.9 is %s, the slowest transaction %s, and the heap %s",
		of.Variant, over.Variant, against(v, tail), against(v, slowest), against(v, peakHeap)) +
		when(v.Run.Busy, " (the machine was busy)")
}
