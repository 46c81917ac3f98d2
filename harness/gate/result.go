package gate

import "time"

// A Result is what a run came to.
type Result struct {
	Schema     int           `json:"schema"`
	Verdict    Verdict       `json:"verdict"`
	Base       string        `json:"base"`   // as asked for
	Commit     string        `json:"commit"` // what it is compared with
	Dirty      int           `json:"dirty"`  // files of the working tree in no commit
	Rule       Rule          `json:"rule"`
	Seed       uint64        `json:"seed"` // replays the coins and the link orders
	Layouts    []uint64      `json:"layouts"`
	CPUs       []int         `json:"cpus"` // pinned to; empty: unpinned
	Slice      time.Duration `json:"slice_ns"`
	Took       time.Duration `json:"took_ns"`
	Resumed    bool          `json:"resumed,omitempty"`
	Benchmarks []Report      `json:"benchmarks"`
	New        []Benchmark   `json:"new,omitempty"`     // only in the working tree
	Skipped    []Skipped     `json:"skipped,omitempty"` // skip themselves on both sides: not compared
	Notes      []string      `json:"notes,omitempty"`

	Removed        []Benchmark        `json:"removed,omitempty"`         // only in the base
	NewNanos       map[string]float64 `json:"new_ns,omitempty"`          // one sample of ns/op for new benchmarks, by ID
	AllocTolerance float64            `json:"alloc_tolerance,omitempty"` // as a share
}

// ResultSchema is the version of [Result].
const ResultSchema = 1

// Result judges s, to which no blocks will be added.
func (e *Experiment) Result(s *State) *Result {
	r := &Result{
		Schema: ResultSchema, Base: e.Base, Commit: e.Commit, Dirty: e.Dirty, Rule: e.Rule, Seed: e.Seed,
		Layouts: e.First, CPUs: e.CPUs, Slice: e.Slice, New: e.New, Skipped: e.Skipped,
	}
	for _, b := range s.Subjects {
		r.Benchmarks = append(r.Benchmarks, e.Rule.Final(b))
	}
	r.Verdict = Overall(r.Benchmarks)
	return r
}
