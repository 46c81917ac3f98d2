package command

import (
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

func TestBadVariantList(t *testing.T) {
	open := variants.All[0].New
	for want, list := range map[string][]variants.Variant{
		"list of variants is empty":  nil,
		`"a" is listed twice`:        {{Name: "a", New: open}, {Name: "a", New: open}},
		`"a" has no New`:             {{Name: "a"}},
		`name "": want a letter`:     {{New: open}},
		`name "a,b": want a letter`:  {{Name: "a,b", New: open}},
		"is reserved":                {{Name: measured.Reference, New: open}},
		`"epoch" is not in xidlab's`: {{Name: "epoch", New: open}},
	} {
		var out strings.Builder
		inv := testInvocation(&out, &out, "gate", "-base", "HEAD")
		inv.Variants = list
		if code := inv.execute(t.Context()); code != exit.Usage || !strings.Contains(out.String(), want) || strings.Count(out.String(), "\n") != 1 {
			t.Errorf("exit code %d, %q; want one line with %q", code, out.String(), want)
		}
	}
}

func TestRunOutsideVariant(t *testing.T) {
	t.Chdir(t.TempDir())
	inv := testInvocation(nil, nil)
	inv.Variants = []variants.Variant{{Name: "mine", Summary: "an outside design", New: variants.All[0].New}}
	for _, args := range [][]string{brief(base.ResultsDir, "-workload", "txn"), briefCosts("costs", "-cpus", "0"), {"report"}} {
		if code, out, log := inv.capture(t.Context(), args...); code != exit.OK || strings.Contains(out, "epoch") {
			t.Fatalf("%q: exit code %d\n%s%s", args, code, out, log)
		}
	}
	contains(t, testfile.Read(t, "report.html"), "mine", "an outside design")
}
