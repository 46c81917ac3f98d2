package repo

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// A shell runs a user's commands in a folder outside the clone.
type shell struct {
	*testing.T
	dir string
	env []string
}

// expect checks a command's exit code, and that its output matches every pattern.
func (s shell) expect(line string, code int, patterns ...string) string {
	s.Helper()
	cmd := exec.CommandContext(s.Context(), "sh", "-c", line)
	cmd.Dir, cmd.Env = s.dir, slices.Concat(os.Environ(), s.env)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		s.Fatalf("%s: %v, want exit code %d\n%s", line, err, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			s.Errorf("%s: no %s in:\n%s", line, pattern, out)
		}
	}
	return string(out)
}

// manager writes the example into a folder, with pairs of old and new text replaced.
func (s shell) manager(folder string, edits ...string) (source string) {
	s.Helper()
	return s.write(filepath.Join(folder, "mine.go"), testfile.Read(s.T, "example/mine/mine.go"), edits...)
}

// write makes a file from a text, with pairs of old and new text replaced. It returns the content.
func (s shell) write(name, text string, edits ...string) string {
	s.Helper()
	for edit := range slices.Chunk(edits, 2) {
		if !strings.Contains(text, edit[0]) {
			s.Fatalf("%s has no %q", name, edit[0])
		}
		text = strings.Replace(text, edit[0], edit[1], 1)
	}
	testfile.Write(s.T, filepath.Join(s.dir, name), text)
	return text
}

// besideClone returns an empty folder, with XIDLAB set to the path of this clone.
func besideClone(t *testing.T) shell {
	clone, err := os.Getwd()
	dir := filepath.Join(t.TempDir(), "my module")
	if err := errors.Join(err, os.Mkdir(dir, 0o777)); err != nil {
		t.Fatal(err)
	}
	return shell{t, dir, []string{"XIDLAB=" + clone, "GOWORK=off"}}
}

// exampleModule copies the example.
func exampleModule(t *testing.T) shell {
	s := besideClone(t)
	s.manager("mine")
	for _, name := range []string{"go.mod", "go.sum"} {
		testfile.Write(t, filepath.Join(s.dir, name), testfile.Read(t, name))
	}
	s.expect(`go mod edit -module=example.com/mvcc -droptool=golang.org/x/perf/cmd/benchstat \
		-require=xidlab@v0.0.0 -replace=xidlab="$XIDLAB"`, 0)
	return s
}

const ownDesign = "docs/your-design.md"

// install adds xidlab to a new module with the manual's commands, and copies the example.
func (s shell) install() {
	s.expect("set -e; "+block(s.T, testfile.Read(s.T, ownDesign), "sh", 0), 0)
	s.manager("mine")
}

// followManual runs the commands of the page "Your own design" on the files that it names.
func (s shell) followManual() {
	page := testfile.Read(s.T, ownDesign)
	s.expect("set -e; "+block(s.T, page, "sh", 0), 0)
	for _, file := range regexp.MustCompile(`\(\.\./(example/\S+)\) to\s`+"`(.*?)`").FindAllStringSubmatch(page, -1) {
		testfile.Write(s.T, filepath.Join(s.dir, file[2]), testfile.Read(s.T, file[1]))
	}
	want := []string{`^ok\s+example.com/mvcc/mine`, `5 passed, 0 failed(?s:.*)\nPASS`, `\nPASS`, `throughput of mine`, `report.html`}
	for i, line := range slices.Collect(strings.Lines(block(s.T, page, "sh", 1))) {
		s.expect(shortenedForSessions(line), 0, want[i])
	}
}

