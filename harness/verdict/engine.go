package verdict

import (
	"slices"
	"time"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// cpuMetric is the CPU time of the whole process for each commit, in ns. Failed attempts and the vacuum count.
const cpuMetric = "cpu-ns/op"

// A CommitTime is the CPU time that the baseline needs for a commit. A user adjusts work until it is their engine's.
type CommitTime struct {
	Case *measured.Row
	Ns   float64
}

// readCommitTimes leaves out a case with a flush, because the store waits for that on a CPU.
func (d *decider) readCommitTimes() {
	for _, b := range d.cases[Store] {
		row := b.Entries[d.Baseline].Row
		if row == nil || !d.OwnMix || d.Swept || scopeOf(d.Run, b).Most("flush") > 0 {
			continue
		}
		if ns, ok := row.Metric(cpuMetric); ok {
			d.CommitTimes = append(d.CommitTimes, CommitTime{row, ns})
		}
	}
}

// fewCPUs is the most on which a tie leaves the question for a server open. One lock is predicted to stop scaling at
// about so many.
const fewCPUs = 8

// An OpenQuestion has variants that tie on few CPUs, but may differ on many.
type OpenQuestion struct {
	Variants    []string // those two, and the main designs of the run
	Work        time.Duration
	Active      int  // idle transactions
	MayOnlyRead bool // the user's workloads may hardly write, unlike the predicted one
}

// openQuestion returns nil unless the run, or one of its values, shows no clear lead over the baseline.
func (d *decider) openQuestion() *OpenQuestion {
	for _, part := range d.Values {
		if d.Swept && part.ManyCores != nil {
			return part.ManyCores
		}
	}
	f, base := d.Gain, d.Line(d.Baseline)
	if f == nil || d.Swept || f.CPUs > fewCPUs || f.Most("flush") > 0 {
		return nil
	}
	if !d.WorkTies && (d.Choice.Outcome == FewSamples || !base.Tied || !d.Challenger.Tied) {
		return nil
	}
	variants := Only(Names(d.Lines), func(variant string) bool {
		return variant == f.Over || variant == f.Of || slices.Contains(MainDesigns, variant) && d.Line(variant).Eligible()
	})
	q := &OpenQuestion{variants, time.Duration(f.Most(oltp.WorkKey)), 0, d.Run.Facts.Named && !allWrite(f.Cases)}
	if q.Work == 0 {
		q.Work = TypicalWork
		return q
	}
	for _, row := range f.Cases {
		if _, ok := row.Param(oltp.WorkKey); ok {
			q.Active = max(q.Active, int(Scope{Cases: []*measured.Row{row}}.Most("active")))
		}
	}
	for _, t := range d.CommitTimes { // the prediction has no store, so its work includes the store's time
		q.Work = max(q.Work, min(time.Duration(t.Ns).Round(time.Microsecond), cpuwork.Most))
	}
	return q
}

// allWrite reports whether a good part of the transactions of each case is known to write.
func allWrite(cases []*measured.Row) bool {
	const mostReads = 90 // percent
	return !slices.ContainsFunc(cases, func(row *measured.Row) bool {
		name, _ := completeCase(row)
		_, text := parameter.Cut(name, "reads")
		reads, _ := parameter.Number(text)
		kind := row.Facts.Kind
		return reads > mostReads || !kind.OnStore() && kind != measured.KindSessions
	})
}
