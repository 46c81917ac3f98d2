package gatecmd

//ci:skip-package race

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/gate"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// parseGate parses the flags of xbench gate.
func parseGate(t *testing.T, inv *base.Invocation, args string) (*gateFlags, *gate.Options, []string, error) {
	t.Helper()
	f, fs := &gateFlags{}, flagset.New("gate")
	f.define(fs)
	if err := fs.Parse(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	o, notes, err := f.options(t.Context(), inv, fs)
	return f, o, notes, err
}

func TestGateOptions(t *testing.T) {
	for _, c := range []struct {
		args       string
		cpus, want int
		lacks      bool
	}{{"", 8, 2, false}, {"", 1, 1, true}, {"-cpu 1", 8, 1, false}, {"-cpu 1", 1, 1, false}} {
		inv := commandtest.Invocation(nil, nil)
		inv.Topology = func() (top pin.Topology) {
			for i := range c.cpus {
				top.CPUs = append(top.CPUs, pin.CPU{ID: i, Core: i})
			}
			return top
		}
		_, o, _, err := parseGate(t, inv, "-base HEAD -pkg . -allow-removed -skip X -tags a,b -setup make "+c.args)
		if err != nil || o.ContentionCPUs != c.want || !o.AllowRemoved || o.Skip != "X" || o.Tags != "a,b" || o.Setup != "make" || o.AllocTolerance != 0.01 || o.Timeout != 30*time.Second {
			t.Errorf("%+v: %+v, %v", c, o, err)
		}
		// -quick never runs its workloads on two CPUs, and needs as many link orders for its error rates.
		for args, want := range map[string]bool{"-pkg .": c.lacks, "": c.lacks, "-quick": false} {
			if _, o, _, err := parseGate(t, inv, "-base HEAD "+args+" "+c.args); err != nil || o.LacksCPU != want || o.Layouts != 4 {
				t.Errorf("%+v, %q: %+v, %v", c, args, o, err)
			}
		}
	}
}

// TestGateUnpinned: where pinning is not permitted it is done without, and said; or
// refused, if it was asked for.
func TestGateUnpinned(t *testing.T) {
	inv := commandtest.Invocation(nil, nil)
	inv.TryPins = func([]int) error { return errors.New("no permission") }
	for _, c := range []struct {
		pinned string
		code   int
	}{{"", exit.OK}, {"-pinned=true", exit.Environment}, {"-pinned=false", exit.OK}} {
		_, o, notes, err := parseGate(t, inv, "-base HEAD "+c.pinned)
		if exit.Code(err) != c.code {
			t.Errorf("%q: %v; want exit code %d", c.pinned, err, c.code)
		}
		if c.code == exit.OK && (o == nil || o.CPUs != nil || (len(notes) == 1) != (c.pinned == "")) {
			t.Errorf("%q: %+v, notes %q", c.pinned, o, notes)
		}
	}
}

// TestGateTargets: by default a gate knows every variant, and with -variant the
// others are not run.
func TestGateTargets(t *testing.T) {
	oneThread := len(gateLoads) + len(rankedLoads)
	for _, c := range []struct {
		flags gateFlags
		cpus  int
		match []string // each a part of the patterns
		count int
	}{
		{gateFlags{}, 4, []string{`^BenchmarkWorkload$/^txn$`, `^txn-snapshot$/^active=256$`}, oneThread + len(twoThreadLoads) + len(sessionLoads) + 1},
		{gateFlags{}, 1, []string{`^BenchmarkWorkload$/^txn$`, `^stalled-vacuum$/^variant=(epoch)$`}, oneThread + 1},
		{gateFlags{quick: true}, 4, []string{`^txn$`}, len(quickGateLoads)},
		{gateFlags{variant: "epoch,rwmutex"}, 1, []string{`/^variant=(rwmutex|epoch)$`}, oneThread + 1},
		{gateFlags{variant: "rwmutex"}, 1, nil, oneThread},
		{gateFlags{selfTest: true}, 4, nil, len(gateLoads) + len(twoThreadLoads) + 1},
		{gateFlags{workload: "txn-snapshot,pgbench-mixed", cpu: "1,2"}, 2, []string{`^active=0$`, `^pgbench-mixed$`}, 10},
		{gateFlags{pkg: "./a,./b", bench: "X"}, 2, []string{"X"}, 1},
		{gateFlags{pkg: "./...", cpu: "2"}, 2, []string{"."}, 1},
	} {
		targets, err := c.flags.targets(commandtest.Invocation(nil, nil), c.cpus)
		if err != nil {
			t.Errorf("%+v: %v", c.flags, err)
			continue
		}
		var patterns []string
		for _, target := range targets {
			patterns = append(patterns, target.Bench)
		}
		for _, want := range c.match {
			if !slices.ContainsFunc(patterns, func(p string) bool { return strings.Contains(p, want) }) {
				t.Errorf("%+v: no %s in %q", c.flags, want, patterns)
			}
		}
		if len(targets) != c.count {
			t.Errorf("%+v: %d targets, want %d", c.flags, len(targets), c.count)
		}
	}
}

// TestGateDefaultBudget: a gate on the built-in benchmarks stops after the block in
// which the budget ends, and what is undecided by then is inconclusive.
func TestGateDefaultBudget(t *testing.T) {
	testsize.Compiles(t)
	inv := commandtest.Invocation(nil, nil)
	f, o, _, err := parseGate(t, inv, "-self-test -disturbed -pinned=false -slice 1ms -layouts 1 -seed 1")
	if err != nil {
		t.Fatal(err)
	}
	e, err := gate.Open(t.Context(), *o)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close(false)
	fellBack := 0 // skipped on a machine whose counter fails its check
	for _, s := range e.Skipped {
		if strings.Contains(s.Reason, "not the hardware clock") {
			fellBack++
		}
	}
	if len(e.Benchmarks)+fellBack < len(gateLoads)*len(variants.All) {
		t.Fatalf("%d benchmarks; want every variant in %d workloads", len(e.Benchmarks), len(gateLoads))
	}
	e.Benchmarks = e.Benchmarks[:testsize.Pick(3, len(e.Benchmarks))] // to calibrate
	s, err := e.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cfg := e.Config()
	cfg.Budget = f.budget
	if err := inv.Gate(t.Context(), cfg, s); err != nil || s.Spent != 8*time.Minute {
		t.Fatalf("a budget of %v took %v (%v); want two blocks of four minutes", f.budget, s.Spent, err)
	}
	for _, b := range e.Result(s).Benchmarks {
		if b.Verdict != gate.Inconclusive || !strings.HasPrefix(b.Reason, "out of time after ") {
			t.Errorf("%v (%s); want it inconclusive for lack of time", b, b.Reason)
		}
	}
}

func TestVerdictError(t *testing.T) {
	for v, want := range map[gate.Verdict]int{gate.Pass: exit.OK, gate.Fail: exit.Failed, gate.Inconclusive: exit.Inconclusive} {
		if got := exit.Code(verdictError(v, "x")); got != want {
			t.Errorf("%s: exit code %d, want %d", v, got, want)
		}
	}
}

// TestGateSeed: what an interrupted run left is gone on with by its own seed, unless
// another one is asked for.
func TestGateSeed(t *testing.T) {
	commandtest.ScratchModule(t)
	commandtest.LeaveState(t)
	for _, c := range []struct {
		args string
		want uint64
	}{{"-base HEAD -pkg .", 5}, {"-base HEAD -pkg . -seed 9", 9}} {
		f, o, _, err := parseGate(t, commandtest.Invocation(nil, nil), c.args)
		if err != nil {
			t.Fatal(err)
		}
		if s, o, err := f.resumable(t.Context(), *o); err != nil || s == nil || o.Seed != c.want {
			t.Errorf("%s: %+v, %v; want seed %d", c.args, o, err, c.want)
		}
	}
}

// TestGateAnnotatesJSON: annotations and JSON do not mix.
func TestGateAnnotatesJSON(t *testing.T) {
	r := &gate.Result{Benchmarks: []gate.Report{{Verdict: gate.Fail, Reason: "slow"}}}
	var out, log bytes.Buffer
	f := &gateFlags{json: true, annotate: true}
	if err := f.report(commandtest.Invocation(&out, &log), r, 0); err != nil || !json.Valid(out.Bytes()) || !strings.HasPrefix(log.String(), "::error title=FAIL") {
		t.Errorf("%v\n%s%s", err, out.String(), log.String())
	}
}

// A workload fails only if the manager does, so skipping it is no remedy.
func TestGateRemedy(t *testing.T) {
	for args, want := range map[string]string{"-base HEAD": "run xbench check", "-base HEAD -pkg .": ""} {
		if _, o, _, err := parseGate(t, commandtest.Invocation(nil, nil), args); err != nil || o.Remedy != want {
			t.Errorf("%s: %+v, %v", args, o, err)
		}
	}
}

// An engine with generated code shows its interface only after -setup.
func TestSetupChangesNothingForADesign(t *testing.T) {
	testsize.Compiles(t)
	const args = "-base HEAD -quick -with xidlab/example/starter"
	_, want, _, err := parseGate(t, commandtest.Invocation(nil, nil), args)
	if err != nil {
		t.Fatal(err)
	}
	_, got, _, err := parseGate(t, commandtest.Invocation(nil, nil), args+" -setup true")
	if err != nil {
		t.Fatal(err)
	}
	if err := got.AfterSetup(got); err != nil || !reflect.DeepEqual(got.Targets, want.Targets) || !reflect.DeepEqual(got.Tests, want.Tests) {
		t.Errorf("%v: the targets are %v, want %v; the tests are %s, want %s", err, got.Targets, want.Targets, got.Tests, want.Tests)
	}
	_, got, _, err = parseGate(t, commandtest.Invocation(nil, nil), "-base HEAD -with xidlab/internal/format -setup true")
	if err != nil {
		t.Fatal(err)
	}
	if err := got.AfterSetup(got); err == nil || !strings.Contains(err.Error(), "has no New") {
		t.Errorf("a package without a manager: %v", err)
	}
}
