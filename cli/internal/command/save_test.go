package command

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/test/testfile"
)

// savedFile returns the one file of evidence under dir.
func savedFile(t *testing.T, dir string) *evidence.File {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.json"))
	if err != nil || len(files) != 1 {
		t.Fatalf("%q, %v; want one file", files, err)
	}
	f, err := result.LoadEvidence(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if folder := filepath.Base(filepath.Dir(files[0])); folder != f.Env.Fingerprint() || f.Env != testInvocation(nil, nil).ThisMachine() {
		t.Errorf("the folder is %s, of %+v", folder, f.Env)
	}
	return f
}

func TestSaveCheck(t *testing.T) {
	dir := t.TempDir()
	code, stdout, stderr := command(t, "check", "-clock", "counter", "-duration", "600ms", "-variant", "epoch,rwmutex", "-workload", "stress/everything", "-save", dir)
	if code != exit.OK || !strings.Contains(stdout, "\nsaved    "+dir) {
		t.Fatalf("exit code %d, log %q, output %q", code, stderr, stdout)
	}
	f := savedFile(t, dir)
	if f.Kind != evidence.KindCheck || f.Partial || f.Finished.Before(f.Started) || strings.Join(f.Command[:2], " ") != "xbench check" {
		t.Errorf("%+v", f)
	}
	c := f.Check
	if len(c.Subjects) != 2 || len(c.Workloads) != 1 || len(c.Modes) == 0 || len(c.Clocks) == 0 {
		t.Fatalf("%+v", c)
	}
	for i, name := range []string{"rwmutex", "epoch"} { // as xbench list has them
		s := &c.Subjects[i]
		if s.Subject != name || s.Recordings == 0 || s.Operations == 0 || s.Answers == 0 || s.Idle || s.Violation != "" {
			t.Errorf("%+v", s)
		}
		// The file and the table agree on any clock. A coarse one may not have advanced.
		rate := "-"
		if s.JudgingSeconds > 0 {
			rate = format.Compact(int(float64(s.Operations) / s.JudgingSeconds))
		}
		if !regexp.MustCompile(`(?m)^ *` + name + ` .* ` + regexp.QuoteMeta(rate) + ` *$`).MatchString(stdout) {
			t.Errorf("the saved rate of %s is %s, unlike that in\n%s", name, rate, stdout)
		}
	}
}

// TestSaveInterrupted: what was there is saved, and the file says that it is not all.
func TestSaveInterrupted(t *testing.T) {
	for _, args := range [][]string{
		anywhere("check", "-duration", "1h", "-workload", "stress/snapshots"),
		{"check", "-isolation", "-duration", "1h"},
	} {
		dir := t.TempDir()
		if out, log := interrupted(t, append(args, "-save", dir)...); !strings.Contains(out, ", as partial\n") || strings.Count(log, "\n") != 1 {
			t.Errorf("%q: log %q, output %q", args, log, out)
		}
		if f := savedFile(t, dir); !f.Partial || !f.Finished.IsZero() {
			t.Errorf("%q: partial %v, finished %v", args, f.Partial, f.Finished)
		}
	}
}

func TestSaveIsolation(t *testing.T) {
	dir := t.TempDir()
	succeed(t, "check", "-isolation", "-variant", "rwmutex", "-workload", "registers,lists", "-level", "serializable", "-duration", "600ms", "-save", dir)
	f := savedFile(t, dir)
	if f.Kind != evidence.KindIsolation || len(f.Isolation.Subjects) != 1 || len(f.Isolation.Workloads) != 2 {
		t.Fatalf("%+v", f.Isolation)
	}
	levels := f.Isolation.Subjects[0].Levels
	if len(levels) != 1 || levels[0].Name != "serializable" || levels[0].Runs == 0 || levels[0].Committed == 0 || levels[0].Anomalies != nil || levels[0].Blind || !levels[0].Supported {
		t.Errorf("%+v", levels)
	}
}

// TestSaveRefused: a folder that cannot be written is an error before the work, and
// -save is refused where there is nothing to save.
func TestSaveRefused(t *testing.T) {
	dir := inDir(t, map[string]string{"a-file": "", "right.txt": rightHistory})
	below := filepath.Join(dir, "a-file", "below")
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{anywhere("check", "-duration", "1h", "-save", below), exit.Environment, "choose another one with -save"},
		{[]string{"check", "-isolation", "-duration", "1h", "-save", below}, exit.Environment, "choose another one with -save"},
		{[]string{"check", "-list", "-save", dir}, exit.Usage, "-save has nothing to write with -list"},
		{[]string{"check", filepath.Join(dir, "right.txt"), "-save", dir}, exit.Usage, "-save applies only to recording"},
		{[]string{"check", "-isolation", literature + "elle.edn", "-save", dir}, exit.Usage, "-save applies only to running transactions"},
		{[]string{"check", "-isolation", literature + "elle.edn", "-recordings", dir}, exit.Usage, "-recordings applies only to running transactions"},
		{[]string{"gate", "-base", "main", "-save", dir}, exit.Usage, "-save requires -self-test"},
		{[]string{"explore", "-list", "-save", dir}, exit.Usage, "-save has nothing to write with -list"},
		{[]string{"explore", "-replay", "x", "-save", dir}, exit.Usage, "-save has nothing to write with -replay"},
		{[]string{"mutants", "-list", "-save", dir}, exit.Usage, "-save has nothing to write with -list"},
	} {
		refuses(t, c.code, c.want, c.args...)
	}
}

// TestSaveLost: what cannot be saved in the end is said, and costs nothing else.
func TestSaveLost(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "gone")
	s, err := base.NewSaver(commandtest.Invocation(nil, nil), dir, evidence.KindMutants)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, dir, "")
	var out bytes.Buffer
	err = s.Save(commandtest.Invocation(&out, nil), false, func(f *evidence.File) {
		f.Mutants = &evidence.Mutants{Mutants: []evidence.Mutant{{Name: "x", Layers: []evidence.Layer{{Name: "explore"}, {Name: "progress"}, {Name: "kit"}, {Name: "stress"}}}}}
	})
	if exit.Code(err) != exit.Environment || !strings.Contains(err.Error(), "choose another one with -save") || out.Len() > 0 {
		t.Errorf("%v, output %q", err, out.String())
	}
	// A broken promise counts more.
	if broken := exit.Join(exit.WithCode(exit.Failed, os.ErrInvalid), err); exit.Code(broken) != exit.Failed || !strings.Contains(broken.Error(), "-save") {
		t.Errorf("%v", broken)
	}
}
