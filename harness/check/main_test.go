package check

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/exit"
	"xidlab/internal/inspect"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
)

func TestMain(m *testing.M) { testsize.Main(m) }

// counted returns a config whose checks end by count. Only a user's variant gets the suite.
func counted(t *testing.T, list ...variants.Variant) Config {
	return Config{
		Variants: list, Suite: func(v variants.Variant) bool { return !inspect.BuiltIn(v) }, Seed: 1,
		Workers: []int{2, 8}, ScaleWorkers: 4, Counts: &Counts{Rounds: 1, Steps: 100, Commits: 200},
		Output: Output{Dir: filepath.Join(t.TempDir(), "violations"), Self: "xbench"},
	}
}

func mine(open func() core.Manager) variants.Variant {
	return variants.Variant{Name: "mine", New: open}
}

// run returns the report, and all its text in the order of xbench check.
func (c Config) run(t *testing.T, code int) (r *Report, text string) {
	t.Helper()
	var out strings.Builder
	c.Out = &out
	r, err := Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if text = out.String() + r.Table + r.Verdict + "\n"; exit.Code(r.Err) != code {
		t.Errorf("the error is %v, want the exit code %d\n%s", r.Err, code, text)
	}
	return r, text
}

// says returns the text of a run. It ignores where the lines break.
func (c Config) says(t *testing.T, code int, want ...string) (text string) {
	t.Helper()
	_, text = c.run(t, code)
	testtext.Contains(t, strings.Join(strings.Fields(text), " "), want...)
	return text
}

// recordsOnce stands for recordings without a violation.
func recordsOnce(context.Context, stress.Config) (*stress.Report, error) {
	return &stress.Report{Cells: 1, Coverage: stress.Coverage{Ops: 1, Overlapped: 1}}, nil
}

func scalesTo(r scale.Result) func(context.Context, scale.Config) scale.Result {
	return func(context.Context, scale.Config) scale.Result { return r }
}
