package command

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

const rightHistory = `xidlab history 1
manager mine
xids ordered
stamps ns

0 10 20 Begin() = 1
1 15 40 Snapshot(0) = s1 bound 2 hides {1}
0 50 60 Commit(1) = ok
`

// wrongHistory: a snapshot misses what had committed before.
const wrongHistory = rightHistory + "1 70 80 Snapshot(0) = s2 bound 2 hides {1}\n"

// inDir writes files into a folder of the test's.
func inDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	return dir
}

// anywhere adds flags to a check with which there is nothing to note, whatever the machine
// lacks: some have no time stamp counter, and some do not pin.
func anywhere(args ...string) []string {
	return append(args, "-clock", "counter", "-pinned=false")
}

func TestCheckFiles(t *testing.T) {
	dir := inDir(t, map[string]string{"right.txt": rightHistory, "wrong.txt": wrongHistory})
	right, wrong, out := filepath.Join(dir, "right.txt"), filepath.Join(dir, "wrong.txt"), filepath.Join(dir, "out")
	code, stdout, stderr := command(t, "check", right)
	if code != exit.OK || !strings.Contains(stdout, "right.txt: 3 operations of 2 workers on mine, checked in ") || !strings.Contains(stdout, ": no violation") {
		t.Errorf("exit code %d, output %q, log %q", code, stdout, stderr)
	}
	code, stdout, stderr = command(t, "check", right, wrong, "-o", out)
	if code != exit.Failed || !strings.Contains(stderr, "wrong.txt") || strings.Contains(stderr, "right.txt") || strings.Count(stderr, "\n") != 1 {
		t.Errorf("exit code %d, log %q", code, stderr)
	}
	contains(t, stdout, "right.txt: 3 operations", "wrong.txt: 4 operations", "WRONG", "Commit(1)", "worker 1, 70 to 80 ns  Snapshot(0) = s2", filepath.Join(out, "wrong.html"))
	raw, err := os.ReadFile(filepath.Join(out, "wrong.json"))
	if err != nil {
		t.Fatal(err)
	}
	var v struct {
		Manager string
		Ops     []json.RawMessage `json:"operations"`
	}
	if err := json.Unmarshal(raw, &v); err != nil || len(v.Ops) != 2 || v.Manager != "mine" {
		t.Errorf("%v: %s", err, raw)
	}
	page, err := os.ReadFile(filepath.Join(out, "wrong.html"))
	if err != nil || !bytes.Contains(page, []byte("<html")) || !bytes.Contains(page, []byte("Commit(1)")) {
		t.Errorf("%v: %.200s", err, page)
	}
}

func TestCheckBadInput(t *testing.T) {
	dir := inDir(t, map[string]string{
		"mistake.txt": strings.Replace(rightHistory, "bound 2", "bund 2", 1),
		"else.bin":    "\x00\x01\x02\x03",
		"cut.history": "xidhist\x01",
		"a-file":      "",
		"right.txt":   rightHistory,
	})
	file := func(name string) string { return filepath.Join(dir, name) }
	for want, args := range map[string][]string{
		"mistake.txt:7:":                         {file("mistake.txt")},
		"else.bin: ":                             {file("else.bin")},
		"cut off":                                {file("cut.history")},
		noSuchFile:                               {file("nowhere.txt")},
		"-quick applies only to recording":       {"-quick", file("right.txt")},
		"-variant applies only to recording":     {file("right.txt"), "-variant", "epoch"},
		`unknown variant "epo"`:                  {"-variant", "epo"},
		`unknown workload "stress/guard"`:        {"-workload", "stress/guard"},
		`did you mean "stress/guards"`:           {"-workload", "stress/guard"},
		"checks nothing":                         {"-duration", "0s"},
		"give a number with a unit":              {"-duration", "3"},
		"cannot overlap with one worker":         {"-threads", "1"},
		`unknown clock "sundial"`:                {"-clock", "sundial"},
		`-gc "off": want calm, pressure or both`: {"-gc", "off"},
		"-cpus":                                  {"-cpus", "9999"},
		`did you mean "variant"`:                 {"-varant", "epoch"},
	} {
		refuses(t, exit.Usage, want, append([]string{"check"}, args...)...)
	}
	if code, _, stderr := command(t, anywhere("check", "-duration", "50ms", "-recordings", filepath.Join(file("a-file"), "below"), "-variant", "rwmutex")...); code != exit.Environment || strings.Count(stderr, "\n") != 1 {
		t.Errorf("a folder that cannot be: exit code %d, log %q", code, stderr)
	}
}