// followManualInFull runs them on the example of the full interface.
func (s shell) followManualInFull() {
	s.install()
	want := [][]string{
		{`no test files`},
		{`mine: conformance suite: [1-9]\d* passed, 0 failed`, `skipped for lack of (?s:.*)core.Retainer`},
		{`mine`, `complete`, `Not checked: mine: whether the vacuum keeps`},
		{`rwmutex +sharded +epoch +mine\n`, `Warning: mine lacks Retainer`, `leaves\s+out\s+retain`},
		{`report.html`},
	}
	if testsize.Long() { // all workloads, and so a scorecard
		want[3] = []string{`\nmine +\S+ +\S+ +grows\n`, `mine does not run .*core.Retainer`}
	}
	for i, line := range slices.Collect(strings.Lines(block(s.T, testfile.Read(s.T, ownDesign), "sh", 1))) {
		s.expect(shortened(line), 0, want[i]...)
	}
	s.expect("go tool benchstat -col /variant results/*/*.bench", 0, `mine`)
}

func TestExample(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := besideClone(t)
	s.followManualInFull()
	s.expect("cat report.html", 0, `keeps a commit log in one slice`, `\d+ conformance checks`, `-save results -with ./mine`)
	if testsize.Long() { // the terminal shows only the first caveats
		s.expect("cat report.html", 0, `mine\s+lacks\s[^:]*Retainer`)
	}
	s.expect(shortened("go tool xbench run -with ./mine -variant procarray,mine -plots=false"), 0)
	s.expect("go tool xbench compare procarray mine -row Txn -margin 1000 | cat", 0, `B +mine`, `model of a design`)

	// The saved checks do not cover edited code, and its prints stay out of the JSON.
	s.manager("mine", `"sync"`, `"sync"; "fmt"`, "return &Manager", "fmt.Println(1)\n\treturn &Manager")
	s.expect(shortened("go tool xbench run -with ./mine -variant mine -json -plots=false")+" 2>/dev/null", 0, `^\{`)
	s.expect("go tool xbench report && cat report.html", 0, `the code has changed since the saved check`)

	// With a parameter, Begin writes under a read lock.
	source := s.manager("internal/racy", "m.mu.Lock()\n\tdefer m.mu.Unlock()",
		"if m.Shared { m.mu.RLock(); defer m.mu.RUnlock() } else { m.mu.Lock(); defer m.mu.Unlock() }",
		"type Manager struct {", "type Options struct{ Shared bool }\ntype Manager struct {\nOptions",
		"func New()", "func New(o Options)", "return &Manager{", "return &Manager{Options: o, ")
	before, _, _ := strings.Cut(source, "m.log = append")
	place := fmt.Sprintf(`mine\.go:%d\b`, 1+strings.Count(before, "\n"))
	out := s.expect("go tool xbench explore -with ./internal/racy -variant racy/shared=false,true -progress=false "+
		"-program 'Begin || Begin'", 1, `data race`, place, `1 of 2 searches found a violation, in racy/shared=true`)
	s.expect(regexp.MustCompile(`go tool xbench .*-replay .*`).FindString(out), 1, `data race`, place)

	s.manager("fatal", "m.mu.Lock()\n", "")
	s.expect("go tool xbench check -with ./fatal -variant fatal -save results", 1, `(^|\n)fatal error: sync: .*\n  in fatal.*Begin \(mine\.go:\d+\)\n\nsaved .*\nxbench check: fatal crashed at .*mine\.go:\d+ .*\nFAIL: fatal crashed .*\n$`)
	s.expect("go tool xbench report", 0, `Excluded .*: fatal`)

	const sessionsOnly = "package only\nimport \"xidlab/variants/hekaton\"\nfunc New() *hekaton.Manager { return hekaton.New() }\n"
	testfile.Write(t, filepath.Join(s.dir, "only", "only.go"), sessionsOnly)
	// A design may have the name of a sessions-only model.
	s.expect("go tool xbench check -with hekaton=./only -variant osic,hekaton -duration 400ms", 0, `hekaton: conformance suite: 7 passed`, `PASS.* of 2 variants`)

	s.manager("outside", `"sync"`, `"sync"; "os"`, "m.csn++", "m.csn++; os.Getpid()")
	const outside = "go tool xbench explore -with ./outside -progress=false -program "
	const cause = `.*outside/mine\.go:\d+: os.Getpid`
	s.expect(outside+"snapshot", 2, `note: `+cause, `xbench explore: `+cause, `\nNO VERDICT`)
	s.expect(outside+"'Begin || Begin' -variant outside", 0, `\nPASS`) // no search reaches that call
}

