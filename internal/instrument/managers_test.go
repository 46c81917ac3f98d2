//go:build sim

package instrument

//ci:skip-package race

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// TestManagers builds the table in testdata/managers into one program, and compares each
// verdict with the comment of its row.
func TestManagers(t *testing.T) {
	overlay, err := ModelChecker.Overlay(t.Context(), ".", nil, []string{"-tags=sim"}, []string{"xidlab/internal/instrument/testdata/managers"})
	if err != nil || len(overlay.Refused) > 0 {
		t.Fatal(err, overlay)
	}
	// Only a child process compiles the hooks. Reading them lets the test cache notice a change.
	hooks, _ := filepath.Glob("../../sim/hook/*.go")
	for _, name := range hooks {
		testfile.Read(t, name)
	}
	dir, replace := t.TempDir(), map[string]string{}
	for name, text := range overlay.Files {
		if !strings.Contains(name, "testdata") {
			t.Errorf("%s is not the user's file", name)
		}
		replace[name] = filepath.Join(dir, filepath.Base(name))
		testfile.Write(t, replace[name], string(text))
	}
	index, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, "index"), string(index))
	out, err := exec.CommandContext(t.Context(), "go", "run", "-tags=sim", "-overlay", filepath.Join(dir, "index"), "./testdata/run").CombinedOutput()
	var verdicts map[string]string
	if err != nil || json.Unmarshal(out, &verdicts) != nil || len(verdicts) == 0 {
		t.Fatalf("%v\n%s", err, out)
	}
	row := regexp.MustCompile(`^\t\t"(.*?)":.* // (.*)`)
	for _, file := range []string{"managers.go", "concurrency.go"} {
		for i, line := range strings.Split(testfile.Read(t, "testdata/managers/"+file), "\n") {
			if m := row.FindStringSubmatch(line); m != nil {
				want := "^" + strings.ReplaceAll(m[2], "@", fmt.Sprint(file, ":", i+1))
				if got := verdicts[m[1]]; !regexp.MustCompile(want).MatchString(got) {
					t.Errorf("%s: want %s, got:\n%.1500s", m[1], want, got)
				}
				delete(verdicts, m[1])
			}
		}
	}
	for name := range verdicts {
		t.Errorf("%s has no expected verdict", name)
	}
}
