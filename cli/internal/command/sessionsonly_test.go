package command

import (
	"regexp"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/variants"
	"xidlab/variants/hekaton"
)

// withRivals returns a function that runs a command line with the list of xbench itself.
func withRivals(t *testing.T, more ...variants.Variant) func(line string, code int, want ...string) string {
	return func(line string, code int, want ...string) string {
		t.Helper()
		inv := testInvocation(nil, nil)
		inv.Variants = append(inspect.Own[:len(inspect.Own):len(inspect.Own)], more...)
		return inv.says(t, line, code, want...)
	}
}

func TestRunWithSessionsOnly(t *testing.T) {
	t.Chdir(t.TempDir())
	expect := withRivals(t)
	const run = oneSample + "-plots=false -variant rwmutex,hekaton "
	out := expect(run+"-endure 0 -rows 1000 -details -workload all", exit.OK, " leads: ", "hekaton cannot do Status",
		"geometric mean of 2")
	if !regexp.MustCompile(`hekaton +- +- +\??\d\S+ +\??\d\S+ +\??\d`).MatchString(out) || strings.Contains(out, "does not run") {
		t.Errorf("want dashes for the check and alone, and no note for each workload:\n%s", out)
	}
	expect(run+"-workload session-txn", exit.OK, "hekaton lacks recovery")
	expect(run+"-workload txn,session-txn -details", exit.OK, "Skipped for hekaton: every workload with plain calls")
	expect(run+"-workload txn,session-txn", exit.OK, " on session-txn at 1 thread", "The ranking leaves out txn.")
	expect(oneSample+"-variant osic -workload txn", exit.Usage, "osic offers only sessions, but every chosen workload makes plain calls")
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
	expect(check+"osic", exit.OK, "osic offers only sessions", "PASS")
	expect(check+"eager", exit.Failed, "invisible to a live guard; too high")
	expect(check+"nil", exit.Usage, "Open returns nil")
	expect(check+"one", exit.Usage, "returns the same manager twice")
}
