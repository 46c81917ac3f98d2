package experiment

import (
	"path/filepath"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// The test binaries are equal. Only the source of a command differs, which BenchmarkTool gets from a process.
func TestBenchmarksThatStartProcessesAreMeasured(t *testing.T) {
	testsize.Compiles(t)
	t.Setenv("GOFLAGS", "-gcflags=-B") // this is no reason to measure the other benchmarks
	const tool = "package main // "
	o := change(t, map[string]string{
		"cmd/main.go": tool + "«old|new»", "README.md": "a",
		"p/p_test.go": observer(`
func BenchmarkTool(b *testing.B) { takes(b, 1000*len(output("cat", "../cmd/main.go"))) }
func BenchmarkOther(b *testing.B) { takes(b, 1000) }
func BenchmarkRepaired(b *testing.B) {
	if takes(b, 1000); strings.HasSuffix(string(output("cat", "../cmd/main.go")), "old") { b.Fail() }
}`),
		"server/p_test.go": observer(`func TestMain(m *testing.M) { output("true"); m.Run() }
func BenchmarkClient(b *testing.B) { takes(b, 1000) }`),
	})
	o.AllowNew, o.Base, o.Reach = true, "HEAD~1", true
	repotest.Commit(t, o.Dir)
	testtext.Matches(t, printed(t, runGate(t, o)), `Tool +PASS .* 7 `, `Other +PASS .*identical`, `Repaired +new`,
		`Client +PASS .* 7 `, `because an initializer or TestMain .* can start a process`)

	o.Targets[0].Bench, o.Targets[0].Packages = "Tool", []string{"./p"}
	testfile.Write(t, filepath.Join(o.Dir, "README.md"), "b")
	repotest.Commit(t, o.Dir)
	testtext.Matches(t, printed(t, runGate(t, o)), `Tool +PASS .* 7 `) // a process can read it

	keys := map[string]bool{}
	for _, edit := range []string{"one", "one", "two"} {
		testfile.Write(t, filepath.Join(o.Dir, "cmd/main.go"), tool+edit)
		e := mustOpen(t, o)
		key, err := e.Key()
		if keys[key] = true; err != nil || e.Close(false) != nil {
			t.Fatal(err)
		}
	}
	if len(keys) != 2 {
		t.Errorf("%d keys; a run must resume with the samples of the same command, and of no other", len(keys))
	}
}
