package command

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/measured"
)

// TestExplain: the counters are in the output after the tables, and in the files;
// without the flag they are in neither.
//
//ci:skip fallbacks -- It mostly draws or plans.
func TestExplain(t *testing.T) {
	for _, c := range []struct {
		name  string
		flags []string
		want  bool
	}{
		{"tables", brief("", "-workload", "txn-snapshot/active=16", "-explain"), true},
		{"without", brief("", "-workload", "txn-snapshot/active=16"), false},
		{"costs", briefCosts("", "-explain"), true},
		{"json", brief("", "-workload", "txn-snapshot/active=16", "-explain", "-json"), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			out, _ := succeed(t, append(c.flags, "-o", dir, "-variant", "rwmutex,epoch")...)
			r := loadRun(t, resultFile(t, dir))
			for _, row := range r.Rows {
				found := slices.ContainsFunc(row.Counters, func(k measured.Counter) bool { return k.Name == "blocks" && k.Value > 0 && k.Meaning != "" })
				if want := c.want && row.Workload == "txn-snapshot" && row.Variant == "epoch"; want && !found || !c.want && len(row.Counters) > 0 {
					t.Errorf("%s: counters %+v", row.Name(), row.Counters)
				}
			}
			if c.name == "json" {
				var printed measured.Run
				err := json.Unmarshal([]byte(out), &printed)
				if contains(t, out, `"counters"`); err != nil || len(printed.Rows) != 3+2 || printed.Partial {
					t.Errorf("%d rows, partial %v, %v", len(printed.Rows), printed.Partial, err)
				}
				return
			}
			why := strings.Index(out, "\nInternal counters: ")
			if (why >= 0) != c.want {
				t.Fatalf("the output says why: %v, want %v:\n%s", why >= 0, c.want, out)
			}
			if c.want {
				rest := out[why:]
				contains(t, rest, "  blocks ", "\nblocks: ", "  = active ", "\nresults ")
			}
		})
	}
}
