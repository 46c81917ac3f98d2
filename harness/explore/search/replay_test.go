//go:build sim

package search

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// The files were written by xbench explore -mutant NAME -program NAME at commit 8fed4c3.
const released = "testdata/8fed4c3/"

func TestReleasedReplays(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, c := range []struct{ file, mutant, program, outdated string }{
		{"rwmutex-group-one-by-one-group.json", "rwmutex/group-one-by-one", "group", ""},
		{"epoch-retry-keeps-number-snapshot.json", "epoch/retry-keeps-number", "snapshot", "the stored schedule no longer reproduces it"},
		{"epoch-oldest-bound-once-always-active.json", "epoch/oldest-bound-once", "oldest-walk-always", "the stored program no longer reproduces it"},
	} {
		r, err := replayFile(t, released+c.file, "xbench", variants.All)
		if err != nil {
			t.Fatal(err)
		}
		_, outdated, _ := strings.Cut(r.Found, "; ")
		if r.Failure != explore.NotLinearizable || r.Variant != c.mutant || r.Program != c.program || outdated != c.outdated || r.Seed != 1 {
			t.Errorf("%s: %s on %s: %q, found by %s, seed %d", c.file, r.Program, r.Variant, r.Failure, r.Found, r.Seed)
		}
	}
}

// The same command wrote these files at later releases. The violation must be found even if its schedule is outdated.
func TestReplaysOfLaterReleases(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	breach := sched.Breached.String()
	for _, c := range []struct{ release, mutant, program, failure string }{
		{"59fa929", "rwmutex/group-one-by-one", "group", explore.NotLinearizable},
		{"59fa929", "epoch/session-commits-by-store", "session-commit", explore.NotLinearizable},
		{"9177428", "epoch/csn-from-clock", "csn-overtaken", breach},
		{"9177428", "epoch/oldest-csn-no-push", "csn-guard", breach},
		{"088adb4e", "rwmutex/group-one-by-one", "group", explore.NotLinearizable},
		{"088adb4e", "epoch/csn-from-clock", "csn-overtaken", breach},
		{"e7292471", "rwmutex/group-one-by-one", "group", explore.NotLinearizable},
		{"e7292471", "pipeline/overtakes", "only-order", explore.NotLinearizable},
		{"a40abbea", "rwmutex/group-one-by-one", "group", explore.NotLinearizable},
		{"a40abbea", "sharded/single-collect", "snapshot-chased", explore.NotLinearizable},
	} {
		file := "testdata/" + c.release + "/" + strings.ReplaceAll(c.mutant, "/", "-") + "-" + c.program + ".json"
		r, err := replayFile(t, file, "xbench", variants.All)
		if err != nil {
			t.Fatal(err)
		}
		failure := r.Failure
		if strings.HasPrefix(failure, breach+": ") { // The rest of the text depends on the schedule.
			failure = breach
		}
		if failure != c.failure || r.Variant != c.mutant || r.Program != c.program || r.Seed != 1 {
			t.Errorf("%s: %s on %s: %q, seed %d", file, r.Program, r.Variant, r.Failure, r.Seed)
		}
	}
}

// A correct manager is not blamed for a schedule that was recorded on other code.
func TestReplayOnOtherCode(t *testing.T) {
	file := filepath.Join(t.TempDir(), "v.json")
	text := `{"Variant": "rwmutex", "Program": {"Text": "x=Begin; Commit(x) || Snapshot"}, "Schedule": "5A15B3A"}`
	testfile.Write(t, file, text)
	r, err := replayFile(t, file, "xbench", variants.All)
	if err != nil || r.Failure != "" || !strings.Contains(r.Found, "complete search") {
		t.Errorf("%+v, %v", r, err)
	}
}

func replayFile(t *testing.T, name, command string, list []variants.Variant) (*explore.Report, error) {
	s, err := decodeViolation(name, []byte(testfile.Read(t, name)))
	if err != nil {
		return nil, err
	}
	return s.replay(t.Context(), name, command, list)
}
