//go:build unix

package badger

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/perf/benchmath"

	"xidlab/harness/result"
)

// The method of the prediction was chosen on the first four mixes, which are YCSB A and B. The others test it.
// The last two have many conflicts, and a miss on the last one is the reason why the runs alternate.
var mixes = []mix{
	{rows: 100_000, ops: 4, reads: 50, skew: 0.99, workers: runtime.GOMAXPROCS(0)},
	{rows: 100_000, ops: 4, reads: 95, skew: 0.99, workers: runtime.GOMAXPROCS(0)},
	{rows: 100_000, ops: 4, reads: 50, skew: 0.99, workers: 256},
	{rows: 100_000, ops: 4, reads: 95, skew: 0.99, workers: 256},
	{rows: 100_000, ops: 10, reads: 80, skew: 0.5, workers: 16},
	{rows: 100_000, ops: 1, reads: 20, skew: 0.99, workers: 64},
	{rows: 100_000, ops: 8, reads: 50, skew: 0.99, workers: 32},
	{rows: 10_000, ops: 2, reads: 0, skew: 0.9, workers: 128},
}

// The places in managers.
const own, watermarks, pipelined = 0, 1, 2

// A trial has the samples of one mix.
type trial struct {
	mix
	real [len(managers)][]float64 // commits per second of Badger
	cpu  []float64                // seconds for each commit, with the watermarks
	busy []float64                // the share of the CPUs that this took
	runs []step                   // of xbench
}

