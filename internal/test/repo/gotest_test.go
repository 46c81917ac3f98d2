package repo

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// starterModule has the starter and its test in the folder engine. The edits apply to the engine.
func starterModule(t *testing.T, edits ...string) shell {
	s := exampleModule(t)
	s.write("engine/engine.go", testfile.Read(t, "example/starter/engine.go"), edits...)
	s.write("engine/xidlab_test.go", testfile.Read(t, "example/starter/xidlab_test.go"))
	return s
}

// busyMain does what a TestMain may do before the tests.
const busyMain = `package starter

import ("flag"; "fmt"; "os"; "os/exec"; "sync"; "testing"; "time"; _ "unsafe")

var slots = flag.Int("slots", 0, "")
var ticks struct{ sync.Mutex; n int }

//go:linkname nanotime runtime.nanotime
func nanotime() int64

func TestMain(m *testing.M) {
	fmt.Print("a line without its end")
	go func() { time.Sleep(time.Hour); panic("the watchdog has not slept") }()
	ticked := make(chan bool)
	go func() {
		for close(ticked); ; time.Sleep(time.Microsecond) { ticks.Lock(); ticks.n++; ticks.Unlock() }
	}()
	<-ticked
	if os.Getenv("XIDTEST_CALL") != "" {
		server := exec.Command("sleep", "3600")
		server.Stderr, server.ExtraFiles = os.Stderr, []*os.File{held()}
		server.Start()
	}
	os.Chdir("..")
	os.Setenv("HOME", os.DevNull)
	os.Exit(m.Run())
}

// held opens a pipe whose reader waits for all servers.
func held() *os.File { f, _ := os.OpenFile("../../held", os.O_WRONLY, 0); return f }

func Slots() int { return *slots }
`

// externalTest declares a timestamp engine in a test file. It fails if a flag or a tag does not reach a child.
const externalTest = `//go:build own && other

package starter_test

import (
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	starter "example.com/mvcc/internal/engine"
	"example.com/mvcc/mine"
	"xidlab/cli/xidtest"
)

type stamper struct { mu sync.Mutex; now uint64; racy bool }

func (s *stamper) EndRead(uint64) {}
func (s *stamper) StartRead() uint64 {
	if !s.racy { s.mu.Lock(); defer s.mu.Unlock() }
	return s.now
}
func (s *stamper) Commit(apply func(uint64)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	apply(s.now + 1)
	s.now++
	new(errgroup.Group).Wait()
}

func TestKinds(t *testing.T) {
	newStamper := func() *stamper { return &stamper{racy: starter.Slots() != 3} }
	t.Run("stamps (2)", func(t *testing.T) { t.Parallel(); xidtest.Check(t, newStamper); xidtest.Explore(t, newStamper) })
	t.Run("manager", func(t *testing.T) { t.Parallel(); xidtest.Explore(t, mine.New) })
	t.Run("racy", func(t *testing.T) { t.Parallel(); xidtest.Explore(t, func() *stamper { return &stamper{racy: true} }) })
}
`

func TestGoTestInABusyPackage(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	s.write("internal/engine/engine.go", "package starter\n")
	s.write("internal/engine/main_test.go", busyMain)
	s.write("internal/engine/kinds_test.go", externalTest)
	const test = "go test -v -short -tags own,other ./internal/engine -slots 3"
	s.expect("cp go.mod before; mkfifo held; cat held & exec 3>held; "+test+" 3>&-; code=$?; exec 3>&-; wait; exit $code", 1,
		`replay +go test example.com/mvcc/internal/engine -run \S+ -tags own,other -slots 3\n`,
		`--- PASS: TestKinds/stamps_\(2\)`, `--- PASS: TestKinds/manager`, `--- FAIL: TestKinds/racy`,
		`data race.*kinds_test\.go:\d+`, `PASS: no violation in \S+ executions(?s:.*)whether\s+the\s+vacuum\s+keeps`)
	s.expect("cmp go.mod before && find . -name '*.json' -o -name '*.html'", 0,
		`^./internal/engine/testdata/xidtest/TestKinds/racy/engine-\S+\.json\n$`)
}

// A pass that is not cached must not compile a downloaded library again.
func TestGoTestCompilesALibraryOnce(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := starterModule(t, `"sync"`, `"sync"; "golang.org/x/sync/errgroup"`, "type Engine", "var _ errgroup.Group\n\ntype Engine")
	s.write("../tool", "#!/bin/sh\necho \"$@\" >>\"$0.log\"\nexec \"$@\"\n")
	s.env = append(s.env, "GOFLAGS=-toolexec="+filepath.Join(s.dir, "../tool"))
	const test = "go test -short -count 1 -run Schedules ./engine"
	log := s.expect("chmod +x ../tool && "+test+" && rm ../tool.log && "+test+" && cat ../tool.log", 0, `/link `)
	if strings.Contains(log, "-p golang.org/x/sync/errgroup") {
		t.Errorf("the second run compiles errgroup:\n%s", log)
	}
}