// oldLibrary has an old language version, a go:linkname, and an obstacle that only Pid reaches.
const oldLibrary = `//go:build go1.16

package old

import ("log"; "os"; _ "unsafe")

//go:noescape
//go:linkname nanotime runtime.nanotime
func nanotime() int64

var stamps = []int64{0}

func Stamp() { for i, last := range stamps { stamps[i] = last + nanotime() } }
func Pid() int { return os.Getpid() }

type logger struct{ *log.Logger }

func Fatal() { log.Fatalln("stale", "reader") }
func Recovered() { defer func() { recover() }(); logger{log.Default()}.Fatalf("mark %d", 7) }
func Exit() { os.Exit(3) }
`

func TestExploreLibraries(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	testfile.Write(t, filepath.Join(s.dir, "old/go.mod"), "module old\ngo 1.16\n")
	testfile.Write(t, filepath.Join(s.dir, "old/old.go"), oldLibrary)
	s.expect("go mod edit -require=old@v0.0.0 -replace=old=./old && cp go.mod before", 0)
	s.manager("grouped", `"sync"`, `"sync"; "old"; "golang.org/x/sync/errgroup"`,
		"m.csn++", "var g errgroup.Group; g.Go(func() error { m.csn++; old.Stamp(); return nil }); g.Wait()",
		"func New()", "func New() (*Manager, error) { return open(), nil }\nfunc open()")
	s.manager("racy", `"sync"`, `"sync"; "old"`, "m.csn++", "m.csn++; go old.Stamp()")
	s.manager("reaches", `"sync"`, `"sync"; "old"`, "m.csn++", "m.csn++; old.Pid()")
	s.manager("refused", `"sync"`, `"sync"; "os"`, "func New()", "var _ = os.Getpid()\nvar _ = os.Getuid()\nfunc New()")
	s.manager("sized", "m.csn++", "m.csn++; wide <- 1; if len(m.log) >= 64 { panic(1) }; if 2 > len(m.log) { panic(2) }; narrow := make(chan int, 1); narrow <- 1",
		"func New()", "var wide chan int\nfunc New() *Manager { wide = make(chan int, 9); return open() }\nfunc open()")
	s.expect("go tool xbench explore -with ./grouped,./racy,./reaches,./refused,./sized -variant grouped,racy,reaches,refused,sized -progress=false "+
		"-save results -program 'x=Begin y=Begin; Commit(x) || Commit(y)'", 1,
		`sized: no search filled channel wide \(mine\.go:\d+\), len\(m\.log\) >= 64 \(mine\.go:\d+\), so`,
		`grouped, racy, reaches and sized: whether the vacuum keeps`,
		`FAIL: 1 of 4 searches found a violation, in racy\.`, `\nFAIL: .* Not checked: refused\n$`, `racy: data race.*old\.go:13`, `reaches .*no verdict: old/old\.go:14: os\.Getpid`,
		`not searched: refused\n  refused/mine\.go:\d+: os\.Getpid.*\n  refused/mine\.go:\d+: os\.Getuid`)
	s.expect("cmp go.mod before && go tool xbench report results/*/*.json && cat report.html", 0, `data race: D reads stamps`)

	for _, call := range []string{"Fatal", "Recovered", "Exit"} {
		s.manager(call, `"sync"`, `"sync"; "old"`, "m.csn++", "m.csn++; old."+call+"()")
	}
	s.expect("go tool xbench explore -with ./Fatal,./Recovered,./Exit -variant Fatal,Recovered,Exit -progress=false "+
		"-program 'x=Begin; Commit(x) || Begin'", 1, `log.Fatalln: stale reader\n.*old\.go:18.*\n.*mine\.go:\d+`,
		`log.Fatalf: mark 7\n.*old\.go:19`, `os.Exit\(3\)\n.*old\.go:20`, `thread +call +step`)
}

