package check

import (
	"fmt"
	"io"
	"strings"
	"time"

	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/recorder"
	"xidlab/harness/check/internal/stamp"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/format"
)

// table says how much was recorded and verified, with a legend.
func table(clocks []*stamp.Clock, checked []*subject) string {
	var b strings.Builder
	w := format.RightColumns(&b)
	fmt.Fprintf(w, "\trecordings\toperations\tanswers\toverlapped\tsnapshots\thorizons\traced\trefused\ttoo old\toutlasted\tchecked/s\t\n")
	var left int
	for _, s := range checked {
		r := s.recorded
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t\n", s.variant.Name, r.Cells,
			format.Compact(r.Ops), format.Compact(r.Answers), format.Percent(float64(r.Overlapped)/float64(max(r.Ops, 1))), format.Compact(r.MetFinish), format.Compact(r.MetGuard), format.Compact(r.Raced),
			format.Compact(r.Refused), format.Compact(r.TooOld), format.Compact(r.Outlasted), checkRate(r))
		left += r.Left
	}
	_ = w.Flush() // a Builder takes all
	b.WriteString(`
answers     visibility checks, each of one xid in one snapshot
overlapped  operations that ran concurrently with another worker's
snapshots   snapshots taken while another worker committed or aborted
horizons    horizon queries while another worker acquired or released a guard
raced       concurrent attempts by two workers to commit or abort one transaction
refused     operations that the manager rejected with an error
too old     snapshots that were too old to query or retain
outlasted   guards that were held while the horizon advanced
checked/s   operations checked per second of checking time

`)
	for _, c := range clocks {
		switch c.Widening() {
		case 0:
			fmt.Fprintf(&b, "timestamps from the %s are exact\n", c.Name())
		default:
			fmt.Fprintf(&b, "timestamps from the %s: operations are widened by %.0f ns at each end, because the CPUs' clocks may differ by twice that\n", c.Name(), c.Widening())
		}
	}
	memory := 0
	for _, s := range checked {
		r := s.recorded
		memory = max(memory, r.Memory)
		fmt.Fprintf(&b, "%s: recorded for %v, checked for %v\n", s.variant.Name, r.Recording.Round(10*time.Millisecond), r.Judging.Round(10*time.Millisecond))
		if r.Undecided > 0 {
			fmt.Fprintf(&b, "%s: %d answers are undecided and not counted as violations: several orders of the operations are possible, and the one that the checker tried does not explain these answers\n", s.variant.Name, r.Undecided)
		}
		if names := s.lacks; len(names) > 0 {
			fmt.Fprintf(&b, "%s: skipped the operations of %s, which it lacks\n", s.variant.Name, format.List(names, "and"))
		}
		for _, n := range r.Notes {
			fmt.Fprintf(&b, "note: %s\n", n)
		}
	}
	fmt.Fprintf(&b, "recording takes %d bytes per operation, plus %d per xid in a set and per visibility check: at most %.1f MB\n", recorder.BytesPerOp, recorder.BytesPerXid, float64(memory)/1e6)
	if left > 0 {
		fmt.Fprintf(&b, "note: %d recordings of the first round did not fit in the time limit: use a longer -duration\n", left)
	}
	return b.String()
}

// writeViolation writes a violation and the operations that show it.
func writeViolation(out io.Writer, v *linear.Violation) {
	var b strings.Builder
	fmt.Fprintf(&b, "  %s\n", strings.ReplaceAll(format.Printable(v.Text), "\n", "\n  "))
	for _, o := range v.Ops {
		fmt.Fprintf(&b, "    worker %d, %s  %s\n", o.Worker, span(&o, v.Clock), o.Text)
	}
	fmt.Fprint(out, fitFailure(b.String()))
}

// span is when an operation ran.
func span(o *linear.Operation, clock string) string {
	if o.Return == nil {
		return fmt.Sprintf("from %d %s on", o.Call, clock)
	}
	return fmt.Sprintf("%d to %d %s", o.Call, *o.Return, clock)
}

// checkRate formats the operations checked per second. A short check can end within one tick of a coarse clock, and
// then has no rate.
func checkRate(r *stress.Report) string {
	if r.Judging <= 0 {
		return "-"
	}
	return format.Compact(int(float64(r.Ops) / r.Judging.Seconds()))
}
