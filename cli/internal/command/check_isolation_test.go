package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const literature = "../../../harness/isolation/testdata/"

func TestCheckIsolationFiles(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	for _, c := range []struct {
		args []string
		code int
		want []string // in the output, or, of code 2 and 4, in the one line of stderr
	}{
		{[]string{literature + "write-skew.txt"}, exitOK, []string{"3 transactions (3 committed)", "nothing that is forbidden", "keeps strict-read-committed, strict-snapshot-isolation\n", "allowed: G2-item: alice read bob = 1"}},
		{[]string{literature + "write-skew.txt", "-level", "serializable"}, exitFailed, []string{"ANOMALIES", "  G2-item\n    alice read bob = 1; bob wrote bob = 2 after that.\n", filepath.Join(out, "write-skew.html") + " shows it"}},
		{[]string{literature + "stale-read.txt"}, exitOK, []string{"keeps strict-read-committed, repeatable-read, snapshot-isolation, serializable"}},
		{[]string{literature + "stale-read.txt", "-level", "strict-serializable"}, exitFailed, []string{"G-single, real time"}},
		{[]string{literature + "elle.edn"}, exitFailed, []string{"5 transactions (4 committed)", "lost update", "T2 appended 5 to 34, and T1 appended 4 to 34 after that"}},
		{[]string{literature + "write-skew.txt", literature + "elle.edn"}, exitFailed, []string{"write-skew.txt: ", "elle.edn: "}},
		{[]string{literature + "long-fork.txt", literature + "long-fork.txt"}, exitFailed, []string{filepath.Join(out, "long-fork.html") + " shows it", filepath.Join(out, "long-fork-2.html") + " shows it"}},
		{[]string{literature + "dirty-write.txt"}, exitFailed, []string{"as a whole it keeps no level"}},
	} {
		code, stdout, stderr := command(t, append([]string{"check", "-isolation", "-o", out}, c.args...)...)
		if code != c.code || (code == exitFailed) != strings.Contains(stderr, "in "+c.args[0]) && len(c.args) == 1 {
			t.Errorf("%v: exit code %d, log %q", c.args, code, stderr)
		}
		contains(t, stdout, c.want...)
	}
	page, err := os.ReadFile(filepath.Join(out, "write-skew.html"))
	if err != nil || !strings.Contains(string(page), "rw bob") {
		t.Errorf("%v: %.200s", err, page)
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
		{[]string{"-isolation", at("mistake.txt")}, exitUsage, "mistake.txt:2:5: expected an operation: append, list"},
		{[]string{"-isolation", at("twice.txt")}, exitUsage, "twice.txt:3:5: version 1 of x is written by T1, too"},
		{[]string{"-isolation", at("cut.edn")}, exitUsage, "cut.edn:1:37: the file ends inside a vector"},
		{[]string{"-isolation", at("else.bin")}, exitUsage, `else.bin:1:1: expected "xidlab isolation 1" in the first line`},
		{[]string{"-isolation", at("none.txt")}, exitUsage, "no such file"},
		{[]string{"-isolation", at("none.edn")}, exitUsage, "none.edn: none of 0 transactions committed"},
		{[]string{"-isolation", at("aborted.txt")}, exitUsage, "aborted.txt: none of 1 transactions committed"},
		{[]string{"-isolation", dir}, exitUsage, "is a directory"},
		{[]string{"-isolation", literature + "write-skew.txt", "-level", "serialisable"}, exitUsage, `did you mean "serializable"`},
		{[]string{"-isolation", literature + "write-skew.txt", "-variant", "epoch"}, exitUsage, "-variant is for running transactions"},
		{[]string{"-isolation", literature + "elle.edn", "-o", at("a-file")}, exitFailed, "could not be written"},
		{[]string{"-level", "serializable"}, exitUsage, "-level is for -isolation"},
		{[]string{"-isolation", "-level", "serialisable"}, exitUsage, `did you mean "serializable"`},
		{[]string{"-isolation", "-workload", "registres"}, exitUsage, `did you mean "registers"`},
		{[]string{"-isolation", "-variant", "epohc"}, exitUsage, `did you mean "epoch"`},
		{[]string{"-isolation", "-duration", "0s"}, exitUsage, "checks nothing"},
		{[]string{"-isolation", "-threads", "4"}, exitUsage, "-threads has no meaning with -isolation"},
		{[]string{"-isolation", "-variant", "rwmutex", "-level", "serializable", "-duration", "1ns"}, exitEnvironment, "rwmutex at serializable did not show what it allows, or did not run"},
		{[]string{"-isolation", "-variant", "rwmutex", "-level", "read-committed", "-duration", "1ns"}, exitEnvironment, "rwmutex at read-committed did not show what it allows"},
	} {
		code, _, stderr := command(t, append([]string{"check"}, c.args...)...)
		if code != c.code || !strings.Contains(stderr, c.want) || strings.Count(stderr, "\n") != 1 {
			t.Errorf("%v: exit code %d, log %q; want %d and %q", c.args, code, stderr, c.code, c.want)
		}
	}
}

func TestCheckIsolation(t *testing.T) {
	code, stdout, stderr := command(t, "check", "-isolation", "-variant", "rwmutex", "-workload", "registers,lists", "-level", "serializable", "-duration", "600ms")
	if code != exitOK {
		t.Errorf("exit code %d, log %q", code, stderr)
	}
	contains(t, stdout, "VARIANT", "rwmutex  serializable", "none", "shows none of them")
	code, stdout, _ = command(t, "check", "-isolation", "-list")
	if code != exitOK || !strings.Contains(stdout, "savepoints") || !strings.Contains(stdout, "write skew") {
		t.Errorf("exit code %d:\n%s", code, stdout)
	}
}