func TestUnusablePackages(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	s.manager("nameless", "func New(", "func Open(")
	s.manager("broken", "m.csn++", "m.cns++")
	s.manager("partial", "Ordered()", "Sorted()")
	s.manager("sized", "New()", "New(size int)")
	s.manager("value", "*Manager {\n\treturn &", "Manager {\n\treturn ")
	s.manager("command", "package mine", "package main")
	s.manager("epoch")
	s.manager("stamps", "Ordered()", "StartRead()")
	for folder, edit := range map[string][2]string{
		"single": {"(txn, xid uint64) {", "(xid uint64) { panic(0) }\nfunc (e *Engine) begin() (txn, xid uint64) {"},
		"taken":  {") Snapshot() Snapshot", ") Take() Snapshot"},
		"blind":  {") Sees(s Snapshot, xid uint64)", ") Visible(s Snapshot, xid uint64)"},
	} {
		source := strings.Replace(testfile.Read(t, "example/starter/engine.go"), edit[0], edit[1], 1)
		testfile.Write(t, filepath.Join(s.dir, folder, "engine.go"), source)
	}
	s.env = append(s.env, "XBENCH="+strings.TrimSpace(s.expect("go tool -n xbench >/dev/null 2>&1; go tool -n xbench", 0)))
	for args, want := range map[string]string{
		"run -with ./nameless":              `package mine has no New: add func New`,
		"gate -base HEAD -with ./partial":   `does not implement core.Manager: add the method Ordered\(\) bool`,
		"list -with ./sized":                `mine.go:\d+: the type of New is func\(size int\)`,
		"list -with ./stamps":               `does not implement timestamp.Engine: change the method to Commit\(apply func\(ts uint64\)\)`,
		"list -with ./single":               `xids.Engine: change the method to Begin\(\) \(txn uint64, xid uint64\)`,
		"list -with ./taken":                `xids.Engine: add the method Snapshot\(\) starter.Snapshot`,
		"list -with ./blind":                `xids.Engine: add the method Sees\(s starter.Snapshot, xid uint64\) bool`,
		"list -with ./value":                `let New return \*mine.Manager`,
		"explore -with ./command":           `package main cannot be imported`,
		"run -with ./epoch":                 `"epoch" is taken.*NAME=PACKAGE`,
		"run -with 'a b=./mine'":            `"a b" cannot be a variant name`,
		"run -with ./absent":                `there is no folder`,
		"run -with mine/mine.go":            `is a file`,
		"run -with ./...":                   `name each package`,
		"check -with ./mine -variant epoch": `leaves out everything that -with adds`,
		"run -variant mine":                 `-with PACKAGE adds your own`,
	} {
		s.expect(`"$XBENCH" `+args, 2, `^xbench \w+: .*`+want+`.*\n$`)
	}
	s.expect(`"$XBENCH" check -with ./broken`, 2, `\n\| broken/mine.go:\d+:\d+: m.cns undefined.*\nxbench check: .*does not compile.*\n$`)
	for _, args := range []string{"explore -variant rwmutex", "run -with ./mine", "predict -with ./mine"} {
		s.expect(`GOMODCACHE="$PWD/none" GOPROXY=off "$XBENCH" `+args, 4, `cannot be downloaded .*go mod download\n`)
	}
	s.expect(`PATH= "$XBENCH" run -with ./mine`, 4, `there is no go command`)
	// Without the tool line, go.mod lacks the modules of xbench, which adds them to a copy.
	s.manager("typo", `"sync"`, `"sync"; _ "example.com/mvcc/absent"`)
	s.expect(`printf 'module example.com/mvcc\ngo 1.26.0\nrequire xidlab v0.0.0\nreplace xidlab => "%s"\n' "$XIDLAB" >go.mod`, 0)
	s.expect(`: >go.sum; GOMODCACHE="$PWD/none" GOPROXY=off "$XBENCH" run -with ./mine`, 4, `cannot be downloaded`)
	s.expect(`cp "$XIDLAB/go.sum" . && GOPROXY=off "$XBENCH" run -with ./typo`, 2, `(?s)mvcc/absent.*does not compile`)
	s.expect(`rm go.sum && echo 'module other' >go.mod && "$XBENCH" run -with ./mine`, 2, `does not require a current xidlab: run go mod edit`)
}
