package command

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

const (
	literature = "../../../harness/internal/isolation/testdata/"
	jepsen     = literature + "jepsen/"
)

func TestCheckIsolationFiles(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	for _, c := range []struct {
		args []string
		code int
		want []string // in the output, or, of code 2 and 4, in the one line of stderr
	}{
		{[]string{literature + "write-skew.txt"}, exit.OK, []string{"3 transactions (3 committed)", "no forbidden anomaly", "satisfies strict-read-committed, strict-snapshot-isolation\n", "allowed: G2-item: alice read bob = 1"}},
		{[]string{literature + "write-skew.txt", "-level", "serializable"}, exit.Failed, []string{"ANOMALIES", "  G2-item\n    alice read bob = 1; bob wrote bob = 2 after that.\n", filepath.Join(out, "write-skew.html") + " shows it"}},
		{[]string{literature + "stale-read.txt"}, exit.OK, []string{"satisfies strict-read-committed, repeatable-read, snapshot-isolation, serializable"}},
		{[]string{literature + "stale-read.txt", "-level", "strict-serializable"}, exit.Failed, []string{"G-single, real time"}},
		{[]string{literature + "elle.edn"}, exit.Failed, []string{"5 transactions (4 committed)", "lost update", "T2 appended 5 to 34, and T1 appended 4 to 34 after that"}},
		{[]string{literature + "write-skew.txt", literature + "elle.edn"}, exit.Failed, []string{"write-skew.txt: ", "elle.edn: "}},
		{[]string{literature + "long-fork.txt", literature + "long-fork.txt"}, exit.Failed, []string{filepath.Join(out, "long-fork.html") + " shows it", filepath.Join(out, "long-fork-2.html") + " shows it"}},
		{[]string{jepsen + "register-stale.edn", "-level", "strict-serializable"}, exit.Failed, []string{"3 transactions", "strong-session-serializable\n", "  G-single, real time\n", "Inferred: :stock has version 10 before version 20"}},
		{[]string{jepsen + "register-stale.edn"}, exit.OK, []string{"no forbidden anomaly"}},
		{[]string{jepsen + "other-f.edn"}, exit.Failed, []string{"2 transactions (2 committed), 4 operations", "  G-single\n"}},
		{[]string{jepsen + "equal-times.edn", "-level", "strong-serializable"}, exit.Failed, []string{"3 transactions", "  G-single, real time\n"}},
		{[]string{jepsen + "per-process-index.edn", "-level", "strict-serializable"}, exit.Inconclusive, []string{"UNDECIDED", "line 3 repeats :index 1 of line 1"}},
		{[]string{jepsen + "zero.edn"}, exit.OK, []string{"3 transactions (3 committed), 4 operations", "strict-serializable\n"}},
		{[]string{jepsen + "history.json"}, exit.Failed, []string{"2 transactions (2 committed), 4 operations", "  G2-item\n"}},
		{[]string{jepsen + "session.edn", "-level", "strong-session-snapshot-isolation"}, exit.Failed, []string{"3 transactions", "  G-single, process order\n    Process 0 ran T0 before T1.\n"}},
		{[]string{literature + "phantom.txt", "-level", "strict-repeatable-read"}, exit.Inconclusive, []string{"UNDECIDED", "satisfies read-committed, repeatable-read\n", "undecided: strong-session-read-committed, strong-session-repeatable-read: the history does not say when"}},
		{[]string{literature + "phantom.txt", literature + "elle.edn", "-level", "strict-repeatable-read"}, exit.Failed, []string{"UNDECIDED", "ANOMALIES"}},
		{[]string{literature + "dirty-write.txt"}, exit.Failed, []string{"the history satisfies no level"}},
	} {
		code, stdout, stderr := command(t, append([]string{"check", "-isolation", "-o", out}, c.args...)...)
		if code != c.code || (code == exit.Failed) != strings.Contains(stderr, "in "+c.args[0]) && len(c.args) == 1 {
			t.Errorf("%v: exit code %d, log %q", c.args, code, stderr)
		}
		contains(t, stdout, c.want...)
	}
	page, err := os.ReadFile(filepath.Join(out, "write-skew.html"))
	if err != nil || !strings.Contains(string(page), "rw bob") {
		t.Errorf("%v: %.200s", err, page)
	}
}

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var b strings.Builder
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, text); err != nil || w.Close() != nil {
		t.Fatal("cannot compress", err)
	}
	return b.String()
}

