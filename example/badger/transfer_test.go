package badger

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stats"
)

// The method of the prediction was chosen on the first four mixes, which are YCSB A and B. The last two only test it.
var mixes = []mix{
	{rows: 100_000, ops: 4, reads: 50, skew: 0.99, workers: runtime.GOMAXPROCS(0)},
	{rows: 100_000, ops: 4, reads: 95, skew: 0.99, workers: runtime.GOMAXPROCS(0)},
	{rows: 100_000, ops: 4, reads: 50, skew: 0.99, workers: 256},
	{rows: 100_000, ops: 4, reads: 95, skew: 0.99, workers: 256},
	{rows: 100_000, ops: 10, reads: 80, skew: 0.5, workers: 16},
	{rows: 100_000, ops: 1, reads: 20, skew: 0.99, workers: 64},
}

// The places in managers.
const own, watermarks, pipelined = 0, 1, 2

// A trial has the samples of one mix.
type trial struct {
	mix
	real [len(managers)][]float64 // commits per second of Badger
	cpu  []float64                // seconds for each commit, with the watermarks
}

// BenchmarkTransfer measures what a real Badger gains from the variant pipeline, and what xbench predicts. An iteration
// takes one sample of each manager on each mix, in random order, on a new database. The prediction follows
// docs/choosing.md, and so uses nothing of the real samples but the CPU time of a commit with the watermarks.
func BenchmarkTransfer(b *testing.B) {
	trials, rng := make([]trial, len(mixes)), rand.New(rand.NewPCG(1, 0))
	for round := uint64(0); b.Loop(); round++ {
		for i, x := range mixes {
			t, ops := &trials[i], x.draw()
			t.mix = x
			for _, m := range rng.Perm(len(managers)) {
				rate, cpu := sample(b, x, ops, managers[m], round)
				if t.real[m] = append(t.real[m], rate); m == watermarks {
					t.cpu = append(t.cpu, cpu)
				}
			}
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nGains of pipeline, with 95 % intervals")
	fmt.Fprintln(w, "workload\tover Badger's oracle\tover the example\twork\tpredicted\tpredicted/real\twithout work")
	worst, means := 1.0, slices.Repeat([]float64{1}, len(trials[0].cpu)) // the geometric mean of each round
	var gains []stats.Summary
	for _, t := range trials {
		overOwn, real := ratio(t.real[pipelined], t.real[own]), ratio(t.real[pipelined], t.real[watermarks])
		gains = append(gains, overOwn)
		work, bare := t.work(b)
		predicted, _ := lab(b, t.name()+"/work="+work.String())
		miss := predicted.Median / real.Median
		fmt.Fprintf(w, "%s\t%s\t%s\t%v\t%s\t%.2f\t%.1f\n",
			t.name(), text(overOwn), text(real), work, text(predicted), miss, bare.Median)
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
	mean := stats.Summarize(means)
	printRatio(b, "mean", mean)
	slices.SortFunc(gains, func(a, b stats.Summary) int { return cmp.Compare(a.Median, b.Median) })
	printRatio(b, "least", gains[0])
	printRatio(b, "most", gains[len(gains)-1])
	if err := w.Flush(); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(mean.Median, "pipeline/oracle")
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
		began, before := time.Now(), pin.ProcessUsage()
		time.AfterFunc(length, func() { stop.Store(true) })
		commits, failure := x.drive(s, ops, 2*seed+uint64(length/window), func(int) bool { return !stop.Load() })
		rate = float64(commits) / time.Since(began).Seconds()
		cpu, err = pin.ProcessUsage().Sub(before).CPU.Seconds()/float64(commits), cmp.Or(err, failure)
	}
	if err := cmp.Or(err, s.close()); err != nil {
		b.Fatalf("%s on %s: %v", m.name, x.name(), err)
	}
	if cpu <= 0 {
		b.Fatal("this system does not report the CPU time of a process: run the benchmark on Linux")
	}
	return rate, cpu
}

// work returns the CPU time of a real commit, less that of one in xbench's store. bare is the gain without work.
func (t *trial) work(b *testing.B) (work time.Duration, bare stats.Summary) {
	bare, rate := lab(b, t.name())
	seconds := stats.Summarize(t.cpu).Median - float64(min(t.workers, runtime.GOMAXPROCS(0)))/rate
	return time.Duration(max(seconds, 0) * 1e9).Round(100 * time.Nanosecond), bare
}

// lab returns what xbench measures on a workload: the gain of pipeline, and the commits per second of this example.
func lab(b *testing.B, workload string) (gain stats.Summary, rate float64) {
	cmd := exec.CommandContext(b.Context(), "go", "tool", "xbench", "run", "-with", ".", "-variant", "badger,pipeline",
		"-workload", workload, "-gc", "ballast", "-duration", "8s", "-check=false", "-plots=false", "-json",
		"-o", b.TempDir())
	var log strings.Builder
	cmd.Stderr = &log
	out, err := cmd.Output()
	var r result.Run
	if err := cmp.Or(err, json.Unmarshal(out, &r)); err != nil {
		b.Fatalf("%v: %v\n%s", cmd, err, &log)
	}
	rates := func(variant string) (rates []float64) {
		i := slices.IndexFunc(r.Rows, func(row result.Row) bool { return row.Variant == variant })
		for _, s := range r.Rows[i].Slices {
			rates = append(rates, s.Rate())
		}
		return rates
	}
	return ratio(rates("pipeline"), rates("badger")), stats.Summarize(rates("badger")).Median
}

// ratio summarizes the ratios of paired samples.
func ratio(a, b []float64) stats.Summary {
	ratios := make([]float64, len(a))
	for i := range ratios {
		ratios[i] = a[i] / b[i]
	}
	return stats.Summarize(ratios)
}

// printRatio writes a median and its 95 % interval as a line of the Go benchmark format, which go run ./paper reads.
func printRatio(b *testing.B, name string, s stats.Summary) {
	fmt.Printf("%s/%s %d %.4f ratio", b.Name(), name, s.N, s.Median)
	if !s.Short() {
		fmt.Printf(" %.4f low %.4f high", s.Lo, s.Hi)
	}
	fmt.Println()
}

func text(s stats.Summary) string {
	if s.Short() {
		return fmt.Sprintf("%.2f (too few samples)", s.Median)
	}
	return fmt.Sprintf("%.2f (%.2f to %.2f)", s.Median, s.Lo, s.Hi)
}
