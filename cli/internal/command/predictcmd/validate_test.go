package predictcmd

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/predict"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

// The simulator must know of the work, because it then includes pipeline, and refuses a module that is too old.
func TestValidateTellsTheSimulatorOfWork(t *testing.T) {
	for c, want := range map[[2]string]bool{
		{workloads.Guarded, "20us"}: true, {workloads.Guarded, "0"}: false, {"ycsb-a", "20us"}: false,
	} {
		row := measured.Row{Variant: "epoch", Workload: c[0], Params: []measured.Param{{Key: "work", Value: c[1]}},
			Threads: 1, Slices: []measured.Slice{{Ops: 1, Seconds: 1, WorkerOps: []int64{1}}}}
		data, err := json.Marshal(&measured.Run{Schema: measured.Schema, Rows: []measured.Row{row}})
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "run.json")
		testfile.Write(t, path, string(data))
		inv, reached, got := commandtest.Invocation(nil, nil), errors.New("reached"), false
		inv.Simulator = func(_ context.Context, _ *base.Invocation, f *base.SimulatorFlags) (*base.Simulator, error) {
			got = f.Work
			return nil, reached
		}
		_, err = validateRun(t.Context(), inv, &predictFlags{}, predict.Settings{}, path, "")
		if !errors.Is(err, reached) || got != want {
			t.Errorf("%s: the simulator got %v: %v", row.FullName(), got, err)
		}
	}
}
