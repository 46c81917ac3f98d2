//go:build !sim && !race

package predict

import (
	"flag"
	"fmt"
	"math"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/harness/predict/internal/study"
	"xidlab/harness/predict/profile"
	"xidlab/harness/predict/testdata/lengthened"
	"xidlab/internal/evidence"
	"xidlab/internal/stats"
)

var profileFlag = flag.String("machine", profile.Default, "the profile of BenchmarkSecondCPU")

// A contest is one lock with critical sections of one length, in transactions of one length.
type contest struct {
	lock       string
	work, held time.Duration
	gains      []float64 // from the second CPU, in each round
}

// choose configures the manager, and returns the name of the workload.
func (c *contest) choose(b *testing.B) string {
	b.Setenv(lengthened.Variable, fmt.Sprint(c.lock, " ", c.held.Nanoseconds()))
	return fmt.Sprintf("session-guarded/work=%dus", c.work.Microseconds())
}

// BenchmarkSecondCPU tests the prediction of where a lock stops scaling, on two CPUs. Longer critical sections move
// that point down to the second CPU. An iteration measures each case with one goroutine and with two.
func BenchmarkSecondCPU(b *testing.B) {
	if runtime.NumCPU() < 2 {
		b.Fatal("this benchmark needs two CPUs")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	given, err := profile.Load(*profileFlag)
	if err != nil {
		b.Fatal(err)
	}
	var contests []*contest
	for _, lock := range []string{"Mutex", "RWMutex"} {
		for _, work := range []time.Duration{5 * time.Microsecond, 20 * time.Microsecond, 100 * time.Microsecond} {
			for _, percent := range []time.Duration{0, 5, 10, 25, 100} {
				contests = append(contests, &contest{lock: lock, work: work, held: work * percent / 100})
			}
		}
	}
	var spins, signals, switches []float64
	for b.Loop() {
		for _, c := range contests {
			name := c.choose(b)
			c.gains = append(c.gains, measuredRate(b, name, 2)/measuredRate(b, name, 1))
			spin, signal, switching := measureWaiting(b)
			spins, signals, switches = append(spins, spin), append(signals, signal), append(switches, switching)
		}
	}
	here := given
	here.Spin, here.Signal = stats.Summarize(spins).Median, stats.Summarize(signals).Median
	here.Switch = stats.Summarize(switches).Median
	simulate := buildSimulator(b, "lengthened").Run
	fmt.Printf("\nThe gain from the second CPU, on the profile %s with this machine's spin (%.0f ns), "+
		"signal (%.0f ns) and switch (%.0f ns)\n", here.Name, here.Spin, here.Signal, here.Switch)
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "lock\twork\tcritical section\tmeasured\t95 % interval\tpredicted\tpredicted/measured\t"+
		"the same with the unchanged profile")
	least, most := math.Inf(1), 0.0
	for _, c := range contests {
		real, gain := stats.Summarize(c.gains), c.predictedGain(b, simulate, here)
		fmt.Fprintf(w, "%s\t%v\t%v\t%.2f\t%.2f to %.2f\t%.2f\t%.2f\t%.2f\n", c.lock, c.work, c.held,
			real.Median, real.Lo, real.Hi, gain, gain/real.Median, c.predictedGain(b, simulate, given)/real.Median)
		least, most = min(least, gain/real.Median), max(most, gain/real.Median)
	}
	if err := w.Flush(); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(least, "least-predicted/measured")
	b.ReportMetric(most, "most-predicted/measured")
}

// measuredRate returns the transactions per second of unpinned goroutines.
func measuredRate(b *testing.B, name string, workers int) float64 {
	mixes, err := workload.Find(name)
	if err != nil {
		b.Fatal(err)
	}
	run, err := mixes[0].Start(lengthened.New(), workers, 1)
	if err != nil {
		b.Fatal(err)
	}
	var wg sync.WaitGroup
	var stop atomic.Bool
	var total atomic.Int64
	began := time.Now()
	for i := range workers {
		wg.Go(func() {
			units := 0
			for w := run.Worker(i); !stop.Load(); {
				units += w.Step(nil)
			}
			total.Add(int64(units))
		})
	}
	time.Sleep(100 * time.Millisecond)
	stop.Store(true)
	wg.Wait()
	rate := float64(total.Load()) / time.Since(began).Seconds()
	if _, err := run.Finish(); err != nil {
		b.Fatal(err)
	}
	return rate
}

// predictedGain withholds no figure.
func (c *contest) predictedGain(b *testing.B, simulate study.Simulator, on evidence.Profile) float64 {
	on.Validated = evidence.Validity{Cores: 2, BusyLocks: 2}
	p, err := study.Sweep(b.Context(), simulate, study.Settings{Machine: on, Seed: 1, Seeds: 3, Length: 1},
		[]string{"lengthened"}, []study.Workload{{Name: c.choose(b), Work: c.work}}, []int{1, 2})
	if err != nil || len(p.Curves) == 0 {
		b.Fatal(err, p)
	}
	return p.Curves[0].Last().Rate / p.Curves[0].Points[0].Rate
}

// measureWaiting takes a short sample of those figures that unpinned goroutines depend on.
func measureWaiting(b *testing.B) (spin, signal, switching float64) {
	const rounds, spins = 20, 100
	upTo := func(n int) func() bool { return func() bool { n--; return n >= 0 } }
	var times []float64
	for range rounds {
		began := time.Now()
		for range spins {
			doSpin()
		}
		times = append(times, float64(time.Since(began))/spins)
	}
	_, signal = wake(b, upTo(rounds), false)
	switching, _ = wake(b, upTo(rounds), true)
	return stats.Summarize(times).Median, signal, switching
}
