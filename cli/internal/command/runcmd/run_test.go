package runcmd

//ci:skip-package race

import (
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/measure"
	"xidlab/internal/test/hosttest"
	"xidlab/internal/test/scorecardtest"
	"xidlab/variants"
)

func TestParseRates(t *testing.T) {
	for list, want := range map[string][]float64{"": nil, "50000": {50_000}, "1.5M,200k, 200k": {200_000, 1_500_000}, "1": {1}} {
		if got, err := parseRates(list); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v; want %v", list, got, err, want)
		}
	}
	for _, list := range []string{"x", "0", "-1k", "1G", "NaN", "Inf", "1k,,2k", "0.1", "1e11"} {
		if got, err := parseRates(list); err == nil || !strings.Contains(err.Error(), "want ops per second, such as") {
			t.Errorf("%q: %v, %v", list, got, err)
		}
	}
}

func TestDetailsShowTheWholeCurve(t *testing.T) {
	r, out := scorecardtest.Machine(4), new(strings.Builder)
	p := output{runFlags: &runFlags{details: true}}
	if err := printRun(commandtest.Invocation(out, nil), p, r.Without(r.Variants()[2:]), nil); err != nil {
		t.Fatal(err)
	}
	curve := regexp.MustCompile(`tpc-b +×\S+ with 2, ×\S+ with 3, ×\S+ with 4`)
	if !curve.MatchString(out.String()) || strings.Contains(out.String(), "3 THREADS") {
		t.Error(out)
	}
}

func TestFlagsBecomeOptions(t *testing.T) {
	for args, want := range map[string]measure.Config{
		"": {CPUs: []int{0, 1}},
		"-threads 5,2,2 -cpus 1 -pinned=both -gc off,ballast -duration 3s -endure false -store -rows 5 -goroutines 0 -memory-cap 7": {
			Threads: []int{2, 5}, CPUs: []int{1}, Pinned: []bool{true, false}, GC: []string{"off", "ballast"},
			Duration: new(3 * time.Second), Endure: new(time.Duration), Store: new(true), Rows: new(5), Goroutines: new(0),
			MemoryCap: new(7),
		},
	} {
		f, fs := newRunFlags()
		if err := fs.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		c, err := configure(commandtest.Invocation(io.Discard, io.Discard), f)
		got := measure.Config{Threads: c.Threads, CPUs: c.CPUs, Pinned: c.Pinned, GC: c.GC, Duration: c.Duration,
			Endure: c.Endure, Store: c.Store, Rows: c.Rows, Goroutines: c.Goroutines, MemoryCap: c.MemoryCap}
		if err != nil || !reflect.DeepEqual(got, want) || c.OwnVariants || len(c.Variants) != 3 || c.Omitted != len(variants.All)-3 {
			t.Errorf("%q: %+v, %v", args, c, err)
		}
	}
}

// The logs of the check are preallocated for each worker.
func TestCheckStaysSmallOnABigMachine(t *testing.T) {
	for _, cpus := range []int{1, 2, 12, 64, 256} {
		settings := &checkcmd.Settings{Duration: time.Second, Clock: "counter", Pressure: "both"}
		cfg, _, err := checkcmd.Configure(commandtest.Invocation(nil, nil), settings, hosttest.Machine(cpus, 1).Topology())
		if err != nil || len(cfg.Workers) > 2 || slices.Max(cfg.Workers) > 64 {
			t.Errorf("%d CPUs: the workers %v, %v; want at most two numbers up to 64", cpus, cfg.Workers, err)
		}
	}
}
