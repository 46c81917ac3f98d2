package measured

import (
	"slices"

	"xidlab/internal/evidence"
)

// Stages holds what xbench run records beside its rows.
type Stages struct {
	Checks    []Check     `json:"checks,omitempty"`
	Endurance []Endurance `json:"endurance,omitempty"`
	// Store has the benchmark cases on the MVCC store. They have their own mode and numbers of
	// workers, and so are not among [Run.Rows]. Those of [Reference] ran on an unsafe manager that costs almost nothing.
	Store []Row `json:"store,omitempty"`
	// Curve has a workload of Store with several numbers of workers. These cases only show how the store scales.
	Curve []Row `json:"curve,omitempty"`
	// Work has one workload of Store with several values of its parameter work.
	Work []Row `json:"work,omitempty"`
	// Padding has the autocommit writes of epoch, first with and then without the padding of its pool.
	Padding []Row `json:"padding,omitempty"`
	// Lengths and Final are only in the files of releases up to 0.9.0. Lengths has cases of Store with other values of
	// the parameter ops. Final has further samples of Store for some variants, which [Run.StoreRun] adds to theirs.
	Lengths []Row `json:"lengths,omitempty"`
	Final   []Row `json:"final,omitempty"`
	// Clients has one case on the store for each variant, with the response times of single transactions.
	// Each quantile is the median of that quantile in the samples.
	Clients []Row `json:"clients,omitempty"`
	// Scorecard is set if the run is summarized by a scorecard, as one of all workloads is.
	Scorecard bool `json:"scorecard,omitempty"`
	// Busy is set if other processes or the hypervisor took over a fifth of the CPUs in some stage.
	Busy bool `json:"busy,omitempty"`
	// Unpinned is set if pinning has slowed a variant that waits. The headline mode is then an unpinned one.
	Unpinned bool `json:"unpinned,omitempty"`
	// Concluded is set if every stage ran to its end. The run is then partial only if it has
	// failures, and the results of the other variants are complete.
	Concluded bool `json:"concluded,omitempty"`

	Facts RunFacts `json:"facts,omitzero"`
	// Choices has the rankings of a concluded run, for scripts. The one among all variants comes first. No output
	// reads them, because each ranks the samples anew.
	Choices []Choice `json:"choices,omitempty"`
}

// A Choice is the result of ranking some variants of a run.
type Choice struct {
	At    string   `json:"at,omitempty"` // the value of a parameter, such as "work=20us"; "" for the whole run
	Among []string `json:"among"`        // the variants that competed
	Basis []string `json:"basis"`        // the settings whose mean decided: alone, trace, sessions or store
	// Outcome is "decided", "all-tie" or "few-samples". With the last, Chosen only has the leaders.
	Outcome string   `json:"outcome"`
	Ranked  []string `json:"ranked"` // the variants of the deciding samples, the fastest first
	Tied    []string `json:"tied"`   // those that have not lost to the fastest
	Chosen  []string `json:"chosen"` // those of Tied that are recommended
	Rounds  int      `json:"rounds"` // of samples
	Needed  int      `json:"needed"` // rounds for a decision
}

// A Stage takes samples beside those of [Run.Rows]. Its cases are in fields of [Stages].
type Stage struct {
	Name      string // in a CSV table
	Title     string
	Responses bool // it is for response times, not for throughputs
	Lists     func(*Stages) []*[]Row
}

// StoreStages returns the stages on the store, and that of the padding.
func StoreStages() []Stage {
	return []Stage{
		{"store", "store", false, func(s *Stages) []*[]Row { return []*[]Row{&s.Store, &s.Lengths} }},
		{"curve", "store by workers", false, func(s *Stages) []*[]Row { return []*[]Row{&s.Curve} }},
		{"clients", "response times", true, func(s *Stages) []*[]Row { return []*[]Row{&s.Clients} }},
		{"work", "store with added work", false, func(s *Stages) []*[]Row { return []*[]Row{&s.Work} }},
		{"padding", "padding", false, func(s *Stages) []*[]Row { return []*[]Row{&s.Padding} }},
		{"final", "final", false, func(s *Stages) []*[]Row { return []*[]Row{&s.Final} }},
	}
}

// Of returns the cases that r has in this stage, as a run of their own.
func (s Stage) Of(r *Run) *Run {
	part := r.StoreRun()
	part.Rows = nil
	for _, list := range s.Lists(&r.Stages) {
		part.Rows = append(part.Rows, *list...)
	}
	return part
}

func (s *Stages) AllLists() (lists []*[]Row) {
	for _, stage := range StoreStages() {
		lists = append(lists, stage.Lists(s)...)
	}
	return lists
}

