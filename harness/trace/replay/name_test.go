package replay

import "testing"

func TestName(t *testing.T) {
	for file, want := range map[string]string{
		"shop.trace":           "shop",
		"a b/c d=e.trace":      "c-d-e",
		"txn.trace":            "trace-txn",
		"pgbench-mixed.trace":  "trace-pgbench-mixed",
		"2026.trace":           "trace-2026",
		"dir/" + "x.tar.trace": "x.tar",
	} {
		if got := Name(file); got != want {
			t.Errorf("Name(%q) = %q, want %q", file, got, want)
		}
	}
}
