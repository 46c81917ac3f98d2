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
	m = newManager(Options{Clock: Hardware}, func() (uint64, error) { return 0, cause })
	if m.Clock() != Logical || m.Fallback() != cause {
		t.Errorf("after a failed check: the %v clock, fallback %v", m.Clock(), m.Fallback())
	}
	x := m.Begin()
	before := m.Snapshot(0)
	if err := m.Commit(x); err != nil || before.Includes(x) || !m.Snapshot(0).Includes(x) || m.clock.Ticks() == 0 {
		t.Errorf("the commit did not use the logical clock (error %v)", err)
	}
}

// TestFastPathsAreInlined: neither the choice between the clocks nor a package boundary costs a call.
//
//ci:skip sim,race -- It always compiles the normal build.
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
		"clock.(*Clock).Capture": "clock.(*logicalClock).capture", "clock.(*Clock).LatestSnapshot": "clock.(*logicalClock).latestSnapshot",
		"status.Decide": "clock.(*logicalClock).tick", "allocator.(*Allocator).Cursor": "sync.Local", "guards.(*Table).Place": "sync.Local",
		"commitlog.(*Directory).Segment": "commitlog.(*Directory).at", "status.(*Words).Push": "status.Word.CSN",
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
