package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/harness/fitness"
	"xidlab/harness/pin"
	"xidlab/harness/result"
)

// TestEnvCheck checks this machine, of which nothing is asserted but that it is
// told of in full.
func TestEnvCheck(t *testing.T) {
	code, out, log := command(t, "env", "-check")
	if (code != exitOK || log != "") && (code != exitEnvironment || !strings.HasSuffix(log, " checks found a problem that makes measurements unreliable\n")) {
		t.Errorf("exit code %d, %q", code, log)
	}
	for _, subject := range []string{"CPUs", "pinning", "CPU quota", "load", "steal", "governor", "turbo", "SMT", "NUMA", "clock", "accounting", "PMU"} {
		contains(t, out, " "+subject+" ")
	}
	for line := range strings.Lines(out) {
		if n := len([]rune(line)); n > 101 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	if code, _, log := command(t, "env", "-json"); code != exitUsage || log != "xbench env: -json requires -check\n" {
		t.Errorf("exit code %d, %q", code, log)
	}
}

func TestCheckFitness(t *testing.T) {
	m := fitness.Machine{
		Root: fstest.MapFS{}, Env: result.Env{Turbo: "off", Hypervisor: "none", Quota: "none", Nodes: 1, Clock: "tsc"},
		Topology: pin.Topology{CPUs: []pin.CPU{{ID: 0}, {ID: 1, Core: 1}}}, Pause: func() {},
	}
	var out bytes.Buffer
	if err := checkFitness(testInvocation(&out, nil), m, false); err != nil || !strings.Contains(out.String(), "0 wrong, ") {
		t.Errorf("what is unknown is not wrong: %v\n%s", err, out.String())
	}
	out.Reset()
	m.PinErr = errors.New("no")
	err := checkFitness(testInvocation(&out, nil), m, true)
	var list []fitness.Finding
	if jsonErr := json.Unmarshal(out.Bytes(), &list); jsonErr != nil || exitCode(err) != exitEnvironment || len(list) == 0 || list[0].Subject != "pinning" || list[0].Do == "" {
		t.Errorf("%v, %v:\n%s", err, jsonErr, out.String())
	}
	if err := checkFitness(testInvocation(full{}, nil), m, true); err == nil || !strings.Contains(err.Error(), "disk full") {
		t.Errorf("nobody could read it: %v", err)
	}
}
