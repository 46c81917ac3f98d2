package experiment

import (
	"context"
	"flag"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/perf/benchmath"

	"xidlab/internal/pin"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

var (
	linkedPackage = flag.String("linked", "../../workloads", "BenchmarkLinkOrders measures the package in this `DIR`")
	linkedBench   = flag.String("linked-bench", "^BenchmarkWorkload$/^txn$/^variant=epoch$", "its benchmarks")
)

// linked simulates the gate on one benchmark. Each link order shifts each side's time by the spread, and each sample
// varies by the noise. Both are standard deviations. It returns the shares of the verdicts, and the mean
// number of orders.
func linked(t *testing.T, runs, layouts int, slowdown, spread, noise float64) (
	verdicts map[Verdict]float64, orders float64) {
	verdicts = map[Verdict]float64{}
	for seed := range uint64(runs) {
		rng, shifts := rand.New(rand.NewPCG(seed, 1)), map[uint64][2]float64{}
		b := &Subject{Iterations: 1}
		cfg := &Config{
			Rule: defaultRule(1), Seed: seed, Budget: ample, Now: func() time.Time { return time.Time{} }, relink: true,
			Layouts: []uint64{1000, 2000, 3000, 4000}[:layouts], Confirm: []uint64{5000, 6000, 7000, 8000}[:layouts],
			Slice: func(_ context.Context, _ *Subject, side Side, layout uint64) (Slice, error) {
				if _, known := shifts[layout]; !known {
					shifts[layout] = [2]float64{rng.NormFloat64(), rng.NormFloat64()}
				}
				shift := spread*shifts[layout][side] + noise*rng.NormFloat64()
				return Slice{Nanoseconds: (1 + slowdown*float64(side)) * math.Exp(shift)}, nil
			},
		}
		verdicts[finish(t, cfg, &State{Subjects: []*Subject{b}})[0].Verdict] += 1 / float64(runs)
		orders += float64(len(shifts)) / float64(runs)
	}
	return verdicts, orders
}

// The spreads are the largest that BenchmarkLinkOrders has measured with and without aligned functions.
func TestLinkOrderErrorRates(t *testing.T) {
	runs := 10 * *simulations
	for _, c := range []struct {
		layouts      int
		spread, most float64
	}{{4, 0.045, mostLost}, {4, 0.06, 0.06}, {2, 0.045, 0.11}} {
		var passes, fails float64
		for _, noise := range []float64{0.01, 0.05} {
			slower, _ := linked(t, runs, c.layouts, 2*DefaultThreshold, c.spread, noise)
			same, _ := linked(t, runs, c.layouts, 0, c.spread, noise)
			passes, fails = max(passes, slower[Pass]), max(fails, same[Fail])
		}
		t.Logf("spread %v, %d layouts: %.1f %% false PASS, %.2f %% false FAIL",
			c.spread, c.layouts, 100*passes, 100*fails)
		if chance := 2 * math.Sqrt(c.most/float64(runs)); passes > c.most+chance || fails > mostFalse {
			t.Error("that is too many")
		}
	}
}

// Linking is slow, so a harmless change must need few further orders.
func TestLinkOrdersOfHarmlessChanges(t *testing.T) {
	for noise, most := range map[float64]float64{0.02: 4.01, 0.04: 5, 0.08: 10} {
		if _, orders := linked(t, 100, 4, 0, 0.005, noise); orders > most {
			t.Errorf("with noise %v, a run links %.1f orders", noise, orders)
		}
	}
}

func TestLinkOrderOfTheNextBlock(t *testing.T) {
	for _, c := range []struct {
		slowdowns []float64 // the blocks repeat these; NaN is dropped
		orders    int
	}{{[]float64{0}, 2}, {[]float64{0, math.NaN()}, 2}, {[]float64{0.07, 0, 0}, 2}, {[]float64{0, 0, 0.08}, 6},
		{[]float64{0.06}, 16}, {[]float64{math.NaN(), 0.06}, 16}} {
		cfg, uses := &Config{Rule: defaultRule(1), relink: true}, map[uint64]int{}
		var blocks []Block
		for i := 0; len(valid(blocks)) < 48; i++ {
			base, work := Slice{Nanoseconds: 1}, Slice{Nanoseconds: 1 + c.slowdowns[i%len(c.slowdowns)]}
			order := cfg.layout([]uint64{100, 200}, blocks)
			if math.IsNaN(work.Nanoseconds) {
				work.Disturbed = crowded
			} else {
				uses[order]++
			}
			blocks = append(blocks, Block{Layout: order, Slices: []Slice{base, work, work, base}})
		}
		if counts := slices.Sorted(maps.Values(uses)); len(uses) != c.orders || counts[len(counts)-1] > counts[0]+2 {
			t.Errorf("%v: the orders have %v blocks; want %d that share them evenly", c.slowdowns, counts, c.orders)
		}
	}
}

// The sides of a self-test differ in their link order.
func TestSelfTestLinksEachSide(t *testing.T) {
	testsize.Compiles(t)
	o := options(repotest.Scratch(t))
	o.Base, o.Layouts = "", 2
	e := mustOpen(t, o)
	binary := func(side Side) string { return e.sides.Binary(int(side), e.Benchmarks[0].Package, e.First[0]) }
	if testfile.Read(t, binary(A)) == testfile.Read(t, binary(B)) || !e.Config().relink {
		t.Error("the self-test does not see the effect of link orders")
	}
}

// BenchmarkLinkOrders links one package in 16 orders, and reports how much each of its benchmarks differs between them.
func BenchmarkLinkOrders(b *testing.B) {
	const orders, rounds = 16, 16
	e, err := Open(b.Context(), Options{
		Dir: *linkedPackage, Targets: []Target{{Packages: []string{"."}, Bench: *linkedBench, CPUs: 1}},
		CPUs: pin.ReadTopology().Order(), Slice: 30 * time.Millisecond, Layouts: orders, Rule: defaultRule(1),
	})
	if err != nil {
		b.Fatal(err)
	}
	defer e.Close(false)
	s, err := e.Start(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	for _, subject := range s.Subjects {
		b.Run(strings.TrimPrefix(subject.Bench, "Benchmark"), func(b *testing.B) {
			logs := make([][]float64, rounds)
			for round := range logs {
				logs[round] = make([]float64, orders)
				for _, i := range rand.Perm(orders) {
					sample, err := e.measure(b.Context(), subject, B, e.First[i])
					if err != nil {
						b.Fatal(err)
					}
					logs[round][i] = math.Log(sample.Nanoseconds)
				}
			}
			between, within := spreads(logs)
			b.ReportMetric(100*between, "%-between-orders")
			b.ReportMetric(100*within, "%-between-samples")
		})
	}
}

// spreads takes the logarithms of times, by round and link order. It returns the standard deviation between the orders,
// and that between the samples of one order. The first is the covariance of the orders' medians in the even and the odd
// rounds, to which the noise of samples adds nothing.
func spreads(logs [][]float64) (between, within float64) {
	var medians [2][]float64
	var deviations []float64
	for order := range logs[0] {
		var halves [2][]float64
		for round, times := range logs {
			halves[round%2] = append(halves[round%2], times[order]-median(times))
		}
		all := slices.Concat(halves[0], halves[1])
		for _, x := range all {
			deviations = append(deviations, math.Abs(x-median(all)))
		}
		medians[0], medians[1] = append(medians[0], median(halves[0])), append(medians[1], median(halves[1]))
	}
	mean := func(x []float64) float64 {
		return benchmath.AssumeNormal.Summary(benchmath.NewSample(slices.Clone(x), &benchmath.DefaultThresholds), 0.95).Center
	}
	for order := range medians[0] {
		between += (medians[0][order] - mean(medians[0])) * (medians[1][order] - mean(medians[1]))
	}
	const deviationsPerMedian = 1.4826 // of a normal distribution
	return math.Sqrt(max(between, 0) / float64(len(medians[0])-1)), deviationsPerMedian * median(deviations)
}

func TestSpreads(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, spread := range []float64{0, 0.05} {
		logs := make([][]float64, 16)
		for round := range logs {
			for order := range 200 {
				logs[round] = append(logs[round], float64(round)+spread*float64(order%2*2-1)+0.05*rng.NormFloat64())
			}
		}
		if between, within := spreads(logs); math.Abs(between-spread) > 0.01 || math.Abs(within-0.05) > 0.01 {
			t.Errorf("a spread of %v measures %v, and a noise of 0.05 measures %v", spread, between, within)
		}
	}
}
