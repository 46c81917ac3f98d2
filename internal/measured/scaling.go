package measured

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/stats"
)

// A Scaling describes how a variant's throughput grows with the thread count, on one workload in one
// mode. It omits thread counts at which threads shared CPUs, because those also measure the scheduler.
type Scaling struct {
	Workload string `json:"workload"` // the workload's name with its parameters, as on the command line
	Variant  string `json:"variant"`
	Mode     string `json:"mode"`
	// Threads holds at least two thread counts, ascending. Speedup is relative to the first, which is normally 1.
	Threads []int     `json:"threads"`
	Speedup []float64 `json:"speedup"` // median throughput relative to that at Threads[0]
	// Fit is the Universal Scalability Law fitted to the median throughputs, in ops per second. If it
	// is nil, Unfit gives the reason.
	Fit   *stats.USL `json:"fit,omitempty"`
	Unfit string     `json:"unfit,omitempty"`
	// Doubtful is set if, at some thread count, the measurement was affected by external load or the
	// threads may never have run at the same time.
	Doubtful bool `json:"doubtful,omitempty"`
}

// Scalings returns a Scaling for each variant, workload and mode that was measured at two or more
// thread counts, in the order of the rows.
func (r *Run) Scalings() (list []Scaling) {
	curves := map[string][]*Row{}
	var names []string
	for _, row := range r.Measured() {
		if row.Threads > max(r.Procs(), 1) {
			continue
		}
		name := strings.Join([]string{row.FullName(), row.Variant, row.Mode()}, "\n")
		if curves[name] == nil {
			names = append(names, name)
		}
		curves[name] = append(curves[name], row)
	}
	for _, name := range names {
		rows := curves[name]
		if len(rows) < 2 {
			continue
		}
		slices.SortFunc(rows, func(a, b *Row) int { return cmp.Compare(a.Threads, b.Threads) })
		s := Scaling{Workload: rows[0].FullName(), Variant: rows[0].Variant, Mode: rows[0].Mode()}
		var threads, rates []float64
		for _, row := range rows {
			rate := row.Rate().Median
			s.Doubtful = s.Doubtful || r.Unreliable(row)
			s.Threads = append(s.Threads, row.Threads)
			threads, rates = append(threads, float64(row.Threads)), append(rates, rate)
			s.Speedup = append(s.Speedup, rate/rates[0])
		}
		if u, err := stats.FitUSL(threads, rates); err != nil {
			s.Unfit = err.Error()
		} else {
			s.Fit = &u
		}
		list = append(list, s)
	}
	return list
}

// String briefly describes the fit. If there is no fit, it lists the speed-ups, such as "×1.70
// with 2" for two threads.
func (s Scaling) String() string {
	mark := ""
	if s.Doubtful {
		mark = " *"
	}
	if s.Fit == nil {
		parts := make([]string, 0, len(s.Threads))
		for i, n := range s.Threads[1:] {
			parts = append(parts, fmt.Sprintf("×%.2f with %d", s.Speedup[i+1], n))
		}
		return strings.Join(parts, ", ") + mark
	}
	peak := "no peak"
	if n, x := s.Fit.Peak(); !math.IsInf(n, 1) {
		peak = fmt.Sprintf("peak ×%.2f at %.0f threads", x/s.Fit.Lambda, n)
	}
	return "σ " + strconv.FormatFloat(s.Fit.Sigma, 'g', 3, 64) + ", κ " + strconv.FormatFloat(s.Fit.Kappa, 'g', 3, 64) + ", " + peak + mark
}

// FullName is the workload with its parameters, as on the command line:
// "txn-snapshot/active=256".
func (r *Row) FullName() string {
	name := r.Workload
	for _, p := range r.Params {
		name += "/" + p.Key + "=" + p.Value
	}
	return name
}
