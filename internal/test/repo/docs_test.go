package repo

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// TestQuickStart checks that the README's two commands are those that CI runs.
func TestQuickStart(t *testing.T) {
	atRoot(t)
	if two := block(t, testfile.Read(t, "README.md"), "sh", 0); two != "go run ./cmd/xbench run\ngo test ./...\n" {
		t.Errorf("the two commands are:\n%s", two)
	}
}

// TestReadmeQuotesTheTutorial checks the README's failure against the output that TestTutorial compares.
func TestReadmeQuotesTheTutorial(t *testing.T) {
	atRoot(t)
	quoted := block(t, testfile.Read(t, "README.md"), "text", 1)
	first, last, _ := strings.Cut(quoted, "…\n")
	output := block(t, testfile.Read(t, "docs/tutorial.md"), "output", 1)
	if !strings.HasPrefix(first, "FAIL") || !strings.Contains(last, ".go:") ||
		!strings.HasPrefix(output, first) || !strings.HasSuffix(output, last) {
		t.Errorf("the README shows\n%s\nbut the tutorial has\n%s", quoted, output)
	}
}

// TestEmbeddingPage checks that the page shows exactly the code that the tests of package core run.
func TestEmbeddingPage(t *testing.T) {
	atRoot(t)
	page := testfile.Read(t, "docs/embedding.md")
	var blocks []string
	for i := range strings.Count(page, "```go\n") {
		blocks = append(blocks, block(t, page, "go", i))
	}
	_, tested, _ := strings.Cut(testfile.Read(t, "core/embedding_test.go"), "keeps the two equal.\n\n")
	if strings.Join(blocks, "\n") != tested {
		t.Error("the Go code of docs/embedding.md differs from core/embedding_test.go; copy the change to the other file")
	}
}

// TestTraceCommands runs the commands for traces in docs/workloads.md.
func TestTraceCommands(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	dir := workDir(t)
	for command := range strings.Lines(block(t, testfile.Read(t, "docs/workloads.md"), "sh", 0)) {
		out := run(t, dir, command)
		for _, v := range []string{"rwmutex", "epoch"} {
			if strings.Contains(command, "xbench run ") && !strings.Contains(out, v) {
				t.Errorf("%s does not speak of %s:\n%s", command, v, out)
			}
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "shop.trace")); err != nil {
		t.Error(err)
	}
	if files, err := filepath.Glob(filepath.Join(dir, "results", "*", "*.bench")); err != nil || len(files) != 1 {
		t.Errorf("the run left the result files %v (%v)", files, err)
	}
}

// block returns the n'th fenced block of a language.
func block(t *testing.T, page, language string, n int) string {
	t.Helper()
	blocks := regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```").FindAllStringSubmatch(page, -1)
	if len(blocks) <= n {
		t.Fatalf("no %d. block of %s on the page", n+1, language)
	}
	return blocks[n][1]
}

// workDir returns a directory in which run starts programs, so that they write nothing
// into the module. They are built in the module, which keeps the build cache valid.
func workDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	inputs, absErr := filepath.Abs("harness")
	if err := errors.Join(absErr, os.Symlink(inputs, filepath.Join(dir, "harness"))); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, "enter"), `cd "$(dirname "$0")" && exec "$@"`)
	return dir
}

// shorter has the flags that cut a command short, by a part of its line. Long runs
// take the commands as they are written.
var shorter = map[string]string{
	"xbench run ":        " -duration 1ms -slices 1 -threads= -threads 1 -check=false -endure 0 -store=false",
	"xbench explore ":    " -program= -program snapshot -progress=false",
	"xbench check -with": " -duration 100ms",
	"xbench run -with":   " -workload= -workload txn,retain",
	" -duration ":        " -duration 100ms",
}

func shortened(command string) string {
	line := strings.TrimSpace(command)
	for part, flags := range shorter {
		if strings.Contains(command, part) && !testsize.Long() {
			line += flags
		}
	}
	return line
}

// run runs a documented go command. See workDir.
func run(t *testing.T, dir, command string) string {
	t.Helper()
	line := shortened(command)
	cmd := exec.Command("sh", "-c", line)
	cmd.Env = append(os.Environ(), fmt.Sprintf(`GOFLAGS=%s '-exec=sh "%s/enter"'`, os.Getenv("GOFLAGS"), dir))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}
