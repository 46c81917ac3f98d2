package isolation

import (
	"strings"
	"testing"
)

// TestDirect: what is wrong, or right, by a few operations.
func TestDirect(t *testing.T) {
	for _, c := range []struct{ script, want, because string }{
		{"T1: write x 1 over initial\nT2: write x 2 over initial", "incompatible order", "T1 replaced version 0 of x by 1, and T2 replaced the same version by 2."},
		{"T1: write x 1 over 2\nT2: write x 2 over 1", "incompatible order", "precedes itself in the version order"},
		{"T1: write x 1 over 7", "garbage read", "T1 replaced version 7 of x by 1, but no transaction wrote 7."},
		{"T1 aborted: write x 1\nT2: write x 2 over 1", "G1a", "T2 replaced version 1 of x, which T1 wrote, and T1 aborted."},
		{"T1: delete x 1\nT2: read x 1", "garbage read", "T2 read version 1 of x, but T1, which wrote that version, disagrees on whether it is a deletion."},
		{"T1: write x 1\nT2: read x gone 1", "garbage read", "no value, deleted as version 1"},
		{"T1: read x 1, write x 1", "internal", "T1 read version 1 of x before writing that version itself."},
		{"T1: write s/a 1, scan s {}", "internal", "did not see it in a scan of s"},
		{"T1: delete s/a 1, scan s {}", "", ""},
		{"T1: delete s/a 1, scan s {} rest initial", "internal", "did not see it"},
		{"T1: delete s/a 1, scan s {a=gone 1} rest initial", "", ""},
		{"T1: append l 1, append l 2\nT2: list l [2 1]", "internal; G1b", "T1 appended 1 to l before 2, but the list has them in the opposite order."},
		{"T1: append l 1, append l 2\nT2: list l [2]", "internal; G-single", "T2 read the second element without the first."},
		{"T1: write x 1, write x 3\nT2: write x 2 over 1", "incompatible order", "Versions 2 and 3 of x must both directly follow version 1"},
		{"T1: write x 1, write x 3 over 2\nT2: write x 2", "incompatible order", "Versions 2 and 1 of x must both directly precede version 3"},
		{"T1: append l 1, list l []", "internal", "T1 appended 1 to l, and then read the list without that element."},
		{"T1: list l [1], append l 1", "internal", "T1 read 1 in l before appending that element itself."},
		{"T1: append l 1\nT2: append l 2, list l [2 1]", "G1c", ""},
		{"T1: append l 1\nT2: list l [1 7]", "garbage read", "T2 read 7 in l, which no transaction appended."},
		{"T1: append l 1\nT2: list l [1 7]\nT3: list l [7 1]", "garbage read; incompatible order", ""},
		{"T1 aborted: append l 1\nT2: append l 2\nT3: list l [1 2]", "G1a", "T3 read 1 in l, which T1 appended, and T1 aborted."},
		{"T1 aborted: append l 1\nT2: append l 2\nT3: list l [2]\nT4: list l [1]", "incompatible order; G1a", ""},

		// An unknown outcome is what others have seen of it, and what that saw.
		{"T1 unknown: write x 1\nT2: read x initial", "", ""},
		{"T1 unknown: write x 1, write y 1\nT2: read x 1, read y initial", "G-single", ""},
		{"T1 unknown: read x initial, write y 1\nT2: read y initial, write x 1\nT3: read y 1", "G2-item", ""},
		{"T1 unknown: write x 1\nT2 unknown: read x 1, write y 1\nT3: read y 1, read x initial", "G-single", ""},

		// A key that somebody deletes, and that a scan does not find, may not be there yet,
		// or not any more.
		{"T1: write s/a 1 over initial\nT2: delete s/a 2 over 1, write x 1\nT3: read x 1, scan s {}", "", ""},
		{"T1: write s/a 1 over initial\nT2: delete s/a 2 over 1, write x 1\nT3: read x 1, scan s {} rest initial", "G-single, predicate", ""},

		// Orders that are inferred: of a read before a write, of own writes, of appends
		// that nobody has read.
		{"T1: read x initial, write x 1\nT2: read x 1, write x 2, write y 1\nT3: read y 1, read x 1", "G-single", ""},
		{"T1: write x 1\nT2: read x 1, write x 2\nT3: read x 1, write x 3", "lost update", "T2 also missed the write of T3, although"},
		{"T1: read x initial, write x 2 over 1\nT2: write x 1 over initial", "lost update", "without having read it"},
		{"T1: write x 1 over initial\nT2: read x 1, write x 2 over 1\nT3: read x 1, write x 3 over 2", "lost update", "T2 wrote x = 2, and T3 wrote x = 3 after that, without having read it."},
		{"T1: read x initial, read x 1, write x 3 over 1\nT2: write x 1 over initial", "G-single", ""},
		{"T1: write x 1\nT2: write x 2\nT3: read x 1, read x 2", "G-single", "T3 read version 1 of x, which T1 wrote, and then version 2, which T2 wrote"},
		{"T1: write x 1\nT2: write x 2\nT3: read x 1, read x 1", "", ""},
		{"T1: write s/a 1\nT2: write s/a 2\nT3: read s/a 1, scan s {a=2}", "G-single", ""},
		{"T1: read s/a initial, scan s {}, read s/a initial, write s/a 1 over initial", "", ""},
		{"T1: delete s/a 1\nT2: write s/a 2\nT3: scan s {a=gone 1}, read s/a 2", "G-single, predicate", "the opposite order closes this cycle"},
		{"T1: append l 1\nT2: list l [1], write x 1\nT3: append l 2, read x initial", "G2-item", ""},
		{"T1: append l 1\nT2: list l [1], read x 1\nT3: append l 2, write x 1", "G-single", ""},

		{"T0: delete x 1\nT1: read x gone 1, write y 1\nT2: read y initial, write x 2 over 1", "G2-item", "T1 saw that x was gone; T2 wrote x = 2 after that."},

		// What touches in time is not ordered.
		{"T1 at 1 5: write x 1\nT2 at 5 9: read x initial", "", ""},
		{"T1 at 1 5: write x 1\nT2 at 6 9: read x initial", "G-single, real time", "T1 had completed, at 5, when T2 was invoked, at 6."},
		{"T1 at 1 - : write x 1\nT2 at 6 9: read x initial", "", ""},
		{"T1 unknown at 1 2: write x 1\nT3 at 5 6: read x 1\nT2 at 3 4: read x initial", "", ""},
	} {
		v := check(t, parse(t, c.script))
		if got := names(v.Anomalies); got != c.want {
			t.Errorf("%s\nshows %q, want %q", c.script, got, c.want)
			continue
		}
		if c.because == "" {
			continue
		}
		if got := strings.Join(v.Anomalies[0].Because, "\n"); !strings.Contains(got, c.because) {
			t.Errorf("%s\nis told as %q, want %q", c.script, got, c.because)
		}
	}
}