// TestCheckIsolationInputs: compressed files, standard input, skipped operations and control characters.
func TestCheckIsolationInputs(t *testing.T) {
	const garbage = `{"type": "ok", "value": [["r", "\u001b[2J<b>", 1]]}`
	packed := gzipped(t, "\ufeff"+garbage)
	dir := inDir(t, map[string]string{
		"h.json.gz":   packed,
		"cut.gz":      packed[:len(packed)-9],
		"zeros.gz":    gzipped(t, string(make([]byte, 1<<20))),
		"twice":       `{"type": "ok", "value": [["w", "\u001b", 1], ["w", "\u001b", 1]]}`,
		"other.edn":   testfile.Read(t, "../../../harness/internal/isolation/testdata/jepsen/other-ops.edn"),
		"table.txt":   "0\t:invoke\t:txn\t[[:append 3 1]]\n",
		"nemesis.txt": ":nemesis  :info  :start  nil\n",
		"skip.edn":    "{:type :ok, :value [[:w 1 2]]}\n{:type :ok, :f :cas, :value [2 3]}",
	})
	stdin, err := os.Open(filepath.Join(dir, "h.json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	defer func(old *os.File) { os.Stdin = old }(os.Stdin)
	os.Stdin = stdin
	for _, c := range []struct {
		file string
		code int
		want string
	}{
		{"h.json.gz", exit.Failed, `T0 read version 1 of \x1b[2J<b>, which no transaction wrote.`},
		{"-", exit.Failed, "stdin.html shows it"},
		{"cut.gz", exit.Usage, "cut.gz: the compressed file is truncated"},
		{"zeros.gz", exit.Usage, "or a Jepsen history in EDN or JSON"},
		{"other.edn", exit.Usage, "other.edn:4:1: these operations are not those that process 1 invoked in line 3"},
		{"table.txt", exit.Usage, "check the history.edn that Jepsen stores beside it"},
		{"nemesis.txt", exit.Usage, "check the history.edn"},
		{"twice", exit.Usage, `version 1 of \x1b is also written`},
		{"skip.edn", exit.Inconclusive, "UNDECIDED\n  skipped: 1 client operation whose :value is not a transaction, the first on line 2\n  undecided: "},
	} {
		file := c.file
		if file != "-" {
			file = filepath.Join(dir, file)
		}
		code, stdout, stderr := command(t, "check", "-isolation", "-o", dir, file)
		if all := stdout + stderr; code != c.code || !strings.Contains(all, c.want) || strings.Contains(all, "\x1b") || strings.Count(stderr, "\n") != 1 {
			t.Errorf("%s: exit code %d, output %q; want %d and %q", c.file, code, all, c.code, c.want)
		}
	}
	if page, err := os.ReadFile(filepath.Join(dir, "h.html")); err != nil || !strings.Contains(string(page), "&lt;b&gt;") || strings.Contains(string(page), "<b>") {
		t.Errorf("%v: the key is not escaped in %s", err, page)
	}
}

func TestCheckIsolationBadInput(t *testing.T) {
	dir := inDir(t, map[string]string{
		"mistake.txt": "xidlab isolation 1\nT1: wrote x 1\n",
		"cut.edn":     "[{:type :ok, :value [[:append 1 2]]}",
		"twice.txt":   "xidlab isolation 1\nT1: write x 1\nT2: write x 1\n",
		"else.bin":    "\x00\x01\x02\x03",
		"a-file":      "",
		"none.edn":    "{:type :ok, :process 0, :f :read, :value nil}",
		"aborted.txt": "xidlab isolation 1\nT1 aborted: write x 1\n",
	})
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"-isolation", at("mistake.txt")}, exit.Usage, "mistake.txt:2:5: expected an operation: append, list"},
		{[]string{"-isolation", at("twice.txt")}, exit.Usage, "twice.txt:3:5: version 1 of x is also written by T1"},
		{[]string{"-isolation", at("cut.edn")}, exit.Usage, "cut.edn:1:37: the file ends inside a vector"},
		{[]string{"-isolation", at("else.bin")}, exit.Usage, `else.bin:1:1: expected "xidlab isolation 1" in the first line`},
		{[]string{"-isolation", at("none.txt")}, exit.Usage, noSuchFile},
		{[]string{"-isolation", at("none.edn")}, exit.Usage, "none.edn: none of 0 transactions committed"},
		{[]string{"-isolation", at("aborted.txt")}, exit.Usage, "aborted.txt: none of 1 transactions committed"},
		{[]string{"-isolation", dir}, exit.Usage, readError(dir)},
		{[]string{"-isolation", literature + "write-skew.txt", "-level", "serialisable"}, exit.Usage, `did you mean "serializable"`},
		{[]string{"-isolation", literature + "write-skew.txt", "-variant", "epoch"}, exit.Usage, "-variant applies only to running transactions"},
		{[]string{"-isolation", literature + "elle.edn", "-o", at("a-file")}, exit.Failed, "could not be written"},
		{[]string{"-level", "serializable"}, exit.Usage, "-level requires -isolation"},
		{[]string{"-isolation", "-level", "serialisable"}, exit.Usage, `did you mean "serializable"`},
		{[]string{"-isolation", "-workload", "registres"}, exit.Usage, `did you mean "registers"`},
		{[]string{"-isolation", "-variant", "epohc"}, exit.Usage, `did you mean "epoch"`},
		{[]string{"-isolation", "-duration", "0s"}, exit.Usage, "checks nothing"},
		{[]string{"-isolation", "-threads", "4"}, exit.Usage, "-threads has no meaning with -isolation"},
		{[]string{"-isolation", "-variant", "rwmutex", "-level", "serializable", "-duration", "1ns"}, exit.Environment, "rwmutex at serializable did not run, or an expected anomaly did not occur"},
		{[]string{"-isolation", "-variant", "rwmutex", "-level", "read-committed", "-duration", "1ns"}, exit.Environment, "rwmutex at read-committed did not run, or an expected anomaly did not occur"},
	} {
		code, _, stderr := command(t, append([]string{"check"}, c.args...)...)
		if code != c.code || !strings.Contains(stderr, c.want) || strings.Count(stderr, "\n") != 1 {
			t.Errorf("%v: exit code %d, log %q; want %d and %q", c.args, code, stderr, c.code, c.want)
		}
	}
}

