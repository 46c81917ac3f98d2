package command

import (
	"strings"
	"testing"

	"xidlab/internal/exit"
)

// TestEnvCheck checks this machine, of which nothing is asserted but that it is
// told of in full.
func TestEnvCheck(t *testing.T) {
	code, out, log := command(t, "env", "-check")
	if (code != exit.OK || log != "") && (code != exit.Environment || !strings.HasSuffix(log, " checks found a problem that makes measurements unreliable\n")) {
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
	if code, _, log := command(t, "env", "-json"); code != exit.Usage || log != "xbench env: -json requires -check\n" {
		t.Errorf("exit code %d, %q", code, log)
	}
}