// BenchmarkTransfer measures what a real Badger gains from the variant pipeline, and what xbench predicts. An iteration
// takes one sample of each manager on each mix, in random order, on a new database. The prediction follows
// docs/choosing.md, and so uses nothing of the real samples but the CPU time of a commit with the watermarks. Its
// runs alternate with the samples, because the speed of a machine drifts.
func BenchmarkTransfer(b *testing.B) {
	trials, rng := make([]trial, len(mixes)), rand.New(rand.NewPCG(1, 0))
	for round := uint64(0); b.Loop(); round++ {
		for i, x := range mixes {
			t, ops := &trials[i], x.draw()
			t.mix = x
			for _, m := range rng.Perm(len(managers)) {
				rate, cpu := sample(b, x, ops, managers[m], round)
				if t.real[m] = append(t.real[m], rate); m == watermarks {
					t.cpu, t.busy = append(t.cpu, cpu), append(t.busy, rate*cpu/float64(runtime.GOMAXPROCS(0)))
				}
			}
			if round%2 == 0 {
				t.rescale(b)
			}
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nGains of pipeline, with 95 % intervals")
	fmt.Fprintln(w, "workload\tover Badger's oracle\tover the example\twork\tpredicted\tpredicted/real\t"+
		"not rescaled\twithout work\tCPU time, store/Badger\tconflicts in the store\tbusy CPUs in Badger")
	worst, means := 1.0, slices.Repeat([]float64{1}, len(trials[0].cpu)) // the geometric mean of each round
	var gains []summary
	for _, t := range trials {
		overOwn, real := ratio(t.real[pipelined], t.real[own]), ratio(t.real[pipelined], t.real[watermarks])
		gains = append(gains, overOwn)
		last, cpu := t.settled()
		work, bare, predicted := last.work, summarize(t.runs[0].gains), summarize(last.gains)
		miss := predicted.Center / real.Center
		fmt.Fprintf(w, "%s\t%s\t%s\t%v\t%s\t%.2f\t%.2f\t%.1f\t%.2f\t%.0f %%\t%.0f %%\n",
			t.name(), text(overOwn), text(real), work, text(predicted), miss, summarize(t.runs[1].gains).Center,
			bare.Center, cpu, last.conflicts, 100*summarize(t.busy).Center)
		if math.Abs(math.Log(miss)) > math.Abs(math.Log(worst)) {
			worst = miss
		}
		for round := range means {
			means[round] *= math.Pow(t.real[pipelined][round]/t.real[own][round], 1/float64(len(trials)))
		}
		printRatio(b, "oracle/"+t.name(), overOwn)
		printRatio(b, "watermarks/"+t.name(), real)
		printRatio(b, "predicted/"+t.name(), predicted)
		printRatio(b, "bare/"+t.name(), bare)
		fmt.Printf("%s/work/%s 1 %g sec\n", b.Name(), t.name(), work.Seconds())
	}
	mean := summarize(means)
	printRatio(b, "mean", mean)
	slices.SortFunc(gains, func(a, b summary) int { return cmp.Compare(a.Center, b.Center) })
	printRatio(b, "least", gains[0])
	printRatio(b, "most", gains[len(gains)-1])
	if err := w.Flush(); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(mean.Center, "pipeline/oracle")
	b.ReportMetric(worst, "worst-predicted/real")
}

// sample returns the commits per second, and the CPU time of the process for each commit.
func sample(b *testing.B, x mix, ops []operation, m manager, seed uint64) (rate, cpu float64) {
	const ramp, window = 100 * time.Millisecond, 500 * time.Millisecond
	s, err := openStore(m, x.rows)
	if err != nil {
		b.Fatal(err)
	}
	runtime.GC()
	for _, length := range []time.Duration{ramp, window} {
		var stop atomic.Bool
		began, before := time.Now(), cpuTime(b)
		time.AfterFunc(length, func() { stop.Store(true) })
		commits, failure := x.drive(s, ops, 2*seed+uint64(length/window), func(int) bool { return !stop.Load() })
		rate = float64(commits) / time.Since(began).Seconds()
		cpu, err = (cpuTime(b)-before).Seconds()/float64(commits), cmp.Or(err, failure)
	}
	if err := cmp.Or(err, s.close()); err != nil {
		b.Fatalf("%s on %s: %v", m.name, x.name(), err)
	}
	if cpu <= 0 {
		b.Fatal("this system does not report the CPU time of a process: run the benchmark on Linux")
	}
	return rate, cpu
}

// A step is one run of xbench.
type step struct {
	work      time.Duration
	gains     []float64 // of pipeline, in each pair of samples
	cpu       float64   // seconds for each commit, with the watermarks
	conflicts float64   // per cent of their attempts
	real      float64   // the seconds for a commit in Badger's latest samples
}

// rescale takes the manual's next step. The first run has no work, and the second has the difference between the CPU
// times of a commit. Each further one multiplies the work by their ratio.
func (t *trial) rescale(b *testing.B) {
	real := summarize(t.cpu[max(len(t.cpu)-3, 0):]).Center
	run := func(seconds float64) {
		s := lab(b, t.name(), time.Duration(seconds*1e9).Round(100*time.Nanosecond))
		s.real = real
		t.runs = append(t.runs, s)
	}
	if t.runs == nil {
		run(0)
		run(max(real-t.runs[0].cpu, 0))
		return
	}
	last := t.runs[len(t.runs)-1]
	run(last.work.Seconds() * real / last.cpu)
}

// settled pools the later half of the runs. cpu is their time for a commit over Badger's, which should be near 1.
func (t *trial) settled() (pooled step, cpu float64) {
	var works, ratios []float64
	for _, s := range t.runs[len(t.runs)/2:] {
		pooled.gains, pooled.conflicts = append(pooled.gains, s.gains...), s.conflicts
		works, ratios = append(works, float64(s.work)), append(ratios, s.cpu/s.real)
	}
	pooled.work = time.Duration(summarize(works).Center)
	return pooled, summarize(ratios).Center
}

// lab returns what xbench measures on a workload with so much work.
func lab(b *testing.B, workload string, work time.Duration) step {
	workload += "/work=" + work.String()
	cmd := exec.CommandContext(b.Context(), "go", "tool", "xbench", "run", "-with", ".", "-variant", "badger,pipeline",
		"-workload", workload, "-gc", "ballast", "-duration", "3s", "-check=false", "-plots=false", "-json",
		"-o", b.TempDir())
	var log strings.Builder
	cmd.Stderr = &log
	out, err := cmd.Output()
	r, unread := result.Decode("the output", out)
	if err := cmp.Or(err, unread); err != nil {
		b.Fatalf("%v: %v\n%s", cmd, err, &log)
	}
	rates, own := map[string][]float64{}, 0
	for i, row := range r.Rows {
		for _, s := range row.Slices {
			rates[row.Variant] = append(rates[row.Variant], s.Rate())
		}
		if row.Variant == "badger" {
			own = i
		}
	}
	ns, ok := r.Rows[own].Metric("cpu-ns/op")
	if !ok {
		b.Fatalf("%v has measured no CPU time", cmd)
	}
	conflicts, _ := r.Rows[own].Metric("write-conflicts-percent")
	return step{work: work, gains: paired(rates["pipeline"], rates["badger"]), cpu: ns / 1e9, conflicts: conflicts}
}

// cpuTime returns what this process has used so far.
func cpuTime(b *testing.B) time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// A summary is the median of N values, with its 95 % interval unless there is a warning.
type summary struct {
	benchmath.Summary
	N int
}

func summarize(values []float64) summary {
	sample := benchmath.NewSample(slices.Clone(values), &benchmath.DefaultThresholds)
	return summary{benchmath.AssumeNothing.Summary(sample, 0.95), len(values)}
}

// ratio summarizes the ratios of paired samples.
func ratio(a, b []float64) summary { return summarize(paired(a, b)) }

func paired(a, b []float64) []float64 {
	ratios := make([]float64, len(a))
	for i := range ratios {
		ratios[i] = a[i] / b[i]
	}
	return ratios
}

// printRatio writes a median and its 95 % interval as a line of the Go benchmark format, which go run ./paper reads.
func printRatio(b *testing.B, name string, s summary) {
	fmt.Printf("%s/%s %d %.4f ratio", b.Name(), name, s.N, s.Center)
	if s.Warnings == nil {
		fmt.Printf(" %.4f low %.4f high", s.Lo, s.Hi)
	}
	fmt.Println()
}

func text(s summary) string {
	if s.Warnings != nil {
		return fmt.Sprintf("%.2f (too few samples)", s.Center)
	}
	return fmt.Sprintf("%.2f (%.2f to %.2f)", s.Center, s.Lo, s.Hi)
}