// A Check is the result of the short correctness check that precedes the measurements.
type Check struct {
	Variant     string `json:"variant"`
	Operations  int    `json:"operations"`            // in the recorded histories
	Conformance int    `json:"conformance,omitempty"` // checks of the conformance suite that passed
	Vacuous     bool   `json:"vacuous,omitempty"`     // hardly any operations overlapped
	Violation   string `json:"violation,omitempty"`   // one line; "" if none was found
	Blocked     bool   `json:"blocked,omitempty"`     // it blocked or crashed, and was not measured after that

	// These say how far the scale check went. They are 0 if it did not run.
	Workers   int           `json:"workers,omitempty"`
	Readers   int           `json:"readers,omitempty"`    // open at once
	ReaderAge int           `json:"reader_age,omitempty"` // of the oldest, in commits
	Ages      evidence.Ages `json:"ages,omitzero"`
}

// Passed reports whether the check was meaningful and found no violation.
func (c Check) Passed() bool { return c.Violation == "" && !c.Vacuous && c.Operations > 0 }

// An Endurance is a long run of many goroutines on one manager. Heap sizes are live bytes, less
// those before the manager was created.
type Endurance struct {
	Variant      string   `json:"variant"`
	Goroutines   int      `json:"goroutines"`
	Lacks        []string `json:"lacks,omitempty"` // capabilities whose operations were left out
	Planned      float64  `json:"planned_s"`
	Seconds      float64  `json:"seconds"`
	Transactions int64    `json:"transactions"`
	Latency      Latency  `json:"latency"` // of every transaction, including waits for a CPU

	PeakHeap     int64   `json:"peak_heap_bytes"`
	RestingHeap  int64   `json:"resting_heap_bytes"` // after the last transaction and a vacuum
	LongestStall float64 `json:"longest_stall_s"`    // for which the horizon did not advance

	Grows       bool    `json:"grows"`
	BytesPerTxn float64 `json:"bytes_per_txn,omitempty"` // the growth, if Grows is set
	Capped      bool    `json:"capped,omitempty"`        // it reached the memory cap, which ends the run
	Stalls      bool    `json:"stalls"`
	Short       bool    `json:"short,omitempty"`     // too short to show a steady state
	Limited     bool    `json:"limited,omitempty"`   // a lack of CPU time or memory may explain a stall or the growth
	Violation   string  `json:"violation,omitempty"` // a wrong answer, a panic or a blocked call

	Intervals []Interval `json:"intervals"` // in order of time
	// LagHasGaps is set if the lags of the intervals may include unused xids, and so are no numbers of transactions.
	LagHasGaps bool `json:"-"`
}

// An Interval is a part of an endurance run.
type Interval struct {
	End             float64 `json:"end_s"` // since the start of the run
	Rate            float64 `json:"txns_per_s"`
	Heap            int64   `json:"heap_bytes"`       // the largest reading
	LagTransactions int64   `json:"horizon_lag_xids"` // that the horizon had not passed; the largest reading
	P999            float64 `json:"p999_ns"`          // of the transactions that ended in the interval
	Max             float64 `json:"max_ns"`
}

// StoreRun returns the cases of [Stages.Store] as a run of their own.
func (r *Run) StoreRun() *Run {
	store := *r
	store.Rows, store.Stages, store.Skipped = r.Store, Stages{Busy: r.Busy, Facts: r.Facts}, nil
	store.Facts.Swept = "" // that fact is about Rows
	if len(r.Final) > 0 {
		store.Rows = slices.Clone(r.Store)
	}
	for _, more := range r.Final { // all variants of a case have equally many samples before these, so pairs stay pairs
		same := func(row Row) bool { return row.Variant == more.Variant && row.Name() == more.Name() }
		if i := slices.IndexFunc(store.Rows, same); i >= 0 {
			store.Rows[i].Slices = slices.Concat(store.Rows[i].Slices, more.Slices)
		}
	}
	return &store
}

// Failed returns the variants that violated the contract, in r or according to another file.
func (r *Run) Failed() []string {
	failed := slices.Clone(r.Facts.Excluded)
	for _, c := range r.Checks {
		if c.Violation != "" {
			failed = append(failed, c.Variant)
		}
	}
	for _, e := range r.Endurance {
		if e.Violation != "" {
			failed = append(failed, e.Variant)
		}
	}
	for _, f := range r.Failures {
		failed = append(failed, f.Variant)
	}
	return slices.Compact(slices.Sorted(slices.Values(failed)))
}

// Without returns r less the rows, endurance runs and failures of some variants.
func (r *Run) Without(variants []string) *Run {
	if len(variants) == 0 {
		return r
	}
	rest := *r
	omitted := func(row Row) bool { return slices.Contains(variants, row.Variant) }
	for _, list := range append(rest.AllLists(), &rest.Rows) {
		*list = slices.DeleteFunc(slices.Clone(*list), omitted)
	}
	rest.Skipped = slices.DeleteFunc(slices.Clone(r.Skipped), func(s evidence.Skip) bool { return slices.Contains(variants, s.Variant) })
	rest.Endurance = slices.DeleteFunc(slices.Clone(r.Endurance), func(e Endurance) bool { return slices.Contains(variants, e.Variant) })
	if r.Concluded {
		rest.Failures = slices.DeleteFunc(slices.Clone(r.Failures), func(f evidence.Failure) bool { return slices.Contains(variants, f.Variant) })
		rest.Partial = len(rest.Failures) > 0
	}
	return &rest
}
