//go:build sim

package command

import (
	"cmp"
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/harness/explore/search"
	"xidlab/internal/exit"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

var long = flag.Bool("long", false, "run xbench check on all mutants that it is to kill, ten times each: half an hour")

// sampled are the mutants that the short form tries. The last takes thousands of
// recordings to find, so only long runs try it.
var sampled = []string{
	"rwmutex/checkpoint-in-two-holds", "epoch/includes-unpushed", "epoch/cutoff-after", "CutoffIgnoresGuards",
	"AbortedVisible", "OwnerStays", "ObservesTooMuch", "sharded/bound-after-versions",
}

// killers names the workload for a sampled mutant, if it is not stress/everything.
var killers = map[string]string{
	"rwmutex/checkpoint-in-two-holds": "stress/checkpoints",
}

// TestStressKills: a check finds each mutant that the matrix assigns to it, in nine
// runs of ten. The short form of this test tries
// some mutants, until each is found.
func TestStressKills(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	var names []string
	for _, m := range mutant.All {
		if m.Claims.Has(mutant.Stress) {
			names = append(names, m.Name)
		}
	}
	if len(names) < 70 {
		t.Errorf("only %d mutants are assigned to the stress", len(names))
	}
	runs, enough := 10, 9
	if !*long {
		names, runs, enough = sampled[:testsize.Pick(7, 8)], search.StressTries, 1
	}
	for _, name := range names {
		xbench, flags := command, anywhere("-workload", cmp.Or(killers[name], "stress/everything"), "-threads", "2,4", "-gc", "calm", "-duration", "1h")
		if *long || testsize.Long() {
			xbench, flags = onHost, []string{"-quick"}
		}
		killed, longest := 0, time.Duration(0)
		for run := 0; run < runs && (killed < enough || *long); run++ {
			dir := filepath.Join(t.TempDir(), "out")
			began := time.Now()
			code, stdout, stderr := xbench(t, append([]string{"check", "-mutant", name, "-seed", fmt.Sprint(run + 1), "-o", dir}, flags...)...)
			longest = max(longest, time.Since(began))
			switch {
			case code == exit.Failed && strings.Contains(stdout, ".html shows it"):
				killed++
			case code != exit.OK:
				t.Errorf("%s: exit code %d, log %q", name, code, stderr)
			}
		}
		t.Logf("%s: %d of %d, in %v at most", name, killed, runs, longest)
		if killed < enough {
			t.Errorf("%s survived %d of %d checks", name, runs-killed, runs)
		}
	}
}

// TestCheckUnknownMutant: its name is corrected.
func TestCheckUnknownMutant(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	refuses(t, exit.Usage, `did you mean "epoch/finish-overwrites"`, "check", "-mutant", "epoch/finish-overwrite")
	refuses(t, exit.Usage, "cannot be combined", "check", "-mutant", "OffByOne", "-variant", "epoch")
}
