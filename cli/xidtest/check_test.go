package xidtest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xidlab/example/starter"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testtext"
)

var fixture string

// The String of this flag does not give its value.
func init() {
	flag.Func("fixture", "the test that TestFixture runs", func(name string) error { fixture = name; return nil })
}

// An ending engine calls end in its thousandth commit.
type ending struct {
	*starter.Engine
	commits *atomic.Int64
	end     func()
}

func (e ending) Commit(txn uint64) {
	if e.commits.Add(1) == 1000 {
		e.end()
	}
	e.Engine.Commit(txn)
}

func endingWith(end func()) func() ending {
	commits := new(atomic.Int64)
	return func() ending { return ending{starter.New(), commits, end} }
}

// A crowded engine fails only in the scale check.
type crowded struct {
	*starter.Engine
	crashes bool // and its horizon is wrong
}

func (c crowded) Horizon() uint64 {
	return map[bool]uint64{false: c.Engine.Horizon(), true: 1 << 50}[c.crashes]
}

func (c crowded) Snapshot() starter.Snapshot {
	if runtime.NumGoroutine() > 200 {
		if c.crashes {
			os.Exit(3)
		}
		panic("too many workers")
	}
	return c.Engine.Snapshot()
}

type misspelt struct{ *starter.Engine }

func (misspelt) HorizonLag() bool { return true }

// fixtures are tests that a user might write. Each has the patterns of its output.
var fixtures = map[string]struct {
	test func(*testing.T)
	want []string
}{
	"pass": {func(t *testing.T) {
		t.Chdir(os.TempDir())
		progressEvery = time.Millisecond
		t.Run("a (b|c)/d", func(t *testing.T) {
			Check(t, func() misspelt { fmt.Print("noise"); return misspelt{starter.New()} })
		})
		t.Run("a", func(t *testing.T) { t.Log("other test") })
	}, []string{`check_test.go:\d+: PASS: .* 256 workers(?s:.*)a\s+reader\s+\(5000\)`, `\n +Not checked: `,
		`s: (\d+ %: \w|building)`, `4096\s+readers\s+with\s+4096\s+writers`,
		`has a method HorizonLag\(\)`, `\nPASS\n$`}},
	"wrong": {func(t *testing.T) { Check(t, enginetest.Xids{Bug: enginetest.OldestActive}.New) },
		[]string{`\n +FAIL: Horizon\(\) returned`, `go test \S+xidtest -run '\^TestFixture\$' .*-fixture wrong -- operand repeats`,
			`\nFAIL\n$`}},
	"crowded": {func(t *testing.T) { Check(t, func() crowded { return crowded{starter.New(), false} }) },
		[]string{`too many workers`, `scale\s+check`, `\nFAIL\n$`}},
	"hidden": {func(t *testing.T) { Check(t, func() crowded { return crowded{starter.New(), true} }) },
		[]string{`FAIL: Horizon\(\) returned`, `FAIL: the engine ended the process .*exit status 3`}},
	"fatal": {func(t *testing.T) { Check(t, endingWith(func() { t.Fatal("disk full") })) },
		[]string{`disk full`, `as\s+t.Fatal\s+does`, `\nFAIL\n$`}},
	"crash": {func(t *testing.T) { Check(t, endingWith(func() { go panic("lost"); select {} })) },
		[]string{`panic: lost`, `FAIL: the engine ended the process`, `\nFAIL\n$`}},
	"exit": {func(t *testing.T) { Check(t, endingWith(func() { os.Exit(0) })) },
		[]string{`FAIL: the engine ended the process .*exit status 0`, `\nFAIL\n$`}},
	"error": {func(t *testing.T) { Check(t, endingWith(func() { t.Error("disk full") })) },
		[]string{`disk full`, `or failed the test`, `\nFAIL\n$`}},
	"parent": {func(t *testing.T) {
		t.Run("sub", func(sub *testing.T) { Check(sub, endingWith(func() { t.Error("disk full") })) })
	}, []string{`disk full`, `or failed the test`, `\nFAIL\n$`}},
	"shared": {func(t *testing.T) { e := starter.New(); Check(t, func() *starter.Engine { return e }) },
		[]string{`NO VERDICT: .*the same manager twice`, `\nFAIL\n$`}},
	"unfit": {func(t *testing.T) { Explore(t, func() int { return 0 }) },
		[]string{`check_test.go:\d+: NO VERDICT: int is not`, `\nFAIL\n$`}},
	"twice": {func(t *testing.T) {
		Check(t, enginetest.Options{}.New)
		Check(t, enginetest.Options{}.New)
	}, []string{`PASS: no violation`, `NO VERDICT: .* only once`, `\nFAIL\n$`}},
	"stuck": {func(t *testing.T) { Check(t, func() *starter.Engine { <-make(chan bool); return nil }) },
		[]string{`in the constructor: deadlock(?s:.*)check_test.go:\d+`, `\nFAIL\n$`}},
	"late": {func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		(&call{t, checkCall}).delegate(ctx)
	}, []string{`NO VERDICT: the -timeout of go test`, `\nFAIL\n$`}},
	"renamed": {func(t *testing.T) { t.Run(fmt.Sprint(os.Getpid()), func(t *testing.T) { Check(t, starter.New) }) },
		[]string{`NO VERDICT: a second process of this test did not reach the call`, `\nFAIL\n$`}},
}

// TestFixture does nothing unless TestOutputOfFixtures starts it.
func TestFixture(t *testing.T) {
	if fixture != "" {
		fixtures[fixture].test(t)
	}
}

//ci:skip race -- Its children take a minute there. TestGoTestWithVendorAndRace covers that build.
func TestOutputOfFixtures(t *testing.T) {
	for name, f := range fixtures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), os.Args[0],
				"-test.run", "^TestFixture$", "-test.v", "-test.short", "-test.fuzztime", "1s", "-fixture", name, "--", "operand")
			temp := t.TempDir()
			cmd.Env = append(os.Environ(), "TMPDIR="+temp, "GOTMPDIR="+temp)
			out, _ := cmd.CombinedOutput()
			testtext.Matches(t, string(out), f.want...)
			if regexp.MustCompile(`noise|\.history`).Match(out) || strings.Count(string(out), "FAIL: Horizon") > 1 {
				t.Errorf("the output has the engine's prints, a file, or a failure twice:\n%s", out)
			}
			if left, err := os.ReadDir(temp); len(left) > 0 || err != nil {
				t.Errorf("temporary files are left: %v, %v", left, err)
			}
		})
	}
}

func TestTheChildEndsBeforeTheTimeout(t *testing.T) {
	ctx, cancel := (&call{T: t}).context()
	defer cancel()
	own, limited := ctx.Deadline()
	if last, ok := t.Deadline(); limited != ok || ok && !own.Before(last) {
		t.Errorf("the child may run until %v, and the test until %v", own, last)
	}
}
