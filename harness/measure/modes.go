package measure

import (
	"fmt"
	"slices"

	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/format"
)

// choosePinning returns whether the workers are pinned in each mode, the pinned one first.
func choosePinning(c *Config, cfg *sample.Config) (pinned []bool, notes []string, err error) {
	const unless = "; everything is measured unpinned unless you give -pinned=true"
	auto, unpinned := c.Pinned == nil, []bool{false}
	pinned = slices.DeleteFunc([]bool{true, false}, func(pins bool) bool {
		return !auto && !c.asks(pins) || auto && !pins && (c.Quick || c.Costs || c.brief())
	})
	if most := slices.Max(cfg.Threads); most > len(cfg.CPUs) {
		note := fmt.Sprintf("%d threads share %s, so the figures include scheduling delays",
			most, format.Plural(len(cfg.CPUs), "CPU"))
		if auto {
			// Pinned to one CPU, threads wait for a turn of the kernel's, of which a
			// program that serves many clients as goroutines knows nothing.
			return unpinned, []string{note + unless}, nil
		}
		notes = append(notes, note)
	}
	if auto && slices.ContainsFunc(cfg.Loads, yields) {
		return unpinned, []string{"the store's workers yield, which is slow on pinned threads" + unless}, nil
	}
	if auto && slices.ContainsFunc(cfg.Loads, isPattern) { // a pinned thread is slow to wait for a goroutine
		return unpinned, nil, nil
	}
	if !pinned[0] {
		return pinned, notes, nil
	}
	switch err := c.Machine.TryPins(cfg.CPUs); {
	case err != nil && auto:
		return unpinned, []string{fmt.Sprintf("%v: everything is measured unpinned, and marked as such", err)}, nil
	case err != nil:
		return nil, nil, fmt.Errorf("%w; use -pinned=false to run unpinned", err)
	}
	return pinned, notes, nil
}

// chosenModes returns each mode once. For selected workloads the first has the Go GC off, because
// result files have their reference rows in that mode; the headline mode comes last.
// gcs, if not nil, has the only settings of the Go GC.
// responses says that the verdict needs response times from that mode, which then has the Go GC on.
func chosenModes(c *Config, gcs []string, pinned []bool, responses bool) (modes []sample.Mode, err error) {
	list := gcs
	if list == nil && c.brief() {
		list = []string{string(sample.GCBallast)}
	} else if list == nil {
		list = []string{string(sample.GCOff)}
	}
	for _, s := range list {
		gc, err := sample.ParseGC(s)
		if err != nil {
			return nil, fmt.Errorf("-gc: %w", err)
		}
		for _, pins := range pinned {
			if m := (sample.Mode{Pinned: pins, GC: gc}); !slices.Contains(modes, m) {
				modes = append(modes, m)
			}
		}
	}
	if gcs == nil && !c.brief() && (responses || !c.Quick && !c.Costs && (c.Pinned == nil || c.asks(true))) {
		modes = append(modes, sample.Mode{Pinned: pinned[0], GC: sample.GCBallast})
	}
	return modes, nil
}
