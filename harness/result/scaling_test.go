package result

import (
	"math"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

func TestScalings(t *testing.T) {
	law := stats.USL{Lambda: 1e7, Sigma: 0.1, Kappa: 0.01}
	r := &measured.Run{Env: evidence.Env{GOMAXPROCS: 16}}
	for _, n := range []int{1, 2, 4, 8, 16, 32} {
		ns := 1e9 * float64(n) / law.At(float64(n))
		r.Rows = append(r.Rows, row("w", "curve", n, ns, ns, ns))
		if n <= 4 {
			r.Rows = append(r.Rows, row("w", "few", n, 10, 10))
		}
		if n == 1 {
			r.Rows = append(r.Rows, row("w", "one", n, 10), row("w", "jump", n, 1))
		} else {
			r.Rows = append(r.Rows, row("w", "jump", n, 100*float64(n)))
		}
	}
	r.Rows[1].Slices[0].Contamination.Moved = true // half of them
	list := r.Scalings()
	if len(list) != 3 {
		t.Fatalf("%+v: want curve, few and jump", list)
	}
	curve, few, jump := list[0], list[1], list[2]
	if curve.Fit == nil || math.Abs(curve.Fit.Sigma-0.1) > 1e-3 || math.Abs(curve.Fit.Kappa-0.01) > 1e-4 || curve.Doubtful {
		t.Errorf("%+v: want the law that it was made by", curve)
	}
	if n := curve.Threads; n[len(n)-1] != 16 {
		t.Errorf("%v threads: 32 share 16 CPUs and are no part of the curve", n)
	}
	if got := curve.String(); !strings.HasPrefix(got, "σ 0.1, κ 0.01, peak ×") || !strings.HasSuffix(got, " at 9 threads") {
		t.Error(got)
	}
	if got := few.String(); few.Fit != nil || few.Unfit != "too few thread counts for a curve: need at least 5, have 3" || got != "×2.00 with 2, ×4.00 with 4 *" {
		t.Errorf("%s; %+v", got, few)
	}
	if jump.Fit != nil || !strings.Contains(jump.Unfit, "sigma is") {
		t.Errorf("%+v: two threads are 100 times slower than one: no curve", jump)
	}
}

func TestWarnings(t *testing.T) {
	if w := Warnings(new(measured.Run)); w != nil {
		t.Errorf("of nothing: %q", w)
	}
	r := &measured.Run{Rows: []measured.Row{row("w", measured.Baseline, 1, 10, 11, 10), row("w", "fast", 1, 5)}}
	if w := Warnings(r); len(w) != 1 || w[0] != "2 of 2 cases: need at least 6 samples for a 95 % interval, have 1: the range is shown." {
		t.Errorf("%q", w)
	}
	slow := []float64{10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21} // the machine slows down …
	var half []float64                                                // … for both
	for i, x := range slow {
		half = append(half, x/2+0.01*float64(i%2))
	}
	r.Rows = []measured.Row{row("w", measured.Baseline, 1, slow...), row("w", "fast", 1, half...)}
	if w := Warnings(r); len(w) != 1 || !strings.HasPrefix(w[0], "Lag-1 autocorrelation of a case's samples, median over cases: 0.7") || !strings.Contains(w[0], ", -0.8") || !strings.Contains(w[0], "not independent, so ± is too small") {
		t.Errorf("%q", w)
	}
}
