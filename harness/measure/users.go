package measure

import (
	"fmt"
	"slices"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// considerUsers adds what the plan must say and know about the user's own variants.
func (p *plan) considerUsers(now func() time.Time) (err error) {
	loads := p.workloads.Loads
	p.waits = map[string]time.Duration{}
	for _, v := range slices.DeleteFunc(slices.Clone(p.variants), inspect.BuiltIn) {
		if p.waits[v.Name], err = inspect.CommitWait(v, now); err != nil {
			return err
		}
		if p.store == nil && inspect.SessionsOnly(v) && !slices.ContainsFunc(loads, needsOnlySessions) {
			p.notes = slices.Insert(p.notes, 0, notMeasured(v, format.PlainCalls))
		}
		if slices.ContainsFunc(loads, holdsReader) && !listsGuards(v) {
			p.notes = append(p.notes, format.Line(v.Name)+" does not list its guards, so a long reader keeps every "+
				"version: see go doc xidlab/core.GuardLister, or ListReaders in xidlab/core/timestamp.Engine")
		}
		if lifecycle.Ask(v.New, horizon.Absent) {
			p.caveats = append(p.caveats, v.Name+" has no vacuum, so none was checked, and its store grows with every "+
				"write. Its figure is that of a young store: it pays for new memory, but not for removing old "+
				"versions.")
		}
		if inspect.OneWriter(v) {
			p.caveats = append(p.caveats, v.Name+" allows one writer, so its writers queue at a mutex.")
		}
	}
	return nil
}

// skippedUsers returns a sentence for each of the user's variants that has skipped every case of r.
func (p *plan) skippedUsers(r *measured.Run) (sentences []string) {
	measured := slices.Concat(r.Variants(), r.StoreRun().Variants())
	for _, v := range p.variants {
		i := slices.IndexFunc(r.Skipped, func(s evidence.Skip) bool { return s.Variant == v.Name })
		if i >= 0 && r.Concluded && !inspect.BuiltIn(v) && !violates(r, v.Name) && !slices.Contains(measured, v.Name) {
			sentences = append(sentences, notMeasured(v, r.Skipped[i].Lacks)+".")
		}
	}
	return sentences
}

// notMeasured also names a workload that v can run.
func notMeasured(v variants.Variant, lacks string) string {
	fits := lifecycle.Ask(v.New, func(m core.Manager) string {
		switch {
		case oltp.Supports(m, 1) != nil:
			return "session-txn -threads 1"
		case oltp.Supports(m, manyWorkers) != nil:
			return fmt.Sprint("ycsb-a/workers=", core.MaxOpen(m))
		}
		return "ycsb-a"
	})
	if lacks == format.PlainCalls {
		lacks = "plain calls"
	}
	return fmt.Sprintf("%s is NOT MEASURED, because it skips every case for lack of %s: try -workload %s",
		v.Name, lacks, fits)
}

// bypassNotes names the methods of v that the run does not call, although its author may expect that.
func (p *plan) bypassNotes(v variants.Variant) (notes []string) {
	if p.store != nil && lifecycle.Ask(v.New, withholdsCSNs) {
		notes = append(notes, format.Line(v.Name)+" gets no CSN hints in the store, because its Sequences reports false: "+
			"see go doc xidlab/core.Sequencer")
	}
	if lifecycle.Ask(v.New, inspect.BypassesSessions) {
		notes = append(notes, "the sessions of "+format.Line(v.Name)+" name a manager of another type, "+
			"so plain calls replace them: see go doc xidlab/core.Open")
	}
	return notes
}

// withholdsCSNs reports whether m has the methods of a Sequencer, for example by embedding, but does not count as one.
func withholdsCSNs(m core.Manager) bool {
	_, has := m.(core.Sequencer)
	if only, ok := core.AsSessionsOnly(m); ok {
		_, has = only.Design.(core.Sequencer)
	}
	return has && core.SequencerOf(m) == nil
}

func listsGuards(v variants.Variant) bool {
	return lifecycle.Ask(v.New, func(m core.Manager) bool { return core.GuardListerOf(m) != nil })
}
