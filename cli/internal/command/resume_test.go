package command

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/result"
)

// interrupting is a log that interrupts who writes a word into it.
type interrupting struct {
	bytes.Buffer
	word   string
	cancel func()
}

func (i *interrupting) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(i.word)) {
		i.cancel()
	}
	return i.Buffer.Write(p)
}

func TestRunResume(t *testing.T) {
	dir := t.TempDir()
	args := []string{"run", "-o", dir, "-duration", "2s", "-pinned=false", "-threads", "1", "-workload", "txn", "-variant", "rwmutex,epoch", "-slices", "8"}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	log := interrupting{word: " 20% ", cancel: cancel} // of eight rounds one has been saved by then
	if code := xbench(ctx, args, new(bytes.Buffer), &log); code != exitInterrupted {
		t.Fatalf("exit code %d, %s", code, log.String())
	}
	file := resultFile(t, dir)
	partial, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	if !partial.Partial || len(partial.Rows) == 0 {
		t.Fatalf("partial %v, %d rows", partial.Partial, len(partial.Rows))
	}
	code, text, errors := command(t, "run", "-resume", file)
	if code != exitOK || !strings.Contains(text, file) {
		t.Errorf("exit code %d, %s", code, errors)
	}
	r, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	if r.Partial || strings.Join(r.Command, " ") != "xbench "+strings.Join(args, " ") || !r.Started.Equal(partial.Started) {
		t.Errorf("partial %v, begun %v with %q", r.Partial, r.Started, r.Command)
	}
	for _, row := range r.Rows {
		if len(row.Slices) != 8 {
			t.Errorf("%s: %d slices, want 8", row.Name(), len(row.Slices))
		}
	}

	if code, _, log := command(t, "run", "-resume", file); code != exitUsage || !strings.Contains(log, "is complete, there is nothing to go on with\n") {
		t.Errorf("a complete run: exit code %d, %q", code, log)
	}
	if code, _, log := command(t, "run", "-resume", file, "-quick", "-seed=3"); code != exitUsage || !strings.Contains(log, "leave out -quick -seed\n") {
		t.Errorf("with other flags: exit code %d, %q", code, log)
	}
	if code, _, log := command(t, "run", "-resume", filepath.Join(dir, "none.json")); code != exitUsage || strings.Count(log, "\n") != 1 {
		t.Errorf("no file: exit code %d, %q", code, log)
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	text = strings.Replace(string(raw), `"partial":false`, `"partial":true`, 1)
	for name, c := range map[string]struct {
		from, to, want string
		code           int
	}{
		"another machine": {`"governor":"` + r.Env.Governor + `"`, `"governor":"other"`, "was begun on another machine: governor: other, " + r.Env.Governor + "; start a new run here\n", exitEnvironment},
		"another command": {`"run",`, `"jump",`, "which is no xbench run: start a new one\n", exitUsage},
	} {
		changed := filepath.Join(t.TempDir(), "run.json")
		if err := os.WriteFile(changed, []byte(strings.Replace(text, c.from, c.to, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		if code, _, log := command(t, "run", "-resume", changed); code != c.code || !strings.HasSuffix(log, c.want) {
			t.Errorf("%s: exit code %d, %q; want %d and %q", name, code, log, c.code, c.want)
		}
	}
}
