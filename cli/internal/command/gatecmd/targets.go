package gatecmd

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/gate"
	"xidlab/harness/measure/oltp"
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

// targets returns the benchmarks of the flags, on a machine with so many CPUs.
func (f *gateFlags) targets(inv *base.Invocation, cpus int) (targets []gate.Target, err error) {
	var counts []int
	for _, s := range flagset.Split(cmp.Or(f.cpu, "1")) {
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 || n > cpus {
			return nil, fmt.Errorf("-cpu %s: %q is not a number from 1 to %d, the number of available CPUs", f.cpu, s, cpus)
		}
		counts = append(counts, n)
	}
	if f.pkg != "" {
		bench := cmp.Or(f.bench, ".")
		if _, err := regexp.Compile(bench); err != nil {
			return nil, fmt.Errorf("-bench: %w", err)
		}
		for _, n := range counts {
			targets = append(targets, gate.Target{Packages: flagset.Split(f.pkg), Bench: bench, CPUs: n})
		}
		return targets, nil
	}
	loads, twoThreads, err := f.loads()
	if err != nil {
		return nil, err
	}
	names, packages, err := f.gated(inv)
	if err != nil {
		return nil, err
	}
	add := func(loads []string, n int) {
		for _, l := range loads {
			if bench := f.pattern(l, names); bench != "" {
				targets = append(targets, gate.Target{Packages: packages, Bench: bench, CPUs: n})
			}
		}
	}
	for _, n := range counts {
		add(loads, n)
	}
	if f.cpu == "" && cpus > 1 {
		add(twoThreads, 2)
	}
	// A variant with locks waits for a stalled vacuum, so it could not fail there. The epoch
	// variants share their reclamation.
	names = slices.DeleteFunc(names, func(name string) bool {
		v, _ := variants.Find(name)
		return cmp.Or(v.Family, v.Name) != "epoch" || f.variant == "" && (f.quick || name != "epoch")
	})
	if f.workload == "" && len(f.with) == 0 && slices.Contains(counts, 1) {
		add([]string{workloads.StalledVacuum}, 1)
	}
	return targets, nil
}

// pattern selects a workload's benchmarks on the variants. It is "" if no built-in variant can run the workload, unless
// the user has named both. The benchmark then skips itself, and gives the reason.
func (f *gateFlags) pattern(load string, names []string) string {
	bench := "^BenchmarkWorkload$/^" + strings.ReplaceAll(regexp.QuoteMeta(load), "/", "$/^") + "$/^variant="
	if len(f.with) > 0 {
		return bench
	}
	if chosen, _ := workloads.Choose(workloads.Gate, []string{load}); (f.variant == "" || f.workload == "") &&
		slices.ContainsFunc(chosen, workloads.Entry.NeedsPlainCalls) {
		names = slices.DeleteFunc(slices.Clone(names), hasOnlySessions)
	}
	if len(names) == 0 {
		return ""
	}
	return bench + "(" + strings.Join(names, "|") + ")$"
}

func hasOnlySessions(builtIn string) bool { return base.HasVariant(variants.SessionsOnly, builtIn) }

// brief reports whether the default set is smaller. A self-test gains nothing from more workloads, and must decide all.
func (f *gateFlags) brief() bool { return f.quick || f.selfTest }

// loads returns the names of the chosen workloads, and of those that also run on two threads by default.
func (f *gateFlags) loads() (names, twoThreads []string, err error) {
	if names = flagset.Split(f.workload); f.workload == "" {
		switch {
		case f.quick:
			names = quickGateLoads
		case f.selfTest:
			names, twoThreads = gateLoads, twoThreadLoads
		default:
			names, twoThreads = slices.Concat(gateLoads, rankedLoads), slices.Concat(twoThreadLoads, sessionLoads)
		}
		if slices.ContainsFunc(f.designs, func(d build.Design) bool { return d.SessionsOnly }) ||
			f.brief() && slices.ContainsFunc(flagset.Split(f.variant), hasOnlySessions) {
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
func (f *gateFlags) optional(b gate.Benchmark) bool {
	load, variant, _ := strings.Cut(strings.TrimPrefix(b.Bench, "BenchmarkWorkload/"), "/variant=")
	onlySessions := hasOnlySessions(variant) ||
		slices.ContainsFunc(f.designs, func(d build.Design) bool { return d.SessionsOnly && d.Variant == variant })
	required := onlySessions && (b.CPUs == 1 || f.cpu != "") &&
		slices.Contains(workloads.Names(workloads.Entry.ThroughSessions), load)
	return slices.Contains(rankedLoads, load) && !required
}
