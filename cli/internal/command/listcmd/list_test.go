package listcmd

//ci:skip-package race

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/fitness"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
)

func TestCheckFitness(t *testing.T) {
	m := fitness.Machine{
		Root: fstest.MapFS{}, Env: evidence.Env{Turbo: "off", Hypervisor: "none", Quota: "none", Nodes: 1, Clock: "tsc"},
		Topology: pin.Topology{CPUs: []pin.CPU{{ID: 0}, {ID: 1, Core: 1}}}, Pause: func() {},
	}
	var out bytes.Buffer
	if err := checkFitness(commandtest.Invocation(&out, nil), m, false); err != nil || !strings.Contains(out.String(), "0 wrong, ") {
		t.Errorf("what is unknown is not wrong: %v\n%s", err, out.String())
	}
	out.Reset()
	m.PinErr = errors.New("no")
	err := checkFitness(commandtest.Invocation(&out, nil), m, true)
	var list []fitness.Finding
	if jsonErr := json.Unmarshal(out.Bytes(), &list); jsonErr != nil || exit.Code(err) != exit.Environment || len(list) == 0 || list[0].Subject != "pinning" || list[0].Do == "" {
		t.Errorf("%v, %v:\n%s", err, jsonErr, out.String())
	}
	if err := checkFitness(commandtest.Invocation(commandtest.FullDisk{}, nil), m, true); err == nil || !strings.Contains(err.Error(), "disk full") {
		t.Errorf("nobody could read it: %v", err)
	}
}