func TestGoTestKeepsAFailure(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	const test, lock = "go test -short -run Schedules ./engine", "\te.mu.Lock()\n"
	race := []string{"e.xmins[e.xids[0]]++\n\treturn slices.Clone(e.xids)",
		"s := slices.Clone(e.xids)\n\te.mu.Unlock()\n" + lock + "\te.xmins[s[0]]++\n\treturn s"}
	s, starter := starterModule(t, race...), testfile.Read(t, "example/starter/engine.go")
	s.expect(test, 1, `switch +A pauses in Snapshot`, `saved +testdata/xidtest/TestSchedules/engine-`)

	s.write("engine/testdata/xidtest/TestSchedules/.DS_Store", "no schedule")

	// The schedule is outdated, and the package has another name.
	s.write("engine/engine.go", starter, append(race, "s := slices", "e.mu.Unlock()\n"+lock+"s := slices")...)
	s.expect("mv engine other && go test -short -run Schedules ./other; mv other engine", 0,
		`the stored schedule\s+no\s+longer`, `FAIL: the violation in testdata/\S+ still occurs`)

	s.write("engine/engine.go", starter)
	s.expect(test+" -v && ls engine/testdata/xidtest/TestSchedules/*.json", 0, `PASS: no violation`, `\n\S+json\n$`)

	// A timer keeps every search incomplete, so the outdated file cannot be settled.
	s.write("engine/engine.go", starter, `"sync"`, `"sync"; "time"`, "e.xmins[e.xids[0]]++",
		"time.AfterFunc(time.Millisecond, func() {}).Stop(); e.xmins[e.xids[0]]++")
	s.expect(test+" -v", 0, `PASS: no violation`, `no longer matches the code;(?s:.*)not\s+complete`)
	s.write("engine/testdata/xidtest/TestSchedules/broken.json", "{")
	s.expect(test, 1, `NO VERDICT: \S+broken.json is not a saved violation.*delete it`)
}

// Only the model checker's build has the file that changes, and that file is in another module of a workspace.
func TestGoTestCachesNoOutdatedPass(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := starterModule(t, `"sync"`, `"sync"; "sizes"`, "xid = e.xids", "sizes.Use(); xid = e.xids")
	const small = "//go:build sim\n\npackage sizes\n\nimport \"os\"\n\nfunc Use() { _ = os.Args[:0] }\n"
	s.write("../sizes/go.mod", "module sizes\ngo 1.26\n")
	s.write("../sizes/real.go", "//go:build !sim\n\npackage sizes\n\nfunc Use() {}\n")
	s.write("../sizes/small.go", small, "import \"os\"", "", "_ = os.Args[:0]", "")
	s.env = append(s.env, "GOWORK="+filepath.Join(s.dir, "../go.work"))
	// The go command caches no test that has read a file which is younger than two seconds.
	const test, age = "go test -short -run Schedules ./engine", "find .. -exec touch -t 202001010000 {} + && "
	s.expect("go work init . ../sizes && "+age+test+" && "+test, 0, `\(cached\)`)
	s.write("engine/testdata/xidtest/TestSchedules/broken.json", "{")
	s.expect(age+test, 1, `broken.json`)
	s.expect("rm -r engine/testdata && "+age+test+" && "+test, 0, `\(cached\)`)
	s.write("../sizes/small.go", small)
	s.expect(age+test, 1, `NO VERDICT: .*small\.go:7: os.Args .*: avoid the call`)
}

// Only the children make engines, and so read their settings.
func TestGoTestCachesNoPassOfOtherSettings(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := starterModule(t, `"sync"`, `"sync"; "os"`, "{ return &Engine{", `{
		if text, _ := os.ReadFile("settings"); len(text) > 0 || os.Getenv("BROKEN") != "" { panic("broken") }
		if _, err := os.Stat("flag"); err == nil { panic("broken") }
		return &Engine{`)
	const test, age = "go test -short -run Engine ./engine", "find . -exec touch -t 202001010000 {} + && "
	s.expect("touch engine/settings && "+age+test+" && "+test, 0, `\(cached\)`)
	s.expect("BROKEN=1 "+test, 1, `New fails with "broken"`)
	s.expect(age+test+" && touch engine/flag && "+age+"! "+test+" && rm engine/flag && "+age+test, 0, `New fails`)
	s.expect("echo 1 >engine/settings && "+age+test, 1, `New fails with "broken"`)
}

