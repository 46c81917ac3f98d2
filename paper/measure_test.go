package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/revision"
	"xidlab/internal/test/testsize"
)

// fakeXbench is a command that takes its results from the folder made, and is
// interrupted, after it has written a partial one, if there is a file stop.
const fakeXbench = `package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	args := os.Args[1:]
	into := args[len(args)-1]
	if args[1] == "-resume" {
		text, _ := os.ReadFile(into)
		os.WriteFile(into, []byte(strings.NewReplacer("\"partial\": true", "\"partial\": false", "\"partial\":true", "\"partial\":false").Replace(string(text))), 0o644)
		fmt.Fprintln(os.Stderr, "resumed by", filepath.Base(filepath.Dir(os.Args[0])))
		return
	}
	name := strings.NewReplacer("-", "", "=", "", "/", "").Replace(strings.Join(args[:len(args)-2], "_"))
	found, _ := filepath.Glob("made/" + name + "/*/*")
	for _, f := range found {
		text, _ := os.ReadFile(f)
		if _, err := os.Stat("stop"); err == nil {
			text = []byte(strings.NewReplacer("\"partial\": false", "\"partial\": true", "\"partial\":false", "\"partial\":true").Replace(string(text)))
		}
		to := filepath.Join(into, filepath.Base(filepath.Dir(f)), filepath.Base(f))
		os.MkdirAll(filepath.Dir(to), 0o777)
		os.WriteFile(to, text, 0o644)
	}
	if _, err := os.Stat("stop"); err == nil || len(found) == 0 {
		fmt.Fprintln(os.Stderr, "interrupted", name)
		os.Exit(130)
	}
}
`

// TestMeasure carries out two steps of the plan with a command that is none: what is
// there stays, what was interrupted goes on, what is made anew replaces the older.
func TestMeasure(t *testing.T) {
	testsize.Compiles(t)
	root := t.TempDir()
	put(t, root, "go.mod", "module xidlab\n\ngo 1.26\n")
	put(t, root, "cmd/xbench/main.go", fakeXbench)
	put(t, root, paperText, "# P\n\nIt was <!--=command costs--><!--/-->, and <!--=mutants all--><!--/-->.\n")
	sampleResults(t, filepath.Join(root, "all"))
	for folder, file := range map[string]string{"run_costs": "20260102T030405Z-2", "mutants": "20260102T030405Z-mutants"} {
		found, err := filepath.Glob(filepath.Join(root, "all", "*", file+".*"))
		if err != nil || len(found) == 0 {
			t.Fatal(found, err)
		}
		for _, f := range found {
			put(t, root, filepath.Join("made", folder, filepath.Base(filepath.Dir(f)), filepath.Base(f)), get(t, f, ""))
			if strings.HasSuffix(f, ".json") && folder == "run_costs" { // a picture beside it
				put(t, root, filepath.Join("made", folder, filepath.Base(filepath.Dir(f)), file+"-cost.svg"), "<svg/>")
				put(t, root, filepath.Join("made", folder, filepath.Base(filepath.Dir(f)), file+".html"), "<html>")
			}
		}
	}
	t.Chdir(root)
	call := func(wantCode int, want string, args ...string) {
		t.Helper()
		var out bytes.Buffer
		if code := run(context.Background(), append([]string{"-measure", "-only", "costs,mutants"}, args...), &out, &out); code != wantCode || !strings.Contains(out.String(), want) {
			t.Errorf("%q: exit code %d, want %d with %q; got\n%s", args, code, wantCode, want, out.String())
		}
	}
	files := func(dir string) string {
		found, err := filepath.Glob(filepath.Join(root, dir, "*", "*"))
		if err != nil {
			t.Fatal(err)
		}
		for i := range found {
			found[i] = filepath.Base(found[i])
		}
		return strings.Join(found, " ")
	}
	put(t, root, "stop", "")
	call(4, "interrupted run_costs")
	if got := files("results/paper"); got != "" || !strings.Contains(files("results/paper.new"), "Z-2.json") {
		t.Errorf("interrupted: %q, %q", got, files("results/paper.new"))
	}
	os.Remove(filepath.Join(root, "stop"))
	call(0, "resumed by "+revision.BuildFolder)
	const all = "20260102T030405Z-2.json.gz 20260102T030405Z-mutants.json.gz"
	if got := files("results/paper"); got != all {
		t.Errorf("there is %q", got)
	}
	if _, err := os.Stat(filepath.Join(root, "results/paper.new")); err == nil {
		t.Error("the other folder is still there")
	}
	if text := get(t, root, paperText); !strings.Contains(text, "run -costs`<!--/-->, and <!--=mutants all-->3<!--/-->") {
		t.Errorf("the text is\n%s", text)
	}
	call(0, "costs      exists")

	later := strings.ReplaceAll(get(t, root, filepath.Join("made/mutants", filepath.Base(mustGlob(t, root, "made/mutants/*")), "20260102T030405Z-mutants.json")), "2026-01-02", "2026-05-06")
	machine := filepath.Base(mustGlob(t, root, "made/mutants/*"))
	if err := os.RemoveAll(filepath.Join(root, "made/mutants")); err != nil {
		t.Fatal(err)
	}
	put(t, root, "made/mutants/"+machine+"/20260506T030405Z-mutants.json", later)
	call(0, "mutants", "-anew")
	if got := files("results/paper"); got != strings.Replace(all, "20260102T030405Z-mutants", "20260506T030405Z-mutants", 1) {
		t.Errorf("anew: there is %q", got)
	}
	put(t, root, "made/mutants/"+machine+"/20260506T030405Z-mutants.json", strings.Replace(later, `"xbench",`, `"xbench", "-x",`, 1))
	call(4, "not one of the paper's commands", "-anew")
}

// TestExamplesStayOutOfReports checks that a prediction for the manual never replaces that of the paper in a report.
func TestExamplesStayOutOfReports(t *testing.T) {
	root := t.TempDir()
	machine := filepath.Join(root, "machine")
	installed := map[*step]*file{}
	for day := range 2 { // the second measurement replaces the first
		for i := range plan {
			s := &plan[i]
			if s.args[0] != "predict" || s.input != "" {
				continue
			}
			name := fmt.Sprintf("2026010%dT0304%02dZ-prediction.json", day+1, i)
			put(t, root, "new/machine/"+name, "{}")
			if err := install(&file{path: filepath.Join(root, "new/machine", name), step: s}, installed[s], root); err != nil {
				t.Fatal(err)
			}
			if s.example {
				name = s.name + ".json"
			}
			installed[s] = &file{path: mustGlob(t, machine, name+".gz")}
		}
		all, _ := os.ReadDir(machine)
		if listed, err := result.List(machine); err != nil || len(listed) != 1 || len(all) != len(installed) {
			t.Errorf("day %d: %d predictions leave %v, and a report reads %v (%v)", day, len(installed), all, listed, err)
		}
	}
}

func mustGlob(t *testing.T, root, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil || len(found) != 1 {
		t.Fatal(found, err)
	}
	return found[0]
}
