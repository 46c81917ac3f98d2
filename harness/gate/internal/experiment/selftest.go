package experiment

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"time"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/outfile"
)

// A SelfTest measures the gate's error rates by running it many times on two builds of the same
// sources. In unchanged runs no benchmark should FAIL; in the other runs some benchmarks of B are
// slowed by a known ratio, and those should FAIL.
type SelfTest struct {
	Same, Slowed int     // number of runs without a slowdown, and with one
	Slowdown     float64 // the injected slowdown, as a fraction
	Budget       time.Duration
	File         string // each run is appended to this file; runs already in it are not repeated
	Header       Header
	Progress     func(done, total int, r *Record)

	Costs int // number of further runs with each of the costs Periodic and OneTime
}

// A Header is the first line of a self-test's file.
type Header struct {
	Schema  int           `json:"schema"`
	Key     string        `json:"key"`
	Xbench  string        `json:"xbench"`
	Command []string      `json:"command"`
	Machine string        `json:"machine"`
	Began   time.Time     `json:"began"`
	Rule    Rule          `json:"rule"`
	Slice   time.Duration `json:"slice_ns"`
	Seed    uint64        `json:"seed"`
	Budget  time.Duration `json:"budget_ns"`
	Slow    float64       `json:"slow"`
	Long    time.Duration `json:"long_ns,omitempty"`
}

// A Record is the result of one run of a self-test.
type Record struct {
	Run        int             `json:"run"`
	Slowed     bool            `json:"slowed"` // some benchmarks were slowed
	Seed       uint64          `json:"seed"`
	Verdict    Verdict         `json:"verdict"`
	Took       time.Duration   `json:"took_ns"`
	Benchmarks []RecordedBench `json:"benchmarks"`
	Cost       Cost            `json:"cost,omitempty"`
}

// A RecordedBench is the result of one benchmark in a [Record].
type RecordedBench struct {
	Name     string     `json:"name"`
	Slowed   bool       `json:"slowed,omitempty"`
	Verdict  Verdict    `json:"verdict"`
	Blocks   int        `json:"blocks"`
	Dropped  int        `json:"dropped,omitempty"`
	Slowdown float64    `json:"slowdown"`
	Reason   string     `json:"reason,omitempty"`
	Long     LongStatus `json:"long,omitempty"`
}

// String summarizes the run in one line.
func (r *Record) String() string {
	kind := "A against A"
	if r.Slowed {
		kind = "A against A slowed"
	}
	if r.Cost != "" {
		kind = string(r.Cost) + " cost"
	}
	blocks, dropped, found, slowed, wrong := 0, 0, 0, 0, 0
	for _, b := range r.Benchmarks {
		blocks, dropped = blocks+b.Blocks, dropped+b.Dropped
		switch {
		case b.Slowed && b.Verdict == Fail:
			found++
		case b.Verdict == Fail:
			wrong++
		}
		if b.Slowed {
			slowed++
		}
	}
	line := fmt.Sprintf("%-18s  %-12s  %5.1f s, %d blocks, %d dropped", kind, r.Verdict, r.Took.Seconds(), blocks, dropped)
	if slowed > 0 {
		line += fmt.Sprintf(", found %d of %d", found, slowed)
	}
	if wrong > 0 {
		line += fmt.Sprintf(", FALSE FAIL %d", wrong)
	}
	return line
}

// Run performs the remaining runs of the self-test and returns all records. The experiment e must
// compare the working tree with itself.
func (t *SelfTest) Run(ctx context.Context, e *Experiment) (records []Record, err error) {
	key, err := e.Key()
	if err != nil {
		return nil, err
	}
	t.Header.Schema, t.Header.Key, t.Header.Long = StateSchema, key, e.Long
	t.Header.Rule, t.Header.Slice, t.Header.Seed, t.Header.Budget, t.Header.Slow = e.Rule, e.Slice, e.Seed, t.Budget, t.Slowdown
	out, records, err := t.open()
	if err != nil {
		return nil, err
	}
	defer out.Close()
	if err := e.buildConfirming(ctx); err != nil {
		return records, err
	}
	start, err := e.Start(ctx)
	if err != nil {
		return records, err
	}
	total := t.Same + t.Slowed + 2*t.Costs
	for i := len(records); ; i++ {
		var r *Record
		if slowed, cost, ok := t.next(records); ok && cost == "" {
			r, err = t.one(ctx, e, start, i, slowed, cost)
		} else if ok {
			r, err = t.withCost(ctx, e, start, i, cost)
		}
		if r == nil {
			return records, err
		}
		if err := json.NewEncoder(out).Encode(r); err != nil {
			return records, &host.Error{Err: err}
		}
		records = append(records, *r)
		if t.Progress != nil {
			t.Progress(i+1, total, r)
		}
	}
}

