package gatecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/gate"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
)

// summarise saves what the file of -o has, if that is all that was asked for: then
// nothing needs to be built or run, and it need not be the same build.
func (f *gateFlags) summarise(inv *base.Invocation, save *base.Saver) (done bool, err error) {
	if save == nil || f.out == "" {
		return false, nil
	}
	h, records, err := gate.ReadSelfTest(f.out)
	if err != nil {
		return false, gateError(err)
	}
	if len(records) > 0 && h.Long == 0 { // recorded without long samples, which those runs need
		f.costs = 0
	}
	if len(records) < f.same+f.slowed+2*f.costs {
		return false, nil
	}
	if here := save.File.Env.Fingerprint(); h.Machine != here {
		return false, exit.UsageError(fmt.Errorf("%s was recorded on %s, but this machine is %s: save it on the original machine", f.out, h.Machine, here))
	}
	rates := gate.Count(records)
	if err := rates.Write(inv.Out, h.Slow); err != nil {
		return false, exit.EnvironmentError(err)
	}
	return true, exit.Join(selfTestError(rates), f.saveSelfTest(inv, save, &h, records))
}

// saveSelfTest saves the summary of what the header says and the records have. It
// is about the command that made them, which may have been an earlier one.
func (f *gateFlags) saveSelfTest(inv *base.Invocation, save *base.Saver, h *gate.Header, records []gate.Record) error {
	if save == nil {
		return nil
	}
	wanted := f.same + f.slowed + 2*f.costs
	return save.Save(inv, len(records) < wanted, func(e *evidence.File) {
		e.SelfTest = selfTestEvidence(h, records)
		e.SelfTest.Wanted, e.SelfTest.Records = wanted, filepath.Base(f.out)
		if f.out == "" {
			e.SelfTest.Records = ""
			return
		}
		// The file may have been begun by an earlier invocation.
		if first, all, err := gate.ReadSelfTest(f.out); err == nil && len(all) == len(records) {
			e.Xbench, e.Command, e.Started = first.Xbench, first.Command, first.Began
		}
		if info, err := os.Stat(f.out); err == nil && len(records) >= wanted {
			e.Finished = info.ModTime() // when the last run was appended
		}
	})
}

// selfTestEvidence is how often the gate was right.
func selfTestEvidence(h *gate.Header, records []gate.Record) *evidence.SelfTest {
	rates := gate.Count(records)
	tally := func(of map[gate.Verdict]int) evidence.Tally {
		return evidence.Tally{Pass: of[gate.Pass], Fail: of[gate.Fail], Inconclusive: of[gate.Inconclusive]}
	}
	e := &evidence.SelfTest{
		Threshold: h.Rule.Threshold, Alpha: h.Rule.Alpha, Slowdown: h.Slow, BudgetSeconds: h.Budget.Seconds(), SliceSeconds: h.Slice.Seconds(),
		Seed: h.Seed, MeanSeconds: rates.Took.Seconds(), Verdict: string(rates.Verdict()), MostFalse: gate.MostFalse, MostLost: gate.MostLost,
		SameRuns: tally(rates.Runs[false]), SlowedRuns: tally(rates.Runs[true]), SlowedBench: tally(rates.Slowed), OtherBench: tally(rates.Same),
		LongSeconds: h.Long.Seconds(), Periodic: tally(rates.Costs[gate.Periodic]), OneTime: tally(rates.Costs[gate.OneTime]),
	}
	records = slices.DeleteFunc(slices.Clone(records), func(r gate.Record) bool { return r.Cost != "" })
	type counts struct{ same, slowed map[gate.Verdict]int }
	each := map[string]*counts{}
	var names []string
	blocks, dropped := 0, 0
	for _, r := range records {
		for _, b := range r.Benchmarks {
			c := each[b.Name]
			if c == nil {
				c = &counts{map[gate.Verdict]int{}, map[gate.Verdict]int{}}
				each[b.Name] = c
				names = append(names, b.Name)
			}
			if b.Slowed {
				c.slowed[b.Verdict]++
			} else {
				c.same[b.Verdict]++
			}
			blocks, dropped = blocks+b.Blocks, dropped+b.Dropped
		}
	}
	for _, name := range names {
		e.Benchmarks = append(e.Benchmarks, evidence.Bench{Name: name, Same: tally(each[name].same), Slowed: tally(each[name].slowed)})
	}
	e.BlocksPerRun = float64(blocks) / float64(max(len(records), 1))
	e.DroppedShare = float64(dropped) / float64(max(blocks+dropped, 1))
	return e
}
