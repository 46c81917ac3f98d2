package isolation

import (
	"fmt"
	"strings"
	"testing"
)

// TestCrowd: where many have read a version, and many wrote after it in an order that
// is not known, the graph stays small, and says what pairs of them would say.
func TestCrowd(t *testing.T) {
	const n = 400
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "r%d: list l [], read a%d initial\nw%d: append l %d\n", i, i, i, i+1)
	}
	base := b.String()
	v := check(t, parse(t, base))
	if names(v.Anomalies) != "" {
		t.Errorf("readers before writers: %s", names(v.Anomalies))
	}
	if v.Dependencies > 20*n {
		t.Errorf("%d dependencies of %d transactions", v.Dependencies, 2*n)
	}
	// One reader who is a writer, too, at each end and in the middle.
	for _, at := range []int{0, 1, n / 2, n - 1} {
		script := strings.Replace(base, fmt.Sprintf("w%d: append", at), fmt.Sprintf("w%d: list l [], append", at), 1)
		if v := check(t, parse(t, script)); names(v.Anomalies) != "" {
			t.Errorf("writer %d reads: %s: %s", at, names(v.Anomalies), strings.Join(v.Anomalies[0].Because, " "))
		}
		// Any reader comes before it: a reader who read what it wrote is caught.
		for _, reader := range []int{0, n / 2, n - 1} {
			script := strings.Replace(base, fmt.Sprintf("read a%d initial", reader), "read b 1", 1)
			script = strings.Replace(script, fmt.Sprintf("w%d: append", at), fmt.Sprintf("w%d: write b 1, append", at), 1)
			v := check(t, parse(t, script))
			if names(v.Anomalies) != "G-single" || len(v.Anomalies[0].Txns) != 2 || len(v.Anomalies[0].Because) != 2 {
				t.Errorf("reader %d of writer %d: %s", reader, at, names(v.Anomalies))
			}
		}
	}
	// Two who have read and written.
	script := strings.Replace(base, "w3: append", "w3: list l [], append", 1)
	script = strings.Replace(script, "w300: append", "w300: list l [], append", 1)
	if v := check(t, parse(t, script)); names(v.Anomalies) != "lost update" {
		t.Errorf("two who read: %s", names(v.Anomalies))
	}
}

// TestCrowdOfLevels: of a history of several levels the promises of each are kept to its
// own, so that what only weak transactions show is not held against the strong.
func TestCrowdOfLevels(t *testing.T) {
	const skew = "T1: read x initial, write y 1\nT2: read y initial, write x 1\n"
	for levels, want := range map[string]string{
		"read-committed read-committed":         "",
		"read-committed serializable":           "",
		"snapshot-isolation serializable":       "",
		"serializable serializable":             "G2-item",
		"repeatable-read serializable":          "G2-item",
		"snapshot-isolation snapshot-isolation": "",
	} {
		l := strings.Fields(levels)
		v := check(t, parse(t, strings.NewReplacer("T1", "T1 "+l[0], "T2", "T2 "+l[1]).Replace(skew)))
		if got := names(v.Forbidden(true)); got != want {
			t.Errorf("%s: %q is forbidden, want %q", levels, got, want)
		}
	}
	// A cycle of weak transactions does not hide one of strong ones.
	v := check(t, parse(t, strings.NewReplacer("T1", "T1 read-committed", "T2", "T2 read-committed").Replace(skew)+strings.NewReplacer("T1", "T3 serializable", "T2", "T4 serializable", "x", "u", "y", "v").Replace(skew)))
	if got := names(v.Forbidden(false)); got != "G2-item" || names(v.Anomalies) != "G2-item; G2-item" {
		t.Errorf("%q is forbidden of %q", got, names(v.Anomalies))
	}
}
