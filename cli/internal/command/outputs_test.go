package command

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

const usersLog = "2026-01-01 10:00:00.000 UTC [7] LOG:  statement: UPDATE t SET a = 1 WHERE id = 1\n"

// earlyRefusals has command lines for each flag whose files are known before the work. The first word is the file.
var earlyRefusals = map[string][]string{
	"import -o":         {"a.log import -o a.log b.log"},
	"report -o":         {"report.html report", "a.md report -o a.md"},
	"plot -o":           {"a.csv plot -o a.csv", "a.pdf plot -o a.pdf", "a.png plot -o a.png", "a.SVG plot -o a.SVG"},
	"predict -fit":      {"a.json predict -validate run.json -fit a.json"},
	"check -recordings": {"kept/epoch-txn-0009.history check -recordings kept -variant epoch"},
	"gate -junit":       {"a.xml gate -base HEAD -junit a.xml -summary="},
	"gate -summary":     {"a.md gate -base HEAD -summary a.md"},
	"gate -samples":     {"s/base.txt gate -base HEAD -samples s -summary=", "s/work.txt gate -base HEAD -samples s -summary="},
	"gate -o":           {"a.jsonl gate -self-test -o a.jsonl -summary="},
}

// otherPaths are the remaining flags that name a file or a folder.
var otherPaths = []string{
	// These only read.
	"check -trace", "compare -in", "explore -replay", "predict -machine", "predict -trace", "run -trace",
	// These claim a new name in their folder.
	"check -save", "explore -save", "gate -save", "mutants -save", "predict -save", "run -o",
	// The names follow from a finding or from another file, and package outfile checks each.
	"check -o", "explore -o", "gate -profiles", "run -resume",
}

func TestEveryPathFlagIsClassified(t *testing.T) {
	found := 0
	for _, c := range commands(testInvocation(io.Discard, io.Discard).Invocation) {
		c.FlagSet.VisitAll(func(f *flag.Flag) {
			value, _ := flag.UnquoteUsage(f)
			if !slices.Contains([]string{"FILE", "DIR", "FOLDER", "PATH"}, value) {
				return
			}
			found++
			if name := c.Name + " -" + f.Name; earlyRefusals[name] == nil && !slices.Contains(otherPaths, name) {
				t.Errorf("if %s writes, call Check of its outfile.Kind before the work, and add it to earlyRefusals", name)
			}
		})
	}
	if want := len(earlyRefusals) + len(otherPaths); found != want {
		t.Errorf("%d flags name a path, but %d are listed", found, want)
	}
}

func TestOutputsRefuseAnotherKind(t *testing.T) {
	for _, lines := range earlyRefusals {
		for _, line := range lines {
			t.Chdir(t.TempDir())
			words := strings.Fields(line)
			testfile.Write(t, words[0], usersLog)
			refuses(t, exit.Usage, "would change a file that is not", words[1:]...)
			if text := testfile.Read(t, words[0]); text != usersLog {
				t.Errorf("%s: the file became %q", line, text)
			}
		}
	}
}

func TestGateErrorLeavesOtherKinds(t *testing.T) {
	t.Chdir(t.TempDir())
	const source = "package a\n\nconst s = `<testsuite name=\"xbench gate\"\n### PASS: against main\n\nSeed 1, 2s.\n`\n"
	testfile.Write(t, "a.go", source)
	refuses(t, exit.Usage, "unknown flag", "gate", "-unknown", "-junit", "a.go", "-summary", "a.go")
	if text := testfile.Read(t, "a.go"); text != source {
		t.Errorf("the source became %q", text)
	}
}

func TestFitKeepsTheProfileThatItStartsFrom(t *testing.T) {
	profile := testfile.Read(t, "../../../harness/predict/profile/lab.json")
	t.Chdir(t.TempDir())
	testfile.Write(t, "my.json", profile)
	refuses(t, exit.Usage, "would change an input", strings.Fields("predict -validate run.json -machine my.json -fit my.json")...)
}

// Each command replaces what it has written, and then leaves a user's file of the same name.
//
//ci:skip fallbacks -- It mostly draws or plans.
func TestOutputsReplaceOnlyTheirOwnFiles(t *testing.T) {
	testfile.Unpack(t, "../compat/testdata/8fed4c3.zip")
	testfile.Write(t, "a.log", usersLog)
	testfile.Write(t, "calls.txt", "xidlab history 1\nxids ordered\n0 1 2 Begin() = 1\n0 3 4 Begin() = 1\n")
	testfile.Write(t, "txns.edn", "{:type :ok, :value [[:r 1 2]]}")
	for _, c := range []struct {
		line, files string
		code        int // with its own files
		refused     int
	}{
		{"import a.log -o small.trace", "small.trace", exit.OK, exit.Usage},
		{"report result.json", "report.html", exit.OK, exit.Usage},
		{"report result.json -o r.md", "r.md", exit.OK, exit.Usage},
		{"plot result.json -o t.csv", "t.csv", exit.OK, exit.Usage},
		{"plot result.json -kind throughput-retain -o p.pdf", "p.pdf", exit.OK, exit.Usage},
		{"plot result.json -kind throughput-retain", "result-throughput-retain.png result-throughput-retain.svg", exit.OK, exit.Usage},
		{"check calls.txt", "violations/calls.json violations/calls.html", exit.Failed, exit.Failed},
		{"check -isolation txns.edn", "violations/txns.html", exit.Failed, exit.Failed},
	} {
		for range 2 {
			if code, _, log := command(t, strings.Fields(c.line)...); code != c.code || strings.Contains(log, "would change") {
				t.Errorf("%s: exit code %d, %s", c.line, code, log)
			}
		}
		for file := range strings.FieldsSeq(c.files) {
			testfile.Write(t, file, usersLog)
			code, _, log := command(t, strings.Fields(c.line)...)
			if code != c.refused || !strings.Contains(log, filepath.Base(file)+`" would change`) || testfile.Read(t, file) != usersLog {
				t.Errorf("%s over a log in %s: exit code %d, %s", c.line, file, code, log)
			}
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
	}
}
