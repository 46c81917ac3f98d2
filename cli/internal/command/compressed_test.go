package command

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

// compress replaces a file as the gzip command does.
func compress(t *testing.T, file string) string {
	t.Helper()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(testfile.Read(t, file)))
	if err := errors.Join(err, w.Close(), os.Remove(file)); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, file+".gz", packed.String())
	return file + ".gz"
}

// TestCompressedResults: a command answers for a compressed file as for the original.
//
//ci:skip fallbacks -- It mostly draws or plans.
func TestCompressedResults(t *testing.T) {
	t.Chdir(t.TempDir())
	succeed(t, brief(base.ResultsDir, "-workload", "txn", "-variant", "rwmutex,epoch", "-plots=false")...)
	plain := resultFile(t, base.ResultsDir)
	bench := strings.TrimSuffix(plain, ".json") + ".bench"
	type answer struct {
		code     int
		out, log string
	}
	answers := func(file string) (all []answer) {
		for _, args := range [][]string{
			{"plot", "-kind", "throughput-txn"},
			{"plot", "-kind", "throughput-txn", file},
			{"plot", "-kind", "throughput-txn", bench},
			{"compare", "rwmutex", "epoch"},
			{"compare", "-in", file, "rwmutex", "epoch"},
			{"compare", file, file},
			{"report", "-o", "report.md"},
			{"report", "-o", "report.md", file},
			{"report", "-o", "report.md", plain},
			{"report", "-o", "report.md", filepath.Dir(file)},
		} {
			code, out, log := command(t, args...)
			if code == exit.Usage || code == exit.Environment {
				t.Errorf("%q: exit code %d: %s", args, code, log)
			}
			if args[0] == "report" {
				out += testfile.Read(t, "report.md")
			}
			asPlain := strings.NewReplacer(".json.gz", ".json")
			all = append(all, answer{code, asPlain.Replace(out), asPlain.Replace(log)})
		}
		return all
	}
	want := answers(plain)
	packed := compress(t, plain)
	for i, got := range answers(packed) {
		if got != want[i] {
			t.Errorf("command %d:\n%+v\nwant\n%+v", i, got, want[i])
		}
	}

	whole := testfile.Read(t, packed)
	testfile.Write(t, packed, whole[:len(whole)-4])
	for _, args := range [][]string{{"plot", packed}, {"compare", packed, packed}, {"report", packed}, {"run", "-resume", packed}} {
		if code, _, log := command(t, args...); code != exit.Usage || !strings.Contains(log, packed+" is damaged") {
			t.Errorf("%q, cut off: exit code %d: %s", args, code, log)
		}
	}
}

// TestCompressedRunIsNotResumed: a second resume of it would overwrite what the first has measured.
func TestCompressedRunIsNotResumed(t *testing.T) {
	dir := t.TempDir()
	succeed(t, brief(dir, "-workload", "txn", "-variant", "epoch", "-plots=false")...)
	plain := resultFile(t, dir)
	testfile.Write(t, plain, strings.Replace(testfile.Read(t, plain), `"partial":false`, `"partial":true`, 1))
	for _, name := range []string{compress(t, plain), plain} {
		if code, _, log := command(t, "run", "-resume", name); code != exit.Usage || !strings.Contains(log, "decompress it first") {
			t.Errorf("%s: exit code %d: %s", name, code, log)
		}
	}
}
