package command

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

// lenient accepts the rollback of an unknown xid, which workload txn never tries.
type lenient struct{ core.Manager }

func (m lenient) Rollback(x core.Xid) error {
	if m.Status(x) == core.Unallocated {
		return nil
	}
	return m.Manager.Rollback(x)
}

func TestConformanceFailureReachesTheReport(t *testing.T) {
	t.Chdir(t.TempDir())
	inv := testInvocation(nil, nil)
	inv.Variants = []variants.Variant{{Name: "lenient", New: func() core.Manager { return lenient{rwmutex.New()} }}}
	code, out, log := inv.capture(t.Context(), strings.Fields("check -workload txn -duration 1s -pinned=false -clock counter -save results")...)
	if code != exit.Failed {
		t.Errorf("exit code %d", code)
	}
	contains(t, out+log, "  FAIL ", "contract violation by lenient", "\nFAIL: contract violation by lenient. Not checked: lenient: missing ")
	files, _ := filepath.Glob("results/*")
	out, _ = succeed(t, append([]string{"report"}, files...)...)
	contains(t, out, "Excluded for failing a correctness check: lenient")
	if out, _ = succeed(t, strings.Fields(oneSample+"-variant rwmutex,epoch -workload txn -plots=false")...); strings.Contains(out, "lenient") {
		t.Errorf("a run names a variant that it did not have:\n%s", out)
	}
}

func TestUnusableNew(t *testing.T) {
	shared := rwmutex.New()
	for want, open := range map[string]func() core.Manager{
		"returns nil":  func() core.Manager { return nil },
		"returns nil;": func() core.Manager { return (*rwmutex.Manager)(nil) },
		"twice":        func() core.Manager { return shared },
		`"no config"`:  func() core.Manager { panic("no config") },
	} {
		inv := testInvocation(nil, nil)
		inv.Variants = []variants.Variant{{Name: "mine", New: open}}
		if code, _, log := inv.capture(t.Context(), "check"); code != exit.Usage || !strings.Contains(log, want) {
			t.Errorf("exit code %d, %q; want %q", code, log, want)
		}
	}
}

//ci:skip fallbacks -- It mostly draws or plans.
func TestOutputsLabelModels(t *testing.T) {
	t.Chdir(t.TempDir())
	const label = "procarray (PostgreSQL 14) is a model of a design"
	for _, line := range []string{
		"run -variant epoch,procarray -workload txn -threads 1 -slices 1 -duration 1ms -pinned=false -check=false",
		"check -variant procarray -workload txn -duration 1s -pinned=false -clock counter",
		"check -isolation -variant procarray -duration 100ms",
		"compare epoch procarray",
		"report",
		"plot",
	} {
		_, out, _ := command(t, strings.Fields(line)...)
		contains(t, strings.Join(strings.Fields(out), " "), label)
	}
	for _, pattern := range []string{"*.bench", "*.html", "*.json", "*-overview.svg", "*-throughput-txn.svg"} {
		files, _ := filepath.Glob("results/*/" + pattern)
		if len(files) != 1 {
			t.Fatalf("%s matches %q", pattern, files)
		}
		contains(t, testfile.Read(t, files[0]), "PostgreSQL", "model")
	}
}

func TestCheckUsesAnySetOfCapabilities(t *testing.T) {
	inv := testInvocation(nil, nil)
	inv.Variants = []variants.Variant{{Name: "guards", New: func() core.Manager {
		m := rwmutex.New()
		return struct {
			core.Manager
			core.Retainer
		}{m, m}
	}}}
	code, out, log := inv.capture(t.Context(), strings.Fields("check -workload retain,rollback,pgbench-mixed -duration 1s -pinned=false -clock counter")...)
	if code != exit.OK || strings.Count(out, "does not run") != 1 || !strings.Contains(out, "does not run rollback") {
		t.Errorf("exit code %d\n%s%s", code, out, log)
	}
}

// withBare returns a function that runs xbench with a variant without capabilities, and
// checks the exit code and the output.
func withBare(t *testing.T, source string) func(line string, code int, want string) {
	inv := testInvocation(nil, nil)
	inv.Variants = []variants.Variant{
		variants.All[0], {Name: "bare", Source: source, New: func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }},
	}
	return func(line string, code int, want string) {
		t.Helper()
		if got, out, log := inv.capture(t.Context(), strings.Fields(line)...); got != code || !strings.Contains(out+log, want) {
			t.Errorf("%s: exit code %d; want %d and %q in\n%s%s", line, got, code, want, out, log)
		}
	}
}

const oneSample = "run -threads 1 -slices 1 -duration 1ms -pinned=false -check=false "

//ci:skip fallbacks -- It mostly draws or plans.
func TestSkippedWorkNeverPasses(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withBare(t, "")
	expect(oneSample+"-workload pgbench-mixed -details", exit.OK, "bare skips part of pgbench-mixed")
	benches, _ := filepath.Glob("results/*/*.bench")
	contains(t, testfile.Read(t, benches[0]), "# bare skips part of pgbench-mixed")
	expect("compare rwmutex bare", exit.Inconclusive, "one side skips part of the work")
	plots, _ := filepath.Glob("results/*/*-trace-*.svg")
	if len(plots) == 0 || strings.Contains(testfile.Read(t, plots[0]), "bare") {
		t.Errorf("want a plot without bare: %q", plots)
	}
	expect(oneSample+"-variant bare -workload retain", exit.Usage, "every workload was skipped")
	expect("check -variant bare -workload retain -duration 1s -pinned=false -clock counter", exit.Usage, "was skipped for lack of a capability")
	expect("check -variant bare -workload stress/pins,txn -duration 1s -pinned=false -clock counter", exit.OK, "bare: skipped the operations of core.CommittedAllocator, core.Retainer, core.Pinner")
	expect("check -isolation -variant bare -workload names -duration 1h", exit.Usage, "was skipped for lack of a capability")
	expect("check -isolation -variant bare -level snapshot-isolation -duration 500ms", exit.OK, "G2-item")
}

// A default variant may lack capabilities, so a skip by one variant must not change the
// exit code of a released command line.
func TestOneVariantMaySkipEverything(t *testing.T) {
	expect := withBare(t, "")
	expect("check -workload stress/keys -duration 2s -pinned=false -clock counter", exit.OK, "bare does not run stress/keys")
	expect("check -isolation -level serializable -workload names -duration 2s", exit.OK, "not supported")
}

func TestResumeRefusesChangedCode(t *testing.T) {
	dir := t.TempDir()
	withBare(t, "old")(oneSample+"-workload txn -plots=false -o "+dir, exit.OK, "bare")
	file := resultFile(t, dir)
	testfile.Write(t, file, regexp.MustCompile(`"partial": *false`).ReplaceAllString(testfile.Read(t, file), `"partial":true`))
	withBare(t, "new")("run -resume "+file, exit.Usage, "the code of bare has changed")
	withBare(t, "old")("run -resume "+file, exit.OK, "bare")
}