func TestCheckOutputFails(t *testing.T) {
	dir := inDir(t, map[string]string{"right.txt": rightHistory})
	for _, args := range [][]string{{filepath.Join(dir, "right.txt")}, anywhere("-duration", "20ms", "-variant", "epoch", "-workload", "txn")} {
		var log bytes.Buffer
		if code := testInvocation(commandtest.FullDisk{}, &log, append([]string{"check"}, args...)...).execute(t.Context()); code != exit.Environment || !strings.Contains(log.String(), "disk full") {
			t.Errorf("check %q on a full disk: exit code %d, log %q", args, code, log.String())
		}
	}
}

// TestCheck records all variants, keeps the recordings, and judges them again.
func TestCheck(t *testing.T) {
	dir := t.TempDir()
	saved, out := filepath.Join(dir, "saved"), filepath.Join(dir, "out")
	xbench := command
	if testsize.Long() {
		xbench = onHost
	}
	code, stdout, stderr := xbench(t, "check", "-duration", "3s", "-workload", "stress/guards,stress/everything,txn,pgbench-mixed", "-recordings", saved, "-o", out)
	if code != exit.OK {
		t.Fatalf("exit code %d, log %q, output %q", code, stderr, stdout)
	}
	for _, v := range variants.All {
		contains(t, stdout, v.Name+": recorded for")
		files, err := filepath.Glob(filepath.Join(saved, v.Name+"-*.history"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %d recordings, %v", v.Name, len(files), err)
		}
		code, stdout, stderr := command(t, append([]string{"check"}, files...)...)
		if code != exit.OK || strings.Count(stdout, ": no violation") != len(files) || !strings.Contains(stdout, "on "+v.Name) {
			t.Errorf("exit code %d, log %q, output %q", code, stderr, stdout)
		}
	}
	contains(t, stdout, "overlapped", "checked/s", "recording takes 64 bytes per operation", "timestamps from the counter are exact")
	if _, err := os.Stat(out); err == nil {
		t.Error("violations were written where there are none")
	}
}

// TestCheckInterrupted: what was done is shown, and what was kept is whole.
func TestCheckInterrupted(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "saved")
	out, _ := interrupted(t, anywhere("check", "-workload", "stress/snapshots", "-recordings", saved)...)
	contains(t, out, "rwmutex")
	files, err := filepath.Glob(filepath.Join(saved, "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d recordings, %v", len(files), err)
	}
	succeed(t, append([]string{"check"}, files...)...)
}

// TestCheckNothingWritten: a violation that cannot be written is shown, and is still
// one.
func TestCheckNothingWritten(t *testing.T) {
	dir := inDir(t, map[string]string{"wrong.txt": wrongHistory, "a-file": ""})
	code, stdout, stderr := command(t, "check", filepath.Join(dir, "wrong.txt"), "-o", filepath.Join(dir, "a-file", "below"))
	if code != exit.Failed || !strings.Contains(stdout, "Commit(1)") || !strings.Contains(stderr, "could not be written") || strings.Count(stderr, "\n") != 1 {
		t.Errorf("exit code %d, output %q, log %q", code, stdout, stderr)
	}
}

func TestCheckList(t *testing.T) {
	code, stdout, stderr := command(t, "check", "-list")
	if code != exit.OK || !strings.Contains(stdout, "stress/everything") || stderr != "" {
		t.Errorf("exit code %d, output %q, log %q", code, stdout, stderr)
	}
}

// TestCheckSplitGroup: the proof names the group that a checkpoint has only half of.
func TestCheckSplitGroup(t *testing.T) {
	dir := inDir(t, map[string]string{"split.txt": rightHistory + `0 61 62 Begin() = 2
0 63 64 Begin() = 3
1 70 99 CheckpointExcluded() = 4 {2}
0 80 90 CommitGroup(2, 3) = ok
`})
	_, out, _ := command(t, "check", "-o", dir, filepath.Join(dir, "split.txt"))
	contains(t, out, "WRONG", "ns  CommitGroup(2, 3)", "ns  CheckpointExcluded()")
}
