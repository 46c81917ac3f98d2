package measured

import (
	"strconv"
	"strings"
	"time"
	"unicode"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// Schema is the version of the JSON files that this package writes, and the only one that it
// reads. It changes whenever the meaning of a field changes.
const Schema = 1

// Names of variants and workloads with a special role.
const (
	// Baseline is the variant that the others are compared with, unless [RunFacts.Baseline] names another.
	Baseline = "rwmutex"

	// Reference is the variant name of the reference rows, which measure the machine itself instead of
	// a manager.
	Reference = "reference"

	// The workloads of the reference rows. Times are reported as multiples of FetchAddPadded, which is
	// the cost of the cheapest atomic operation at the same thread count. FetchAdd understates the
	// cost of contention, because a CPU does several increments before it loses the cache line.
	FetchAddPadded = "ref-fetch-add-padded" // each worker increments a word on a cache line of its own
	FetchAdd       = "ref-fetch-add"        // all workers increment one word
	PingPong       = "ref-ping-pong"        // a cache line goes back and forth between two workers; one op is one transfer
	EmptyLoop      = "ref-empty-loop"       // an empty loop, which measures the overhead of the harness
	InterfaceCall  = "ref-call"             // an interface call that loads and tests a word; with one thread only
	LoadCompare    = "ref-load"             // a load and a comparison; with one thread only
)

// A Run holds the results of one invocation of xbench run.
type Run struct {
	Schema   int          `json:"schema"`
	Xbench   string       `json:"xbench"`  // version of the xbench that wrote the run
	Command  []string     `json:"command"` // the command line, for repeating the run
	Seed     uint64       `json:"seed"`
	Started  time.Time    `json:"started"`
	Finished time.Time    `json:"finished,omitzero"`
	Partial  bool         `json:"partial"` // interrupted or still running: rows or samples are missing
	Env      evidence.Env `json:"env"`
	Rows     []Row        `json:"rows"`

	Failures []evidence.Failure `json:"failures,omitempty"` // contract violations; a run that has any stays Partial
	Caveats  []string           `json:"caveats,omitempty"`  // conditions that affected all rows, one sentence each
	Designs  evidence.Designs   `json:"designs,omitempty"`
	Skipped  []evidence.Skip    `json:"skipped,omitempty"`

	Stages
}

// Measured returns the rows that have samples, without the reference rows.
func (r *Run) Measured() (rows []*Row) {
	for i := range r.Rows {
		if row := &r.Rows[i]; row.Variant != Reference && len(row.Slices) > 0 {
			rows = append(rows, row)
		}
	}
	return rows
}

// Variants returns the variants of the measured rows in order of appearance.
func (r *Run) Variants() []string {
	return format.Distinct(r.Measured(), func(row *Row) string { return row.Variant })
}

// A Row is one benchmark case: a workload on a variant with fixed parameters.
type Row struct {
	Workload string  `json:"workload"` // such as "short-transactions"
	Params   []Param `json:"params,omitempty"`
	Variant  string  `json:"variant"` // the variant's name, or [Reference] in a reference row
	Threads  int     `json:"threads"`
	Pinned   bool    `json:"pinned"`
	GC       string  `json:"gc"`   // Go GC setting: "off", "ballast" or a GOGC percentage
	Unit     string  `json:"unit"` // what one op is: "transaction", "snapshot", "increment"

	Facts RowFacts `json:"facts,omitzero"`

	// Slices are the samples, in the order of measurement. Rows that differ only in the variant are
	// paired: their samples with the same index were measured back to back.
	Slices []Slice `json:"slices"`

	// These statistics cover all samples. They are -1 if they were not measured.
	AllocsPerOp float64       `json:"allocs_per_op"`
	BytesPerOp  float64       `json:"bytes_per_op"`
	GCCycles    int64         `json:"gc_cycles"`
	GCPause     time.Duration `json:"gc_pause_ns"`

	Latencies []Latency `json:"latencies,omitempty"`
	// Sampled is the sample in which Latencies were measured. Timing the calls slowed that sample
	// down, so it is not in Slices.
	Sampled *Slice `json:"sampled,omitempty"`
	// Responses are the response times in a closed loop and at fixed rates, if they were requested.
	Responses []Response `json:"responses,omitempty"`

	Metrics []Metric `json:"metrics,omitempty"`
	// Counters are the manager's nonzero internal counters, if they were requested.
	Counters []Counter `json:"counters,omitempty"`
}

// A Param is a parameter of a workload, such as active=256.
type Param struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// A Metric is a named value of a row other than its speed, such as 12.5 horizon-lag-xids.
type Metric struct {
	Name  string  `json:"name"` // includes the unit, and is written like a Go benchmark unit
	Value float64 `json:"value"`
}

// A Counter is an internal counter of a variant, such as retries, that helps to explain its cost.
type Counter struct {
	Name    string `json:"name"`
	Meaning string `json:"meaning"` // a one-sentence description
	// Value is the count per 1000 ops over all samples, including the time outside their measurement
	// windows. If Gauge is set, it is instead the median of the values at the end of each sample.
	Value float64 `json:"value"`
	Gauge bool    `json:"gauge,omitempty"`
}

// DoubtfulLatencies reports whether the latency sample was affected by external load, or its workers
// may never have run at the same time; see [Slice.Contaminated] and [Slice.Apart].
func (r *Row) DoubtfulLatencies() bool {
	return r.Sampled != nil && (r.Sampled.Contaminated() != "" || r.Sampled.Apart())
}

// A Slice is one sample of a benchmark case: the work of all workers in one measurement window.
type Slice struct {
	Ops           int64         `json:"ops"`        // units of work, at least 1
	Seconds       float64       `json:"seconds"`    // wall time of the window
	WorkerOps     []int64       `json:"worker_ops"` // ops of each worker; they add up to Ops
	Contamination Contamination `json:"contamination"`
	CPUs          int           `json:"cpus,omitempty"`   // that the workers shared, if they had less than one each
	Capped        bool          `json:"capped,omitempty"` // the memory cap ended the window early

	// Running is the mean number of CPUs that the process kept busy. It is 0 if that is unknown, and outside the store.
	Running float64 `json:"running,omitempty"`

	// Busy is set if other processes or the hypervisor took over a fifth of the CPUs around the time of the sample.
	// See [RunFacts.MarksLoad].
	Busy bool `json:"busy,omitempty"`
}

// Rate returns the ops per second of all workers together.
func (s Slice) Rate() float64 { return float64(s.Ops) / s.Seconds }

// NsPerOp returns the nanoseconds that a worker spends per op. With perfect
// scaling it is the same at any number of threads.
func (s Slice) NsPerOp() float64 {
	return s.Seconds * 1e9 * float64(max(len(s.WorkerOps), 1)) / float64(s.Ops)
}

// Param returns the value of a parameter, and whether the row has it.
func (r *Row) Param(key string) (value string, ok bool) {
	for _, p := range r.Params {
		if p.Key == key {
			return p.Value, true
		}
	}
	return "", false
}

// Metric returns the value of a metric, and whether the row has it.
func (r *Row) Metric(name string) (value float64, ok bool) {
	for _, m := range r.Metrics {
		if m.Name == name {
			return m.Value, true
		}
	}
	return 0, false
}

// Name identifies the row within its run. It is the row's name in the Go benchmark format, without
// the GOMAXPROCS suffix:
//
//	ShortTransactions/variant=epoch/active=256/threads=2/pinned=true/gc=off
func (r *Row) Name() string {
	var b strings.Builder
	b.WriteString(camel(r.Workload))
	part := func(key, value string) {
		b.WriteString("/" + clean(key) + "=" + clean(value))
	}
	part("variant", r.Variant)
	for _, p := range r.Params {
		part(p.Key, p.Value)
	}
	part("threads", strconv.Itoa(r.Threads))
	part("pinned", strconv.FormatBool(r.Pinned))
	part("gc", r.GC)
	return b.String()
}

// camel turns a workload's name into a benchmark's: it must begin with an upper
// case letter and have no separators.
func camel(name string) string {
	up := true
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			up = true
			return -1
		}
		if up {
			up = false
			return unicode.ToUpper(r)
		}
		return r
	}, name)
}

// clean replaces what separates the parts of a benchmark's name.
func clean(part string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.IsControl(r) || r == '/' || r == '=' {
			return '_'
		}
		return r
	}, part)
}

// Mode describes how the row was measured, such as "pinned, gc off".
func (r *Row) Mode() string {
	mode := "unpinned"
	if r.Pinned {
		mode = "pinned"
	}
	if r.GC != "" {
		mode += ", gc " + r.GC
	}
	return mode
}
