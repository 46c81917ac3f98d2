package predict

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"

	"xidlab/harness/measure/workloads"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

// The simulator must know of the work, because it then includes pipeline.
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
		reached, got := errors.New("reached"), false
		_, err = Validate(t.Context(), Config{Simulator: func(work bool) (*Simulator, error) {
			got = work
			return nil, reached
		}}, path)
		if !errors.Is(err, reached) || got != want {
			t.Errorf("%s: the simulator got %v: %v", row.FullName(), got, err)
		}
	}
}
