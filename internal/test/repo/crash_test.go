package repo

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// fatalBesideThreads misses every commit. It ends the process once the conformance suite is over.
const fatalBesideThreads = `package fatal

import ("runtime/debug"; "strings"; "sync")

type Engine struct{ mu sync.Mutex }

func New() *Engine { return new(Engine) }
func (e *Engine) StartRead() uint64 { return 0 }
func (e *Engine) EndRead(uint64) {}
func (e *Engine) Commit(apply func(uint64)) {
	if !strings.Contains(string(debug.Stack()), "coretest") {
		e.mu.Unlock()
	}
	apply(1)
}
`

// Neither engine has a vacuum, so this also builds both adapters without one.
func TestCrashTakesNothingWithIt(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	starter, _, _ := strings.Cut(testfile.Read(t, "example/starter/engine.go"), "func (e *Engine) Horizon")
	testfile.Write(t, filepath.Join(s.dir, "young", "engine.go"),
		starter+"func (e *Engine) MaxOpen() int { return 9 }\n")
	testfile.Write(t, filepath.Join(s.dir, "fatal", "engine.go"), fatalBesideThreads)
	const xbench, found = "go run xidlab/cmd/xbench ", `StartRead\(\) returned 0 after the Commit at 1 had returned`
	const both = " -with ./fatal,./young -variant fatal,young "

	out := s.expect(xbench+"check -quick -save checks"+both, 1, `^FAIL: `+found+`(?s:.*)\nfatal error: sync: `)
	s.expect("cat checks/*/*.json", 0, `"violation": ?"`+found)
	out += s.expect(xbench+"run -workload session-txn -threads 1 -slices 1 -duration 10ms -pinned=false -json"+both+
		"2>&1 >run.json", 1, `\nFAIL: `+found+`(?s:.*)The run goes on without it(?s:.*)\nreport +results/`)
	if n := strings.Count(out, "FAIL: StartRead"); n != 2 {
		t.Errorf("two commands tell the failure %d times:\n%s", n, out)
	}
	s.expect("cat run.json", 0, `^\{`, `"violation": "`+found, `"workload": "session-txn"`, `young has no vacuum`)
}
