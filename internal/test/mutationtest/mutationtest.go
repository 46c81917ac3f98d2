// Package mutationtest runs Go tests against the mutants of a package. The generated
// source replaces the package through go's -overlay flag, so nothing is written to the
// source tree and one build serves all mutants.
package mutationtest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"xidlab/internal/gotool"
	"xidlab/internal/mutation"
	"xidlab/internal/mutation/fault"
)

// A Package is a package and its internal packages, with their mutants applied.
type Package struct {
	Mutants []mutation.Mutant

	overlay mutation.Overlay
	tags    []string
}

// Mutate applies the files that match the pattern edits to the package in dir, and to the
// packages in dir/internal. It fails the test if an edit does not apply.
func Mutate(t *testing.T, dir, edits string, tags ...string) *Package {
	t.Helper()
	mutants, err := mutation.Read(os.DirFS(filepath.Dir(edits)), filepath.Base(edits))
	must(t, err)
	p := &Package{Mutants: mutants, overlay: mutation.Overlay{}, tags: tags}
	must(t, p.overlay.Add(dir, mutants, tags...))
	return p
}

// A Binary is the path of a test executable that contains mutants.
type Binary string

// Build compiles the tests of the package in dir against p.
func (p *Package) Build(t *testing.T, dir string) Binary {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "test.exe")
	must(t, p.build(dir, binary))
	return Binary(binary)
}

func (p *Package) build(dir, binary string) error {
	overlay, err := gotool.Overlay{Replace: map[string]string{}}.Write(binary+".overlay", p.overlay)
	defer os.RemoveAll(binary + ".overlay")
	if err != nil {
		return err
	}
	cmd := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s", "-tags="+strings.Join(p.tags, ","),
		"-overlay", overlay, "-o", binary, dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("the mutants do not build: %w\n%s", err, out)
	}
	return nil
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

// WithMutants is [Inside] for the mutants of all variants, which mutant.All then lists. The tests of a package
// share one build, and get the flags of this process that the package defines.
func WithMutants(t *testing.T) bool {
	t.Helper()
	if _, inside := os.LookupEnv(fault.Env); inside {
		return true
	}
	binary, err := withMutants()
	must(t, err)
	args := []string{"-test.run=^" + t.Name() + "$", "-test.v"}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" || f.Name == "test.timeout" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	cmd := exec.Command(binary, args...)
	cmd.Env = append(os.Environ(), fault.Env+"=")
	out, err := cmd.CombinedOutput()
	if t.Logf("in the build with mutants:\n%s", out); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
		t.Errorf("the test did not pass there: %v", err)
	}
	return false
}

// withMutants builds the tests of the current package beside this executable, where go test removes both.
var withMutants = sync.OnceValues(func() (binary string, err error) {
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "xidlab").Output()
	if err != nil {
		return "", fmt.Errorf("find the sources of xidlab: %w", err)
	}
	p := &Package{tags: []string{"sim"}}
	if p.overlay, err = mutation.Variants(strings.TrimSpace(string(root))); err != nil {
		return "", err
	}
	if binary, err = os.Executable(); err != nil {
		return "", err
	}
	binary += ".mutants.exe"
	return binary, p.build(".", binary)
})

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
