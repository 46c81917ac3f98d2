package epoch

import (
	"errors"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

func TestFallback(t *testing.T) {
	m := New()
	if m.Clock() != Logical || m.Fallback() != nil {
		t.Errorf("by default: the %v clock, fallback %v", m.Clock(), m.Fallback())
	}
	cause := errors.New("no counter")
	m.useHardware(0, cause)
	if m.Clock() != Logical || m.Fallback() != cause {
		t.Errorf("after a failed check: the %v clock, fallback %v", m.Clock(), m.Fallback())
	}
	x := m.Begin()
	before := m.Snapshot(0)
	if err := m.Commit(x); err != nil || before.Includes(x) || !m.Snapshot(0).Includes(x) || m.clock.logical.now() == firstTick {
		t.Errorf("the commit did not use the logical clock (error %v)", err)
	}
}

// TestFastPathsAreInlined: the choice between the clocks costs the logical one no call.
func TestFastPathsAreInlined(t *testing.T) {
	out, err := exec.Command("go", "build", "-tags=", "-race=false", "-gcflags=-m", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	// The compiler reports each level of a nested inlining at the outermost call.
	inlined := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^\./(\w+\.go:\d+):\d+: inlining call to (.+)$`).FindAllStringSubmatch(string(out), -1) {
		inlined[m[1]] += m[2] + "\n"
	}
	for outer, inner := range map[string]string{
		"(*clock).capture": "(*logicalClock).capture", "(*clock).present": "(*logicalClock).present",
		"(*clock).drawAbove": "(*logicalClock).tick", "(*Manager).local": "sync.Local", "(*guards).place": "sync.Local",
	} {
		sites := 0
		for line, calls := range inlined {
			if strings.Contains(calls, outer+"\n") {
				if sites++; !strings.Contains(calls, inner+"\n") {
					t.Errorf("%s: %s is inlined, but not %s", line, outer, inner)
				}
			}
		}
		if sites == 0 {
			t.Errorf("%s is not inlined", outer)
		}
	}
}