// one is a whole run.
func (t *SelfTest) one(ctx context.Context, e *Experiment, start *State, i int, slowed bool, cost Cost) (*Record, error) {
	s := &State{Schema: StateSchema, Seed: e.Seed + uint64(i)}
	for _, b := range start.Subjects {
		s.Subjects = append(s.Subjects, new(*b))
	}
	e.injection = injection{cost, map[Benchmark]float64{}}
	defer func() { e.injection = injection{} }()
	if slowed { // a third of them, drawn
		rng := rand.New(rand.NewPCG(s.Seed, 0x736c6f77)) // "slow"
		for _, at := range rng.Perm(len(s.Subjects))[:max(len(s.Subjects)/3, 1)] {
			e.injection.shares[s.Subjects[at].Benchmark] = t.Slowdown
		}
	}
	cfg := e.Config()
	cfg.Seed, cfg.Budget = s.Seed, t.Budget
	if err := Run(ctx, cfg, s); err != nil {
		return nil, err
	}
	r := &Record{Run: i, Slowed: slowed && cost != OneTime, Seed: s.Seed, Took: s.Spent, Cost: cost}
	var reports []Report
	for _, b := range s.Subjects {
		f := e.Rule.final(b, e.AllocTolerance)
		reports = append(reports, f)
		name := b.Benchmark.String()
		r.Benchmarks = append(r.Benchmarks, RecordedBench{
			Name: name, Slowed: r.Slowed && b.Iterations > 0 && e.injection.shares[b.Benchmark] > 0, Verdict: f.Verdict, Blocks: f.First.N + f.Confirmed.N,
			Dropped: f.Dropped, Slowdown: f.First.Slowdown, Reason: f.Reason, Long: f.Long.Status,
		})
	}
	r.Verdict = Overall(reports)
	return r, nil
}

// open opens the file for appending and reads what it has. A line that was cut off
// by an interruption is removed.
func (t *SelfTest) open() (out io.WriteCloser, records []Record, err error) {
	if t.File == "" {
		out, err = outfile.SelfTest.Append(os.DevNull)
		return out, nil, err
	}
	h, records, whole, err := readRecords(t.File)
	if err != nil {
		return nil, nil, err
	}
	want := t.Header
	if whole > 0 && (h.Key != want.Key || h.Rule != want.Rule || h.Budget != want.Budget || h.Slow != want.Slow || h.Long != want.Long || h.Machine != want.Machine) {
		return nil, nil, fmt.Errorf("%s was recorded with another build, machine or setting: choose another file with -o", t.File)
	}
	f, err := outfile.SelfTest.Append(t.File)
	if err == nil {
		err = outfile.SelfTest.Truncate(t.File, whole)
	}
	if err == nil && whole == 0 {
		err = json.NewEncoder(f).Encode(t.Header)
	}
	if err != nil {
		return nil, nil, &host.Error{Err: err}
	}
	if whole > 0 { // an earlier command has begun the file
		t.Header = h
	}
	return f, records, nil
}

// ReadSelfTest reads the header and the complete records from a self-test's file. Both are empty if
// the file does not exist.
func ReadSelfTest(file string) (Header, []Record, error) {
	h, records, _, err := readRecords(file)
	return h, records, err
}

// readRecords also returns how many bytes are whole lines.
func readRecords(file string) (h Header, records []Record, whole int, err error) {
	if err := outfile.SelfTest.Check(file); err != nil {
		return h, nil, 0, err
	}
	data, err := outfile.SelfTest.Read(file)
	if err != nil {
		return h, nil, 0, &host.Error{Err: err}
	}
	whole = bytes.LastIndexByte(data, '\n') + 1
	lines := bufio.NewScanner(bytes.NewReader(data[:whole]))
	lines.Buffer(nil, 1<<24)
	for n := 0; lines.Scan(); n++ {
		if n == 0 {
			if err := json.Unmarshal(lines.Bytes(), &h); err != nil {
				return h, nil, 0, fmt.Errorf("%s:1 is damaged: %w", file, err)
			}
			continue
		}
		var r Record
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return h, nil, 0, fmt.Errorf("%s:%d is damaged: %w", file, n+1, err)
		}
		records = append(records, r)
	}
	return h, records, whole, nil
}
