package benchsource

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPairFunctions(t *testing.T) {
	const loop = "(x int) int { for range 9 { x = x*31 + 7 }; return x }"
	// Each row is one line of a file: before, after, and what the function on that line is afterwards.
	rows := [][3]string{
		{"package p", "package p", ""},
		{"func mix" + loop, "func stir" + loop + " // a comment", "paired"},
		{"func Calls() { mix(1) }", "func Calls() { stir(1) }", "paired"},
		{"func More() { mix(1) }", "func More() { stir(1); stir(2) }", "paired changed"},
		{"func (t *T) old(s []byte) { t.n += len(s); t.s = append(t.s, s...) }", "func (t *T) new(s []byte) { t.n += 2*len(s); t.s = append(t.s, s...) }", "paired changed"},
		{"func gone(m map[string]bool) { clear(m) }", "func added() error { return nil }", "changed"},
		{"const rounds = 1", "const rounds = 4", ""},
		{"func Rounds() int { return rounds }", "func Rounds() int { return rounds }", "paired changed"},
	}
	var trees [2]fs.FS
	for side := range trees {
		var source []byte
		for _, row := range rows {
			source = append(source, row[side]+"\n"...)
		}
		trees[side] = fstest.MapFS{"p/p.go": {Data: source}, "p/broken.go": {Data: []byte("func")}}
	}
	versions := PairFunctions(trees, []string{"p", "missing"})
	for i, row := range rows {
		var got []string
		before, after := versions[0].At("p/p.go", i+1), versions[1].At("p/p.go", i+1)
		if after != nil && before.Key == after.Key {
			got = append(got, "paired")
		}
		if after != nil && after.Changed {
			got = append(got, "changed")
		}
		if strings.Join(got, " ") != row[2] {
			t.Errorf("%s: %q, want %q", row[1], got, row[2])
		}
	}
}
