package runcmd

import (
	"fmt"
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/core"
	"xidlab/harness/measure/oltp"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// considerUsers adds what the plan must say and know about the user's own variants.
func (p *runPlan) considerUsers(inv *base.Invocation) (err error) {
	loads := p.workloads.Loads
	p.waits = map[string]time.Duration{}
	for _, v := range slices.DeleteFunc(slices.Clone(p.variants), base.BuiltIn) {
		if p.waits[v.Name], err = inv.CommitWait(v); err != nil {
			return err
		}
		if p.store == nil && base.SessionsOnly(v) && !slices.ContainsFunc(loads, needsOnlySessions) {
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
		if base.OneWriter(v) {
			p.caveats = append(p.caveats, v.Name+" allows one writer, so its writers queue at a mutex.")
		}
	}
	return nil
}

// skippedUsers returns a paragraph for each of the user's variants that has skipped every case of r.
func (p *runPlan) skippedUsers(r *measured.Run) (text string) {
	measured := slices.Concat(r.Variants(), r.StoreRun().Variants())
	for _, v := range p.variants {
		i := slices.IndexFunc(r.Skipped, func(s evidence.Skip) bool { return s.Variant == v.Name })
		if i >= 0 && r.Concluded && !base.BuiltIn(v) && !violates(r, v.Name) && !slices.Contains(measured, v.Name) {
			text += format.Paragraph("", 2, notMeasured(v, r.Skipped[i].Lacks)+".")
		}
	}
	return text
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