func TestCheckIsolation(t *testing.T) {
	code, stdout, stderr := command(t, "check", "-isolation", "-variant", "rwmutex", "-workload", "registers,lists", "-level", "serializable", "-duration", "600ms")
	if code != exit.OK {
		t.Errorf("exit code %d, log %q", code, stderr)
	}
	contains(t, stdout, "VARIANT", "rwmutex  serializable", "none", "shows no anomaly")
	code, stdout, _ = command(t, "check", "-isolation", "-list")
	if code != exit.OK || !strings.Contains(stdout, "savepoints") || !strings.Contains(stdout, "write skew") {
		t.Errorf("exit code %d:\n%s", code, stdout)
	}
}

func TestHistoryWithoutLevelIsSerializable(t *testing.T) {
	dir := inDir(t, map[string]string{"lost.txt": "xidlab isolation 1\nT1: read x initial, write x 1\nT2: read x initial, write x 2\n"})
	if code, out, _ := command(t, "check", "-isolation", "-o", dir, filepath.Join(dir, "lost.txt")); code != exit.Failed || !strings.Contains(out, "(serializable)") {
		t.Errorf("exit code %d: %s", code, out)
	}
}

func TestJepsenHistoryNeedsTheFlag(t *testing.T) {
	dir := inDir(t, map[string]string{"h.edn.gz": gzipped(t, "{:type :ok}")})
	for _, file := range []string{literature + "elle.edn", jepsen + "history.json", filepath.Join(dir, "h.edn.gz")} {
		if code, _, log := command(t, "check", file); code != exit.Usage || !strings.Contains(log, "add -isolation") {
			t.Errorf("%s: exit code %d: %s", file, code, log)
		}
	}
}
