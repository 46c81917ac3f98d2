// Package mutationtest runs Go tests against the mutants of a package. The generated
// source replaces the package through go's -overlay flag, so nothing is written to the
// source tree and one build serves all mutants.
package mutationtest

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/mutation"
	"xidlab/internal/mutation/fault"
)

// A Package is a package and its internal packages, with their mutants applied.
type Package struct {
	Mutants []mutation.Mutant
	Parts   []Part

	tags []string
}

// A Part is one of those packages.
type Part struct {
	Dir    string // "." or "internal/NAME"
	Source []byte // from mutation.Generate

	files []string
}

// Mutate applies the files that match the pattern edits to the package in dir, and to the
// packages in dir/internal. It fails the test if an edit does not apply.
func Mutate(t *testing.T, dir, edits string, tags ...string) *Package {
	t.Helper()
	mutants, err := mutation.Read(os.DirFS(filepath.Dir(edits)), filepath.Base(edits))
	must(t, err)
	internal, err := fs.Glob(os.DirFS(filepath.Join(dir, "internal")), "*")
	must(t, err)
	split, mutated := mutation.Split(mutants, internal), &Package{Mutants: mutants, tags: tags}
	for _, name := range append(internal, "") {
		part := Part{Dir: "internal/" + name}
		if name == "" {
			part.Dir = "."
		}
		p, err := mutation.Load(filepath.Join(dir, part.Dir), tags...)
		must(t, err)
		part.Source, err = mutation.Generate(p, split[name])
		must(t, err)
		part.files = p.Files
		mutated.Parts = append(mutated.Parts, part)
	}
	return mutated
}

// A Binary is the path of a test executable that contains mutants.
type Binary string

// Build compiles the tests of the package in dir against p.
func (p *Package) Build(t *testing.T, dir string) Binary {
	t.Helper()
	tmp := t.TempDir()
	overlay, binary := filepath.Join(tmp, "overlay.json"), filepath.Join(tmp, "test.exe")
	replace := map[string]string{}
	for i, part := range p.Parts {
		source := filepath.Join(tmp, fmt.Sprintf("gen%d.go", i))
		must(t, os.WriteFile(source, part.Source, 0o666))
		for _, file := range part.files {
			replace[file] = "" // deleted
		}
		replace[part.files[0]] = source
	}
	text, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	must(t, err)
	must(t, os.WriteFile(overlay, text, 0o666))
	cmd := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s", "-tags="+strings.Join(p.tags, ","),
		"-overlay", overlay, "-o", binary, dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("the mutants do not build: %v\n%s", err, out)
	}
	return Binary(binary)
}

var failure = regexp.MustCompile(`(?m)^(--- FAIL: \S+|panic: .*|fatal error: .*)`)

// Run runs the tests that match a regular expression, with a mutant active or "" for
// none. It returns the output if they fail, and "" if they pass. Any other outcome, such
// as a timeout or no matching test, fails t.
func (b Binary) Run(t *testing.T, mutant, tests string, flags ...string) (failed string) {
	t.Helper()
	cmd := exec.Command(string(b), append([]string{"-test.run", tests, "-test.failfast", "-test.timeout=10m"}, flags...)...)
	cmd.Env = append(os.Environ(), fault.Env+"="+mutant)
	text, err := cmd.CombinedOutput()
	out := string(text)
	if err == nil && !strings.Contains(out, "no tests to run") {
		return ""
	}
	if !failure.MatchString(out) || strings.Contains(out, "test timed out") {
		t.Fatalf("%s neither passed nor failed: %v\n%s", tests, err, out)
	}
	return out
}

// Kill checks that the current package's tests that match a regular expression pass
// without a mutant and fail with each. A mutant's killers, which are among those tests,
// run first.
func (p *Package) Kill(t *testing.T, tests string, flags ...string) {
	b := p.Build(t, ".")
	if out := b.Run(t, "", tests, flags...); out != "" {
		t.Fatalf("the tests fail without a mutant:\n%s", out)
	}
	for _, m := range p.Mutants {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			for _, try := range append(m.Killers, tests) {
				if out := b.Run(t, m.Name, "^("+try+")$", flags...); out != "" {
					t.Log("killed:", failure.FindString(out))
					return
				}
			}
			t.Error("the tests do not notice it")
		})
	}
}

// Inside reports whether the calling test runs in a build with the mutants of the package
// in dir, where it may call fault.Switch. If not, Inside runs the test in such a build with
// the sim tag, and the caller should return.
func Inside(t *testing.T, dir, edits string) bool {
	t.Helper()
	if _, inside := os.LookupEnv(fault.Env); inside {
		return true
	}
	if out := Mutate(t, dir, edits, "sim").Build(t, ".").Run(t, "", "^"+t.Name()+"$"); out != "" {
		t.Error(out)
	}
	return false
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
