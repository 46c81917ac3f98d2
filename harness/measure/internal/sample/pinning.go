package sample

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// A pinned worker is locked to its thread. If it waits for another goroutine, the thread sleeps in the kernel,
// whereas an ordinary Go program would only switch goroutines. So pinning can slow a manager that waits by
// orders of magnitude. After the first round, the cases whose workers slept most are therefore run in
// pairs of a pinned and an unpinned sample. These samples are not recorded.
const (
	leastSleeps    = 2000 // per second, of the workers of a suspect case
	mostSuspects   = 3    // cases of each variant
	distortion     = 1.5  // the least speed-up of an unpinned sample that counts
	agreeingPairs  = 6    // show a distortion
	deviatingPairs = 2    // end the comparison before that

	// A contended lock is distorted by less than 3, and a hand-off between goroutines by 5 or more.
	// With a limit between these, the runs of one set of variants agree on their headline mode.
	grossDistortion = 4
)

// A trialFunc returns the throughput of one sample that c does not keep, or 0 if the sample has failed.
type trialFunc func(ctx context.Context, c *cell, pinned bool) (rate float64, err error)

// checkPinning adds a caveat if pinning distorts a variant. A gross distortion may change the headline mode.
func (m *measurement) checkPinning(ctx context.Context, trial trialFunc) error {
	if m.rec.Run().Facts.PinningChecked {
		return nil // before an interruption
	}
	m.setGC(m.cfg.Headline().GC)
	var gross, slight []string
	for _, v := range m.cfg.Variants {
		worst, text := 0.0, ""
		for _, c := range m.suspects(v.Name) {
			ratio, err := distortedBy(func(pinned bool) (float64, error) { return trial(ctx, c, pinned) })
			if err != nil {
				return err
			}
			if ratio > worst {
				worst, text = ratio, fmt.Sprintf("%s (%s× on %s)", v.Name, format.Significant(ratio, 2), c.row.FullName())
			}
		}
		if worst >= grossDistortion {
			gross = append(gross, text)
		} else if worst > 0 {
			slight = append(slight, text)
		}
	}
	m.rec.Update(func(s *measured.Stages) { s.Facts.PinningChecked = true })
	advice := "; compare with -pinned=false -gc=ballast." // without -gc, that flag turns the Go GC off
	if m.cfg.Headline().GC != GCBallast {
		advice = "; compare with -pinned=false."
	}
	switch all := slices.Concat(gross, slight); {
	case len(gross) > 0 && m.cfg.MayUnpin:
		m.replanUnpinned()
		m.rec.Caveat("All variants are ranked unpinned, because pinning slows " + format.First(gross, 3) + ".")
	case len(all) > 0:
		m.rec.Caveat("Pinning slows " + format.First(all, 3) + advice)
	}
	return nil
}

// replanUnpinned adds the unpinned cases, and gives them most of the remaining budget.
func (m *measurement) replanUnpinned() {
	m.rec.Update(func(s *measured.Stages) { s.Unpinned = true })
	m.cfg.unpin()
	old, begun := *m.schedule, map[string]*task{}
	for _, t := range old.tasks {
		begun[t.group[0].row.Name()] = t
	}
	m.groups = plan(m.cfg)
	*m.schedule = *newSchedule(m.cfg, m.groups, old.end.Add(-m.cfg.Budget))
	m.schedule.done = old.done
	for i, t := range m.schedule.tasks {
		if before := begun[t.group[0].row.Name()]; before != nil {
			for _, c := range before.group {
				c.precise = t.group[0].precise
			}
			m.groups[i], t.group, t.taken, t.overhead = before.group, before.group, before.taken, before.overhead
		}
	}
}

// suspects returns the variant's cases of the headline mode whose workers slept most.
func (m *measurement) suspects(variant string) []*cell {
	sleeps := func(c *cell) float64 {
		return float64(c.row.Slices[0].Contamination.Voluntary) / c.row.Slices[0].Seconds
	}
	cells := slices.DeleteFunc(slices.Concat(m.groups...), func(c *cell) bool {
		return c.row.Variant != variant || c.mode != m.cfg.Headline() || c.dropped || len(c.row.Slices) == 0 ||
			c.row.Threads > len(m.cfg.CPUs) || sleeps(c) < leastSleeps
	})
	slices.SortStableFunc(cells, func(a, b *cell) int { return cmp.Compare(sleeps(b), sleeps(a)) })
	return cells[:min(len(cells), mostSuspects)]
}

// distortedBy returns the median speed-up of the unpinned samples if nearly all show a distortion, and otherwise 0.
func distortedBy(rate func(pinned bool) (float64, error)) (ratio float64, err error) {
	var ratios []float64
	for deviating := 0; len(ratios)-deviating < agreeingPairs; {
		rates, first := map[bool]float64{}, len(ratios)%2 == 0
		for _, pinned := range []bool{first, !first} {
			if rates[pinned], err = rate(pinned); rates[pinned] == 0 {
				return 0, err
			}
		}
		if ratios = append(ratios, rates[false]/rates[true]); rates[false] < distortion*rates[true] {
			if deviating++; deviating == deviatingPairs {
				return 0, nil
			}
		}
	}
	return stats.Summarize(ratios).Median, nil
}

// trial is the [trialFunc] that takes a real sample.
func (m *measurement) trial(ctx context.Context, c *cell, pinned bool) (rate float64, err error) {
	t := newCell(c.load, c.row.Variant, c.manager, c.row.Threads, c.mode)
	t.mode.Pinned, t.kept, t.heavy, t.room, t.warmUp = pinned, c.kept, true, c.room, c.warmUp
	t.row.Slices = make([]measured.Slice, 1) // a case's first sample would force collections
	err = m.slice(ctx, t, m.cfg.Seed, kind{}, targetWindow)
	if c.dropped = t.dropped; err != nil || t.dropped {
		return 0, err
	}
	return t.row.Slices[1].Rate(), nil
}

// unpin makes the headline mode an unpinned one. The pinned modes keep a few samples.
func (c *Config) unpin() {
	for _, mode := range []Mode{{GC: c.Modes[0].GC}, {GC: c.Headline().GC}} {
		if !slices.Contains(c.Modes, mode) {
			c.Modes = append(slices.Clip(c.Modes), mode)
		}
	}
	c.unpinned = true
}

// covers reports whether what is measured in a mode is measured in other too. After unpin, that
// holds for the pinned and the unpinned form of each mode.
func (c *Config) covers(mode, other Mode) bool {
	return mode == other || c.unpinned && mode.GC == other.GC
}
