package endure

import (
	"flag"
	"runtime"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/pin"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants/epoch"
)

var length = flag.Duration("length", 0, "length of the runs in real time; 0 skips those tests")

func inRealTime(t *testing.T) {
	if *length <= 0 {
		t.Skip("depends on time and load: enable it with -length 5s")
	}
}

func TestEpochIsSteady(t *testing.T) {
	inRealTime(t)
	const goroutines, cpus = 64, 2
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cpus))
	e, err := Run(t.Context(), Config{
		New: func() core.Manager { return epoch.New() }, Length: *length, Goroutines: goroutines,
		Cap: DefaultCap(goroutines), StallLimit: StallLimit(goroutines, cpus), Patience: time.Minute,
		Clock: pin.NewClock(), Heap: LiveHeap, Progress: func(float64) {},
	})
	t.Logf("Grows:%v Stalls:%v Short:%v, peak heap %d MiB, longest stall %.1f s", e.Grows, e.Stalls, e.Short, e.PeakHeap>>20, e.LongestStall)
	if err != nil || e.Grows || e.Stalls || e.Violation != "" {
		t.Errorf("not steady; error %v, violation %q", err, e.Violation)
	}
}

// Both mutants are linearizable. They fail only when a goroutine is preempted inside the manager.
func TestEpochMutantsAreCaught(t *testing.T) {
	inRealTime(t)
	binary := mutationtest.Mutate(t, "../../../variants/epoch", "../../../variants/internal/mutants/edits/epoch-starvation.mutants").Build(t, ".")
	for mutant, want := range map[string]string{"epoch/collect-tries-turn": "Grows:true", "epoch/claim-protects-all": "Stalls:true"} {
		out := binary.Run(t, mutant, "^TestEpochIsSteady$", "-length", length.String())
		if t.Log(mutant, out); !strings.Contains(out, want) {
			t.Errorf("%s: want %s", mutant, want)
		}
	}
}
