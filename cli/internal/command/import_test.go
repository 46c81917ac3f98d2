package command

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

const logs = "../../../harness/trace/pglog/testdata/"

func useAsStdin(t *testing.T, f *os.File) {
	old := os.Stdin
	os.Stdin = f
	t.Cleanup(func() { os.Stdin = old; f.Close() })
}

func TestImportRecognisesFormats(t *testing.T) {
	want, _ := succeed(t, "import", "pg-csvlog", logs+"reference.csv", "-dump")
	_, want, _ = strings.Cut(want, "\n")
	f, err := os.Open(logs + "packed.csv.zst")
	if err != nil {
		t.Fatal(err)
	}
	useAsStdin(t, f)
	for _, args := range [][]string{{logs + "jsonlog.json"}, {"-"}, {"pg-csvlog", logs + "stderr.log", "-prefix", "%m [%p] %u@%d "}} {
		out, _ := succeed(t, append([]string{"import", "-dump"}, args...)...)
		if _, got, _ := strings.Cut(out, "\n"); strings.ReplaceAll(got, " 16225 ", " 6b2da4f1.3f61 ") != want {
			t.Errorf("%q:\n%s", args, out)
		}
	}
}

// In the release, -o - names a file.
func TestImportToFileNamedDash(t *testing.T) {
	log := testfile.Read(t, logs+"reference.csv")
	t.Chdir(t.TempDir())
	testfile.Write(t, "a.csv", log)
	succeed(t, "import", "pg-csvlog", "a.csv", "-o", "-")
	if !strings.HasPrefix(testfile.Read(t, "-"), "xidtrace") {
		t.Error("the file - is no trace")
	}
}

func TestImportKeepsTextInert(t *testing.T) {
	log := filepath.Join(t.TempDir(), "a.log")
	testfile.Write(t, log, "2026-03-01 10:00:00.000 UTC [1] LOG:  statement: select * from \"\x1b[2J\n\t0.1 1 tx9 commit\"\n")
	if out, _ := succeed(t, "import", log, "-dump"); !strings.Contains(out, `read \x1b[2J\n0.1 1 tx9 commit`) {
		t.Errorf("%q", out)
	}
}

const oldTrace = "xidtrace\x01old"

func TestImportedTraceIsPrivate(t *testing.T) {
	output := filepath.Join(t.TempDir(), "a.trace")
	testfile.Write(t, output, oldTrace)
	succeed(t, "import", logs+"savepoint-error.csv", "-o", output)
	if info, err := os.Stat(output); err != nil || runtime.GOOS != "windows" && info.Mode() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
}

func TestFailedImportKeepsTheOutput(t *testing.T) {
	output := filepath.Join(t.TempDir(), "old.trace")
	testfile.Write(t, output, oldTrace)
	if code, _, log := command(t, "import", logs+"long-statement.csv.gz", "-max-record", "1", "-o", output); code != exit.Usage || !strings.Contains(log, "limit of 1 MiB; raise -max-record") {
		t.Errorf("exit code %d: %s", code, log)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	useAsStdin(t, r)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if code, _, log := testInvocation(nil, nil).capture(ctx, "import", "-", "-o", output); code != exit.Interrupted {
		t.Errorf("while standard input blocks: exit code %d: %s", code, log)
	}
	if got := testfile.Read(t, output); got != oldTrace {
		t.Errorf("the output was replaced by %q", got)
	}
}

func TestImportOrder(t *testing.T) {
	const entry = `{"timestamp":"2026-03-01T10:00:00Z","textPayload":"2026-03-01 10:00:00 UTC [1] LOG:  statement: %s"}` + "\n"
	log := filepath.Join(t.TempDir(), "a.json")
	testfile.Write(t, log, fmt.Sprintf(entry+entry, "commit", "begin"))
	if _, said := succeed(t, "import", log, "-dump"); !strings.Contains(said, "warning: 1 entries") || !strings.Contains(said, "-order newest-first") {
		t.Error(said)
	}
	if out, said := succeed(t, "import", log, "-dump", "-order", "newest-first"); !strings.Contains(out, "tx0 commit") || strings.Contains(said, "-order") {
		t.Error(out, said)
	}
}

func TestImportWithoutTemporaryFolder(t *testing.T) {
	const statement = "2026-03-01 10:00:00.000 UTC [1] LOG:  statement: select 1 -- "
	dir := t.TempDir()
	log := filepath.Join(dir, "a.csv")
	testfile.Write(t, log, "message\n"+statement+strings.Repeat("x", 9<<20)+"\n")
	t.Setenv("TMPDIR", filepath.Join(dir, "missing"))
	t.Setenv("TMP", filepath.Join(dir, "missing"))
	if code, _, said := command(t, "import", log, "-dump"); code != exit.OK {
		t.Errorf("exit code %d: %s", code, said)
	}
}
