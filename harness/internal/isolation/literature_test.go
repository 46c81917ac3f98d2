package isolation

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// read reads a history of testdata.
func read(t testing.TB, name string) *History {
	t.Helper()
	f, err := os.Open(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	h, err := Read(name, f)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// parse reads a history in the text form; its first line is added.
func parse(t testing.TB, text string) *History {
	t.Helper()
	h, err := Read("test", strings.NewReader(textMagic+"\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func check(t testing.TB, h *History) *Verdict {
	t.Helper()
	v, err := Check(h)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func names(as []Anomaly) string {
	var out []string
	for _, a := range as {
		out = append(out, a.Name())
	}
	return strings.Join(out, "; ")
}

// holding is the levels that a history is one of, and the strict ones if it is.
func holding(v *Verdict) string {
	var out []string
	for l := range numLevels {
		switch {
		case v.holds(l, true):
			out = append(out, "strict "+l.String())
		case v.holds(l, false):
			out = append(out, l.String())
		}
	}
	return strings.Join(out, ", ")
}

// literature is what the histories of testdata show, by their sources.
var literature = map[string]struct{ anomalies, holds, txns string }{
	"write-skew.txt":        {"G2-item", "strict read-committed, strict snapshot-isolation", "alice bob"},
	"read-only.txt":         {"G2-item", "strict read-committed, strict snapshot-isolation", "T1 T3 T2"},
	"long-fork.txt":         {"long fork", "strict read-committed", "T1 T3 T2 T4"},
	"lost-update.txt":       {"lost update", "strict read-committed", "T1 T2"},
	"read-skew.txt":         {"G-single", "strict read-committed", "T1 T2"},
	"dirty-write.txt":       {"G0", "", "T1 T2"},
	"aborted-read.txt":      {"G1a", "", "T2 T1"},
	"intermediate-read.txt": {"G1b", "", "T2 T1"},
	"circular-flow.txt":     {"G1c", "", "T1 T2"},
	"phantom.txt":           {"G-single, predicate", "strict read-committed, strict repeatable-read", "T1 T2"},
	"phantom-skew.txt":      {"G2", "strict read-committed, strict repeatable-read, strict snapshot-isolation", "T1 T2"},
	"stale-read.txt":        {"G-single, real time", "strict read-committed, repeatable-read, snapshot-isolation, serializable", "T1 T2"},
	"elle.edn":              {"lost update", "strict read-committed", "T1 T2"},
}

// TestLiterature: what published histories show is found, and nothing else.
func TestLiterature(t *testing.T) {
	files, err := filepath.Glob("testdata/*.*")
	if err != nil || len(files) != len(literature) {
		t.Fatalf("%d files, %d are expected: %v", len(files), len(literature), err)
	}
	for name, want := range literature {
		v := check(t, read(t, name))
		if got := names(v.Anomalies); got != want.anomalies {
			t.Errorf("%s: found %q, want %q", name, got, want.anomalies)
			continue
		}
		if got := holding(v); got != want.holds {
			t.Errorf("%s: holds %q, want %q", name, got, want.holds)
		}
		a := &v.Anomalies[0]
		var txns []string
		for _, i := range a.Txns {
			txns = append(txns, v.History.TxnName(i))
		}
		if got := strings.Join(txns, " "); !cyclic(txns, strings.Fields(want.txns)) {
			t.Errorf("%s: %s of %s, want %s", name, a.Name(), got, want.txns)
		}
		t.Logf("%s: %s\n  %s", name, a.Name(), strings.Join(a.Because, "\n  "))
	}
}

// cyclic reports whether b is a, begun elsewhere.
func cyclic(a, b []string) bool {
	for i := range a {
		if slices.Equal(slices.Concat(a[i:], a[:i]), b) {
			return true
		}
	}
	return false
}
