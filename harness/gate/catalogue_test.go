package gate

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/build"
	"xidlab/internal/test/testsize"
)

func TestEveryGatedWorkloadIsABenchmark(t *testing.T) {
	testsize.Compiles(t)
	names := workloads.Names(func(e workloads.Entry) bool { return e.Refusal(workloads.Gate) == "" })
	chosen, _, err := (&Config{Workloads: slices.Concat(names, gateLoads, quickGateLoads, twoThreadLoads)}).loads()
	if err != nil || !slices.Equal(chosen, names) {
		t.Fatalf("the gate chooses %v, %v", chosen, err)
	}
	for _, l := range oltp.Gated() {
		names = append(names, l.Name())
	}
	cmd := exec.CommandContext(t.Context(), "go", "test", "-C", build.SourceDir(), "-vet=off", "-run", "^$",
		"-benchtime", "1x",
		"-cpu", "1", "-bench", "Workload/./^variant=epoch$|Workload/././^variant=epoch$|"+
			"Workload/./././^variant=epoch$", gatePackage)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, name := range names {
		if !strings.Contains(string(out), "BenchmarkWorkload/"+name+"/variant=epoch") {
			t.Errorf("%s is no benchmark", name)
		}
	}
}
