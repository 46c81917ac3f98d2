package gate

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/build"
	"xidlab/variants"
)

// The workloads that are judged by default: with one thread, and, since threads
// in each other's way are noisy, a few with two.
var (
	gateLoads = []string{"autocommit", "txn", "txn-snapshot/active=16", "txn-snapshot/active=256", "read-mostly",
		"long-readers", "scan"}
	quickGateLoads = []string{"txn", "txn-snapshot/active=16"}
	twoThreadLoads = []string{"txn"}

	// Every kind of manager runs these, on one and two threads.
	sessionLoads = []string{"session-guarded", "session-horizon", workloads.SessionRollback,
		"ycsb-a/rows=" + strconv.Itoa(oltp.GateRows)}

	// These cover the columns of the scorecard. TestDefaultsReachEveryMethod lists the methods that no default times.
	rankedLoads = slices.Concat(sessionLoads, []string{workloads.BuiltinTrace})
)

const gatePackage = "./harness/gate/workloads" // the workloads of xbench as benchmarks

// chooseBenchmarks sets the targets of o, and what is known about their benchmarks.
func (c *Config) chooseBenchmarks(ctx context.Context, o *experiment.Options) error {
	choose := func(o *experiment.Options) (err error) {
		for _, d := range c.Designs {
			o.Tests[d.Dir] = d.Benchmarks()
		}
		o.Targets, err = c.targets()
		return err
	}
	all := c.Workloads == nil && !c.brief()
	o.LacksCPU = c.CPUs == 1 && c.Threads == nil && (c.Packages != nil || all)
	if c.Packages != nil {
		if c.Base != "" {
			if o.ContentionCPUs = 1; c.Threads == nil {
				o.ContentionCPUs = min(2, c.CPUs)
			}
		}
		return choose(o)
	}
	root, outside := ownModule(o.Dir)
	if c.Designs == nil {
		if outside != nil {
			return outside
		}
		o.Dir, o.Uncalled, o.ReadsNoFiles = root, otherDesigns, true
	}
	o.Harness = path.Join("xidlab", gatePackage)
	if o.Remedy = c.Remedy; all {
		o.Optional = c.optional
	}
	if c.Verify != nil { // only complete sources show which interface a design has
		o.AfterSetup = func(o *experiment.Options) error { return cmp.Or(c.Verify(ctx), choose(o)) }
	}
	err := choose(o)
	if err == nil && outside == nil && c.Base != "" {
		if o.Same, err = sameFolders(root); err != nil {
			return fmt.Errorf("the working tree does not build: %w", err)
		}
	}
	return err
}

// targets returns the benchmarks of the config.
func (c *Config) targets() (targets []experiment.Target, err error) {
	counts := c.Threads
	if counts == nil {
		counts = []int{1}
	}
	if c.Packages != nil {
		bench := cmp.Or(c.Bench, ".")
		if _, err := regexp.Compile(bench); err != nil {
			return nil, fmt.Errorf("-bench: %w", err)
		}
		for _, n := range counts {
			targets = append(targets, experiment.Target{Packages: c.Packages, Bench: bench, CPUs: n})
		}
		return targets, nil
	}
	loads, twoThreads, err := c.loads()
	if err != nil {
		return nil, err
	}
	names, packages, err := c.gated()
	if err != nil {
		return nil, err
	}
	add := func(loads []string, n int) {
		for _, l := range loads {
			if bench := c.pattern(l, names); bench != "" {
				targets = append(targets, experiment.Target{Packages: packages, Bench: bench, CPUs: n})
			}
		}
	}
	for _, n := range counts {
		add(loads, n)
	}
	if c.Threads == nil && c.CPUs > 1 {
		add(twoThreads, 2)
	}
	// A variant with locks waits for a stalled vacuum, so it could not fail there. The epoch
	// variants share their reclamation.
	names = slices.DeleteFunc(names, func(name string) bool {
		v, _ := variants.Find(name)
		return cmp.Or(v.Family, v.Name) != "epoch" || !c.Named && (c.Quick || name != "epoch")
	})
	if c.Workloads == nil && c.Designs == nil && slices.Contains(counts, 1) {
		add([]string{workloads.StalledVacuum}, 1)
	}
	return targets, nil
}

// pattern selects a workload's benchmarks on the variants. It is "" if no built-in variant can run the workload, unless
// the user has named both. The benchmark then skips itself, and gives the reason.
func (c *Config) pattern(load string, names []string) string {
	bench := "^BenchmarkWorkload$/^" + strings.ReplaceAll(regexp.QuoteMeta(load), "/", "$/^") + "$/^variant="
	if c.Designs != nil {
		return bench
	}
	if chosen, _ := workloads.Choose(workloads.Gate, []string{load}); (!c.Named || c.Workloads == nil) &&
		slices.ContainsFunc(chosen, workloads.Entry.NeedsPlainCalls) {
		names = slices.DeleteFunc(slices.Clone(names), hasOnlySessions)
	}
	if len(names) == 0 {
		return ""
	}
	return bench + "(" + strings.Join(names, "|") + ")$"
}

func hasOnlySessions(builtIn string) bool {
	return slices.ContainsFunc(variants.SessionsOnly, func(v variants.Variant) bool { return v.Name == builtIn })
}

// brief reports whether the default set is smaller. A self-test gains nothing from more workloads, and must decide all.
func (c *Config) brief() bool { return c.Quick || c.selfTest }

// loads returns the names of the chosen workloads, and of those that also run on two threads by default.
func (c *Config) loads() (names, twoThreads []string, err error) {
	if names = c.Workloads; names == nil {
		switch {
		case c.Quick:
			names = quickGateLoads
		case c.selfTest:
			names, twoThreads = gateLoads, twoThreadLoads
		default:
			names, twoThreads = slices.Concat(gateLoads, rankedLoads), slices.Concat(twoThreadLoads, sessionLoads)
		}
		if slices.ContainsFunc(c.Designs, func(d build.Design) bool { return d.SessionsOnly }) ||
			c.brief() && c.Named && slices.ContainsFunc(c.Variants, func(v variants.Variant) bool { return hasOnlySessions(v.Name) }) {
			names = slices.Concat(names, workloads.Names(workloads.Entry.ThroughSessions))
		}
	}
	chosen, err := workloads.Choose(workloads.Gate, names)
	names = nil
	for _, e := range chosen {
		names = append(names, e.Name)
	}
	return names, twoThreads, err
}

// optional reports whether a default benchmark may go without a verdict. That applies to rankedLoads, except for those
// workloads through sessions that a design with only sessions cannot do without.
func (c *Config) optional(b experiment.Benchmark) bool {
	load, variant, _ := strings.Cut(strings.TrimPrefix(b.Bench, "BenchmarkWorkload/"), "/variant=")
	onlySessions := hasOnlySessions(variant) ||
		slices.ContainsFunc(c.Designs, func(d build.Design) bool { return d.SessionsOnly && d.Variant == variant })
	required := onlySessions && (b.CPUs == 1 || c.Threads != nil) &&
		slices.Contains(workloads.Names(workloads.Entry.ThroughSessions), load)
	return slices.Contains(rankedLoads, load) && !required
}
