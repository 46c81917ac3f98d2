package command

import (
	"strings"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/internal/exit"
	"xidlab/internal/test/spectest"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func TestEngineWithLagLimitAndClose(t *testing.T) {
	t.Chdir(t.TempDir())
	var opened, closed atomic.Int64
	declared, inv := true, testInvocation(nil, nil)
	inv.Variants = []variants.Variant{{Name: "engine", New: func() core.Manager {
		opened.Add(1)
		return &spectest.Engine{Full: rwmutex.New(), Period: 7, Sessions: 20, Declared: declared, Closed: &closed}
	}}}
	expect := func(line string, code int, want ...string) {
		t.Helper()
		got, out, log := inv.capture(t.Context(), strings.Fields(line)...)
		if contains(t, out+log, want...); got != code || opened.Load() != closed.Load() {
			t.Errorf("%s: exit code %d, %d of %d closed\n%s%s", line, got, closed.Load(), opened.Load(), out, log)
		}
	}
	expect("check -workload stress/everything,retain,pgbench-mixed -duration 1s -pinned=false -clock counter -gc calm", exit.OK,
		"\nPASS: no violation in ", "Not checked: engine: an exact horizon, more than 20 open transactions; ")
	expect("check -isolation -level snapshot-isolation -workload lists,savepoints -duration 500ms", exit.OK, "savepoints")
	const run = oneSample + "-plots=false -workload retain,txn-horizon,txn-snapshot"
	expect(run, exit.OK, "room for more than 20 open transactions")
	declared = false
	expect(oneSample+"-plots=false -workload txn-snapshot", exit.Failed, "add the method MaxOpen")
	expect(run, exit.Failed, "too low: look for a guard that was kept")
}
