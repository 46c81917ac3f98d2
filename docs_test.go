package xidlab

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/testfile"
	"xidlab/internal/testsize"
)

// TestContributing carries out the walk-through of CONTRIBUTING.md in an overlay of
// the module: the package, the line, and the commands.
func TestContributing(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the command; run without -short")
	}
	t.Parallel()
	page := testfile.Read(t, "CONTRIBUTING.md")
	list := strings.Replace(testfile.Read(t, "variants/variants.go"), "\t\"xidlab/variants/rwmutex\"\n", "\t\"xidlab/variants/plain\"\n\t\"xidlab/variants/rwmutex\"\n", 1)
	end := strings.LastIndex(list, "}\n")
	sources := map[string]string{
		"variants/plain/plain.go": block(t, page, "go", 0),
		"variants/variants.go":    list[:end] + block(t, page, "go", 1) + list[end:],
	}
	dir := workDir(t, sources)
	for command := range strings.Lines(block(t, page, "sh", 0)) {
		out := run(t, dir, command)
		if strings.Contains(command, "go test") && !strings.Contains(out, "ok") || strings.Contains(out, "no tests to run") {
			t.Errorf("%s tested nothing:\n%s", command, out)
		}
		if strings.Contains(command, "xbench") && !strings.Contains(out, "plain") {
			t.Errorf("%s does not know the new variant:\n%s", command, out)
		}
	}
	for name, text := range sources {
		if formatted, err := format.Source([]byte(text)); err != nil || string(formatted) != text {
			t.Errorf("%s of the walk-through is not formatted (%v)", name, err)
		}
	}
}

// TestReadme runs what README.md says under "More commands", and checks that its
// "Two commands" are those that CI runs.
func TestReadme(t *testing.T) {
	t.Parallel()
	page := testfile.Read(t, "README.md")
	if two := block(t, page, "sh", 0); two != "go run ./cmd/xbench run\ngo test ./...\n" {
		t.Errorf("the two commands are:\n%s", two)
	}
	if testing.Short() {
		t.Skip("the rest builds the command and measures; run without -short")
	}
	dir := workDir(t, nil)
	for _, n := range []int{1, 2} {
		for command := range strings.Lines(block(t, page, "sh", n)) {
			out := run(t, dir, command)
			for _, v := range []string{"rwmutex", "epoch"} {
				if strings.Contains(command, "xbench run ") && strings.Contains(command, "-quick") && !strings.Contains(out, v) {
					t.Errorf("%s does not speak of %s:\n%s", command, v, out)
				}
			}
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "my.trace")); err != nil {
		t.Error(err)
	}
	if files, err := filepath.Glob(filepath.Join(dir, "results", "*", "*.bench")); err != nil || len(files) != 2 {
		t.Errorf("the two runs left the result files %v (%v)", files, err)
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
// into the module. They are built in the module, which keeps the build cache valid, with
// sources laid over it.
func workDir(t *testing.T, sources map[string]string) string {
	t.Helper()
	dir, replace := t.TempDir(), map[string]string{}
	for name, text := range sources {
		replace[name] = filepath.Join(dir, name)
		testfile.Write(t, replace[name], text)
	}
	overlay, jsonErr := json.Marshal(struct{ Replace map[string]string }{replace})
	inputs, absErr := filepath.Abs("harness")
	if err := errors.Join(jsonErr, absErr, os.Symlink(inputs, filepath.Join(dir, "harness"))); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, "overlay.json"), string(overlay))
	testfile.Write(t, filepath.Join(dir, "enter"), `cd "$(dirname "$0")" && exec "$@"`)
	return dir
}

// shorter has the flags that cut a command short, by a part of its line. Long runs
// take the commands as they are written.
var shorter = map[string]string{
	"xbench run ":     " -duration 1ms -slices 1 -threads 1",
	"xbench explore ": " -program snapshot -progress=false",
	" -duration ":     " -duration 100ms",
}

// run runs a documented go command. See workDir.
func run(t *testing.T, dir, command string) string {
	t.Helper()
	line := strings.TrimSpace(command)
	for part, flags := range shorter {
		if strings.Contains(command, part) && !testsize.Long() {
			line += flags
		}
	}
	cmd := exec.Command("sh", "-c", line)
	// Vet cannot enter a directory that only the overlay has.
	cmd.Env = append(os.Environ(), fmt.Sprintf(`GOFLAGS=%s -vet=off '-overlay=%s/overlay.json' '-exec=sh "%[2]s/enter"'`, os.Getenv("GOFLAGS"), dir))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}
