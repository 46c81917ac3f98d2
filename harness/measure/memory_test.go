package measure

import (
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/host"
)

func TestTablesFitTheMemoryLimit(t *testing.T) {
	const killed = "so the process may get killed: "
	for _, c := range []struct {
		mib                 int64
		args, refusal, note string
	}{
		{512, "-workload ycsb-a/rows=10M",
			"needs over 2822 MiB, and the cgroup allows 512 MiB: use at most 906000 rows", ""},
		{512, "-workload ycsb-b/rows=1k,txn,ycsb-a/rows=1814k,ycsb-c", "ycsb-a/rows=1814000 needs", ""},
		{512, "-workload ycsb-a/rows=1813k", "", killed + "use at most 906000 rows"},
		{512, "-workload ycsb-a/rows=907k", "", killed},
		{512, "-workload ycsb-a/rows=906k", "", ""},
		{512, "-rows 1700000", "tpc-b/rows=1700000 needs", ""},
		{512, "-workload ycsb-a/rows=10M -store", "ycsb-a/rows=10000000 needs", ""},
		{512, "-workload ycsb-a/rows=10M -variant epoch,bare", "needs over", ""},
		{512, "-workload txn,ycsb-a/rows=10M -variant bare", "", ""}, // it cannot run the store
		{256, "-workload ycsb-a/rows=453k", "", killed + "use at most 340000 rows, or raise the memory limit to 288 MiB"},
		{288, "-workload ycsb-a/rows=453k", "", ""},
		{128, "-rows 1000", "", killed + "raise the memory limit to 161 MiB"},
		{16, "-workload txn", "", ""},
		{0, "-rows 10000000", "", ""},
	} {
		p, err := configure(configOf(t, limited(twoCPUs, host.Limits{Memory: c.mib << 20}), "-variant epoch "+c.args, bare))
		if err != nil {
			if c.refusal == "" || exit.Code(err) != exit.Environment || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: exit code %d and %q, want the refusal %q", c.args, exit.Code(err), err, c.refusal)
			}
			continue
		}
		notes := strings.Join(p.notes, "\n")
		if c.refusal != "" || strings.Contains(notes, killed) != (c.note != "") || !strings.Contains(notes, c.note) {
			t.Errorf("%s has the notes %q, want the refusal %q and the note %q", c.args, notes, c.refusal, c.note)
		}
	}
}
