package measured

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
)

// Validate refuses what would make the statistics meaningless.
func (r *Run) Validate() error { return cmp.Or(checkRows(r.Rows), r.Stages.check()) }

func checkRows(rows []Row) error {
	seen := map[string]bool{}
	for i := range rows {
		row := &rows[i]
		if err := row.Validate(); err != nil {
			return fmt.Errorf("row %d: %w", i, err)
		}
		name := row.Name()
		if seen[name] {
			return fmt.Errorf("row %d repeats %s", i, name)
		}
		seen[name] = true
	}
	return nil
}

func (r *Row) Validate() error {
	names := []string{r.Workload, r.Variant, r.GC, r.Unit}
	for _, p := range r.Params {
		names = append(names, p.Key, p.Value)
	}
	for _, c := range r.Counters {
		names = append(names, c.Name, c.Meaning)
	}
	for _, name := range names {
		if strings.ContainsFunc(name, unicode.IsControl) { // it would end up on a terminal
			return fmt.Errorf("the name %.200q has control characters", name)
		}
	}
	if camel(r.Workload) == "" || r.Variant == "" || r.Threads < 1 {
		return fmt.Errorf("a row needs a workload, a variant and a number of threads; it has %q, %q and %d", r.Workload, r.Variant, r.Threads)
	}
	for i, s := range r.Slices {
		if err := s.check(r.Threads); err != nil {
			return fmt.Errorf("sample %d %w", i, err)
		}
	}
	for _, response := range r.Responses {
		for i, s := range response.Slices {
			if err := s.check(r.Threads); err != nil {
				return fmt.Errorf("sample %d of the response times %w", i, err)
			}
		}
	}
	switch {
	case r.Sampled != nil:
		if err := r.Sampled.check(r.Threads); err != nil {
			return fmt.Errorf("the latency sample %w", err)
		}
	case len(r.Latencies) > 0:
		return errors.New("there are latencies, but their sample is missing")
	}
	return nil
}

func (s Slice) check(threads int) error {
	if s.Ops < 1 || !(s.Seconds > 0) || math.IsInf(s.Seconds, 0) || len(s.WorkerOps) != threads {
		return fmt.Errorf("has %d ops of %d workers in %v s", s.Ops, len(s.WorkerOps), s.Seconds)
	}
	return nil
}

func (s *Stages) check() error {
	for _, stage := range StoreStages() {
		for _, list := range stage.Lists(s) {
			if err := checkRows(*list); err != nil {
				return fmt.Errorf("%s: %w", stage.Name, err)
			}
		}
	}
	for i, c := range s.Checks {
		if c.Variant == "" || c.Operations < 0 {
			return fmt.Errorf("check %d has the variant %q and %d operations", i, c.Variant, c.Operations)
		}
	}
	for i, e := range s.Endurance {
		if e.Variant == "" || e.Goroutines < 1 || e.Planned < 1e-3 || e.Planned > 1e9 || e.Seconds < 0 || min(e.Transactions, e.PeakHeap, e.RestingHeap) < 0 {
			return fmt.Errorf("endurance run %d lacks its variant or goroutines, or has a figure out of range", i)
		}
		end := 0.0
		for k, v := range e.Intervals {
			figures := []float64{v.End, v.Rate, float64(v.Heap), float64(v.LagTransactions), v.P999, v.Max}
			if v.End < end+1e-9 || slices.Min(figures) < 0 || slices.Max(figures) > 1<<63 {
				return fmt.Errorf("interval %d of endurance run %d is out of order or out of range", k, i)
			}
			end = v.End
		}
	}
	return nil
}
