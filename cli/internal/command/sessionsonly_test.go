package command

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/build"
	"xidlab/core"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
	"xidlab/variants/hekaton"
)

// withRivals returns a function that runs a command line with the list of xbench itself.
func withRivals(t *testing.T, more ...variants.Variant) func(line string, code int, want ...string) string {
	return func(line string, code int, want ...string) string {
		t.Helper()
		inv := testInvocation(nil, nil)
		inv.variants = append(ownVariants[:len(ownVariants):len(ownVariants)], more...)
		got, out, log := inv.capture(t.Context(), strings.Fields(line)...)
		if got != code {
			t.Errorf("%s: exit code %d, want %d\n%s%s", line, got, code, out, log)
		}
		contains(t, strings.Join(strings.Fields(out+log), " "), want...)
		return out + log
	}
}

func TestRunWithSessionsOnly(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	const run = oneSample + "-plots=false -variant rwmutex,hekaton "
	out := expect(run+"-endure 0 -rows 1000", exitOK, " leads in the store", "hekaton cannot do Status", "geometric mean of 11")
	if !regexp.MustCompile(`hekaton +- +- +\??\d\S+ +\??\d\S+ +\??\d`).MatchString(out) || strings.Contains(out, "does not run") {
		t.Errorf("want dashes for the check and alone, and no note for each workload:\n%s", out)
	}
	expect(run+"-workload session-txn", exitOK, "hekaton cannot do Status")
	expect(run+"-workload txn,session-txn", exitOK, "Skipped for hekaton: every workload with plain calls", "No comparison: only rwmutex ran every workload")
	expect(oneSample+"-variant osic -workload txn", exitUsage, "osic offers only sessions, but every chosen workload makes plain calls")
}

func TestGateOfSessionsOnly(t *testing.T) {
	inv := testInvocation(nil, nil)
	inv.variants = ownVariants
	if names, _, err := new(gateFlags).gated(inv); err != nil || len(names) != len(variants.All) {
		t.Errorf("by default the gate compares %v, %v", names, err)
	}
	if loads, _ := (&gateFlags{designs: []build.Design{{SessionsOnly: true}}}).loads(); !slices.Contains(loads, "session-guarded") {
		t.Errorf("a design with only sessions is gated on %v", loads)
	}
	if _, _, err := (&gateFlags{variant: "osic"}).gated(inv); err == nil || !strings.Contains(err.Error(), "-with model=./variants/osic") {
		t.Errorf("got %v", err)
	}
}

func TestOlderRunResumesWithItsOwnVariants(t *testing.T) {
	dir := t.TempDir()
	succeed(t, strings.Fields(oneSample+"-workload session-txn -plots=false -o "+dir)...)
	file := resultFile(t, dir)
	testfile.Write(t, file, regexp.MustCompile(`"partial": *false`).ReplaceAllString(testfile.Read(t, file), `"partial":true`))
	if out := withRivals(t)("run -resume "+file, exitOK, "epoch"); strings.Contains(out, "osic") {
		t.Errorf("the run gained a variant:\n%s", out)
	}
}

type eagerHorizon struct{ core.SessionManager }

func (m eagerHorizon) Horizon() core.Xid { return m.SessionManager.Horizon() + 1 }

type noSession struct{ core.SessionManager }

func (noSession) Open(func(_, _ core.Xid)) core.Session { return nil }

func TestCheckOfSessionsOnly(t *testing.T) {
	t.Chdir(t.TempDir())
	one := hekaton.New()
	expect := withRivals(t,
		variants.Variant{Name: "eager", New: func() core.Manager { return core.SessionsOnly{Design: eagerHorizon{hekaton.New()}} }},
		variants.Variant{Name: "nil", New: func() core.Manager { return core.SessionsOnly{Design: noSession{hekaton.New()}} }},
		variants.Variant{Name: "one", New: func() core.Manager { return core.SessionsOnly{Design: one} }})
	const check = "check -duration 200ms -pinned=false -clock counter -variant "
	expect(check+"osic", exitOK, "osic offers only sessions", "PASS")
	expect(check+"eager", exitFailed, "invisible to a live guard; too high")
	expect(check+"nil", exitUsage, "Open returns nil")
	expect(check+"one", exitUsage, "returns the same manager twice")
}