// Each of these builds shares little with the others, and takes a minute.
func TestGoTestWithVendorAndRace(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	if !testsize.Long() {
		t.Skip("compiles xidlab three more times: run with XIDLAB_LONG=1")
	}
	t.Parallel()
	s := starterModule(t)
	s.expect("go test -short -race -count 2 -cover ./engine", 0, `ok.*coverage: [1-9]`)
	s.write("engine/engine.go", testfile.Read(t, "example/starter/engine.go"), "e.mu.Lock()\n\tdefer e.mu.Unlock()", "")
	out := s.expect("go test -short -race -run Engine ./engine", 1, `Previous .*\n.*\n.*engine\.go`, `FAIL: the race detector`)
	if strings.Count(out, "DATA RACE") != 1 || strings.Count(out, "\n") > 60 {
		t.Errorf("the race is not printed once and briefly:\n%s", out)
	}
	s.expect("go mod edit -droptool=xidlab/cmd/xbench && go mod tidy && go mod vendor && "+
		"GOPROXY=off go test -short -run Schedules ./engine", 1, `data race.*engine\.go:\d+`)
	if _, err := os.Stat(filepath.Join(s.dir, "vendor", "gonum.org")); err == nil {
		t.Error("the test needs the plot library")
	}
}

// handleEngine knows its readers by handles, and imports a library that has assembly and no go line.
const handleEngine = `package engine

import ("sync"; "old")

type Engine struct { mu sync.Mutex; now uint64; Hook func(); Late func(apply func(uint64)) }
type reader struct{ ended bool }

func New() *Engine { return &Engine{Hook: func() {}} }
func Unused() { old.Log() }
func (e *Engine) StartRead() (*reader, uint64) { e.mu.Lock(); defer e.mu.Unlock(); return new(reader), e.now }
func (e *Engine) EndRead(r *reader) { if e.Hook(); r.ended { panic("twice") }; r.ended = true }
func (e *Engine) Commit(apply func(uint64)) { e.mu.Lock(); defer e.mu.Unlock(); e.now++; apply(e.now); if e.Late != nil { e.Late(apply) } }
`

const hookedTest = `package engine

import ("testing"; "time"; "old"; "xidlab/cli/xidtest")

func TestHooks(t *testing.T) {
	run := func(name string, hook func(*testing.T)) {
		t.Run(name, func(t *testing.T) { xidtest.Explore(t, func() *Engine { return &Engine{Hook: func() { hook(t) }} }) })
	}
	run("unused", func(*testing.T) {})
	run("log", func(*testing.T) { old.Start(func() {}); log() })
	run("fatal", func(t *testing.T) { t.Fatal("lost") })
	run("error", func(t *testing.T) { interface{ Error(...any) }(t).Error("disk full") })
	run("used", func(*testing.T) { old.Count() })
	run("watchdog", func(t *testing.T) { select { case <-time.After(time.Hour): t.Error("late"); default: } })
	t.Run("twice", func(t *testing.T) {
		late := func(apply func(uint64)) { select { case <-time.After(time.Hour): apply(1); default: } }
		xidtest.Explore(t, func() *Engine { return &Engine{Hook: func() {}, Late: late} })
	})
}

func log() { old.Log() }
`

func TestGoTestBesideAnOldLibrary(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	s.write("engine/engine.go", handleEngine)
	s.write("engine/engine_test.go", hookedTest)
	s.write("../old/go.mod", "module old\n")
	s.write("../old/old.s", "")
	s.write("../old/old.go", "package old\nimport \"os\"\nvar n int\nfunc fast()\nfunc Count() int { return n }\n"+
		"func Log() { Start(func() { os.Remove(\"\") }) }\nfunc Start(f func()) { go f() }\n")
	out := s.expect("go mod edit -require=old@v0.0.0 -replace=old=../old && go test -short -v ./engine", 1,
		`NO VERDICT: old/old.go:6: os.Remove .*; your call in engine_test.go:21 leads there: avoid`,
		`testing.Fatal: lost(?s:.*)replay`, `has failed the test(?s:.*)disk\s+full`,
		`--- PASS: TestHooks/unused`, `--- FAIL: TestHooks/error`, `--- PASS: TestHooks/used`,
		`--- PASS: TestHooks/watchdog`, `called apply a second time`)
	if unused, rest, _ := strings.Cut(out, "TestHooks/log"); strings.Contains(unused, "assembly") || !strings.Contains(rest, "assembly") {
		t.Errorf("only a verdict that has run the library must name its assembly:\n%s", out)
	}
	s.expect("go tool xbench explore -with ./engine -variant engine -program only-guard", 0, `PASS`)
}
