package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

func TestRunResume(t *testing.T) {
	dir := t.TempDir()
	args := []string{"run", "-o", dir, "-duration", "1ms", "-plots=false", "-check=false", "-pinned=false", "-threads", "1", "-workload", "txn", "-variant", "rwmutex,epoch", "-slices", "8"}
	interrupted(t, args...)
	file := resultFile(t, dir)
	partial := loadRun(t, file)
	if !partial.Partial || len(partial.Rows) == 0 {
		t.Fatalf("partial %v, %d rows", partial.Partial, len(partial.Rows))
	}
	code, text, errors := command(t, "run", "-resume", file)
	if code != exit.OK || !strings.Contains(text, file) {
		t.Errorf("exit code %d, %s", code, errors)
	}
	r := loadRun(t, file)
	if r.Partial || strings.Join(r.Command, " ") != "xbench "+strings.Join(args, " ") || !r.Started.Equal(partial.Started) {
		t.Errorf("partial %v, begun %v with %q", r.Partial, r.Started, r.Command)
	}
	for _, row := range r.Rows {
		if len(row.Slices) != 8 {
			t.Errorf("%s: %d slices, want 8", row.Name(), len(row.Slices))
		}
	}

	refuses(t, exit.Usage, "is already complete\n", "run", "-resume", file)
	refuses(t, exit.Usage, "leave out -quick -seed\n", "run", "-resume", file, "-quick", "-seed=3")
	if code, _, log := command(t, "run", "-resume", filepath.Join(dir, "none.json")); code != exit.Usage || strings.Count(log, "\n") != 1 {
		t.Errorf("no file: exit code %d, %q", code, log)
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text = strings.Replace(string(raw), `"partial":false`, `"partial":true`, 1)
	for _, beside := range []string{"run.bench", "run.html", "run-slides.pdf"} {
		folder := t.TempDir()
		testfile.Write(t, filepath.Join(folder, "run.json"), strings.Replace(text, `"-plots=false",`, "", 1))
		testfile.Write(t, filepath.Join(folder, beside), usersLog)
		refuses(t, exit.Usage, beside+`" would change`, "run", "-resume", filepath.Join(folder, "run.json"))
	}
	for name, c := range map[string]struct {
		from, to, want string
		code           int
	}{
		"another machine":      {`"governor":"` + r.Env.Governor + `"`, `"governor":"other"`, "was started on another machine: governor: other, " + r.Env.Governor + "; start a new run here\n", exit.Environment},
		"the default of 0.9.0": {`"own_variants":true,"plan":1`, `"omitted":0`, "finish it with that release, or start a new run\n", exit.Usage},
		"named cases of 0.9.0": {`"plan":1`, `"omitted":0`, "", exit.OK},
		"another command":      {`"run",`, `"jump",`, "which is not an xbench run command: start a new run\n", exit.Usage},
	} {
		changed := filepath.Join(t.TempDir(), "run.json")
		testfile.Write(t, changed, strings.Replace(text, c.from, c.to, 1))
		if code, _, log := command(t, "run", "-resume", changed); code != c.code || !strings.HasSuffix(log, c.want) {
			t.Errorf("%s: exit code %d, %q; want %d and %q", name, code, log, c.code, c.want)
		}
	}
}
