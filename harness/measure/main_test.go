package measure

//ci:skip-package race

import (
	"flag"
	"slices"

	"strconv"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/hosttest"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

var twoCPUs = hosttest.Machine(2, 1)

// A transcript is a display that keeps the notes.
type transcript struct{ strings.Builder }

func (*transcript) Left(time.Duration, string) {}
func (*transcript) Clear()                     {}

func parsed[T any](into **T, parse func(string) (T, error)) func(string) error {
	return func(text string) error {
		value, err := parse(text)
		*into = &value
		return err
	}
}

// configOf reads options in the notation of xbench run, which keeps the tables of the tests short. The variants come
// from more, and from the twelve for which the tests expect their times.
func configOf(t *testing.T, m host.Machine, options string, more ...variants.Variant) *Config {
	t.Helper()
	all := slices.Concat(variants.All[:9], variants.SessionsOnly[:3], more)
	c := &Config{Variants: all, Machine: m, Dir: t.TempDir(), Display: new(transcript), Seed: 1,
		Judge: func(r *measured.Run, _ string) *measured.Run { return r }}
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	list := func(name string, into *[]string) {
		fs.Func(name, "", func(s string) error { *into = strings.Split(s, ","); return nil })
	}
	numbers := func(name string, into *[]int) {
		fs.Func(name, "", func(s string) (err error) { *into, err = format.ParseCPUList(s); return err })
	}
	var names []string
	list("variant", &names)
	list("workload", &c.Workloads)
	list("gc", &c.GC)
	numbers("threads", &c.Threads)
	numbers("cpus", &c.CPUs)
	fs.StringVar(&c.Trace, "trace", "", "")
	fs.StringVar(&c.Pace, "pace", "", "")
	fs.BoolVar(&c.Quick, "quick", false, "")
	fs.BoolVar(&c.Costs, "costs", false, "")
	fs.IntVar(&c.Slices, "slices", 0, "")
	fs.Func("duration", "", parsed(&c.Duration, time.ParseDuration))
	fs.Func("endure", "", parsed(&c.Endure, time.ParseDuration))
	fs.Func("goroutines", "", parsed(&c.Goroutines, strconv.Atoi))
	fs.Func("memory-cap", "", parsed(&c.MemoryCap, strconv.Atoi))
	fs.Func("rows", "", parsed(&c.Rows, strconv.Atoi))
	fs.BoolFunc("store", "", parsed(&c.Store, strconv.ParseBool))
	fs.BoolFunc("pinned", "", func(s string) error { c.Pinned = []bool{s == "true"}; return nil })
	checked := fs.Bool("check", true, "")
	if err := fs.Parse(strings.Fields(options)); err != nil {
		t.Fatal(err)
	}
	if c.OwnVariants = names != nil; c.OwnVariants {
		c.Variants = slices.DeleteFunc(all, func(v variants.Variant) bool { return !slices.Contains(names, v.Name) })
	}
	for _, v := range c.Variants {
		c.Designs = append(c.Designs, evidence.Design{Variant: v.Name})
	}
	if *checked {
		c.Recording = func(pin.Topology, string) (check.Config, error) { return check.Config{}, nil }
	}
	return c
}

func mustPlan(t *testing.T, c *Config) *plan {
	t.Helper()
	p, err := configure(c)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func planOf(t *testing.T, options string, more ...variants.Variant) *plan {
	t.Helper()
	return mustPlan(t, configOf(t, twoCPUs, options, more...))
}

func limited(m host.Machine, l host.Limits) host.Machine {
	m.Limits = func() host.Limits { return l }
	return m
}

func planWithin(t *testing.T, m host.Machine, l host.Limits, options string) *plan {
	t.Helper()
	return mustPlan(t, configOf(t, limited(m, l), "-variant rwmutex,epoch "+options))
}

func withTopology(top pin.Topology) host.Machine {
	m := twoCPUs
	m.Topology = func() pin.Topology { return top }
	return m
}

// recorderOf returns the file of a run that has begun.
func recorderOf(t *testing.T, begun measured.Run) *result.Recorder {
	t.Helper()
	rec, err := result.Create(t.TempDir(), begun)
	if err != nil {
		t.Fatal(err)
	}
	return rec
}

// bare has no optional interface.
var bare = variants.Variant{Name: "bare", New: func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }}
