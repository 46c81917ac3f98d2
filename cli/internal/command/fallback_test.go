package command

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/exit"
)

const fallbackNote = "epoch-tsc-logical uses the logical clock, not the hardware clock: the counters drift."

// withoutCounter runs xbench on a machine whose counter fails the check.
func withoutCounter(t *testing.T, args ...string) (stdout string) {
	t.Helper()
	inv := testInvocation(nil, nil)
	inv.HardwareClock = func() error { return errors.New("the counters drift") }
	code, stdout, stderr := inv.capture(t.Context(), args...)
	if code != exit.OK {
		t.Fatalf("%q: exit code %d, log %q", args, code, stderr)
	}
	contains(t, stderr, fallbackNote)
	return stdout
}

func readText(t *testing.T, pattern string) string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no file %s (%v)", pattern, err)
	}
	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestFallbackIsNamedEverywhere(t *testing.T) {
	dir, saved := t.TempDir(), t.TempDir()
	outputs := map[string]string{
		"run":   withoutCounter(t, brief(dir, "-workload", "txn", "-variant", "epoch,epoch-tsc", "-plots")...),
		"list":  withoutCounter(t, "list"),
		"check": withoutCounter(t, anywhere("check", "-duration", "1s", "-variant", "epoch-tsc", "-workload", "txn", "-save", saved)...),
	}
	file := resultFile(t, dir)
	base := strings.TrimSuffix(file, ".json")
	outputs["bench"], outputs["plot"], outputs["page"] = readText(t, base+".bench"), readText(t, base+"-*.svg"), readText(t, base+".html")
	_, outputs["compare"], _ = command(t, "compare", file, file) // too few slices for a verdict
	page := filepath.Join(t.TempDir(), "report.html")
	succeed(t, "report", "-o", page, resultFile(t, saved)) // on a machine whose counter works
	outputs["report of the check"] = readText(t, page)

	hardwareName := regexp.MustCompile(`.{0,40}epoch-tsc([^-]|$).{0,40}`)
	harmless := regexp.MustCompile(`-variant|--series-|on the logical clock`) // the command line, CSS, the summary
	for name, text := range outputs {
		text = strings.Join(strings.Fields(text), " ")
		if !strings.Contains(text, "epoch-tsc-logical") || !strings.Contains(text, "the counters drift") {
			t.Errorf("%s does not name the fallback and its cause", name)
		}
		for _, found := range hardwareName.FindAllString(text, -1) {
			if !harmless.MatchString(found) {
				t.Errorf("%s names the hardware variant: %s", name, found)
			}
		}
	}
	r := loadRun(t, file)
	if got := strings.Join(r.Variants(), ","); got != "epoch,epoch-tsc-logical" || r.Designs.Of("epoch-tsc-logical").Fallback != "the counters drift" {
		t.Errorf("variants %s, designs %+v", got, r.Designs)
	}
}

func TestOtherVariantsNeedNoCounter(t *testing.T) {
	inv := testInvocation(nil, nil)
	inv.HardwareClock = func() error { t.Error("the counter was checked"); return nil }
	if code, _, stderr := inv.capture(t.Context(), brief(t.TempDir(), "-workload", "txn", "-variant", "epoch")...); code != exit.OK {
		t.Errorf("exit code %d, log %q", code, stderr)
	}
}
