package mutation

import (
	"strings"
	"testing"
)

func TestMerged(t *testing.T) {
	for _, c := range []struct{ name, original, m, n, want string }{
		{"apart", "a(); b(); c()", "x(); b(); c()", "a(); b(); c(); y()",
			"if M { x() } else { a() } b() c() if N { y() }"},
		{"the same statement", "a(); b()", "x(); b()", "y(); b()",
			"if M { x() } else if N { y() } else { a() } b()"},
		{"overlapping", "a(); b(); c(); d()", "x(); c(); d()", "a(); y(); d()",
			"if M { x() c() } else { a() if N { y() } else { b() c() } } d()"},
		{"an insertion before a change", "a(); b()", "x(); a(); b()", "y(); b()",
			"if N { y() } else { if M { x() } a() } b()"},
		{"a break and a condition", "for a() { b() }", "for a() { break }", "for y() { b() }",
			"for N && (y()) || !N && (a()) { if M { break } else { b() } }"},
		{"a declaration keeps its scope", "a(); v := 1; b(v)", "a(); v := 2; b(v)", "a(); v := 1; b(v); y(v)",
			"a() if M { v := 2 b(v) } else { v := 1 b(v) if N { y(v) } }"},
		{"an assignment by :=", "v := 1; a(&v); v, w := b()", "v := 1; a(&v); v, w := x()", "",
			"if M { v := 1 a(&v) v, w := x() } else { v := 1 a(&v) v, w := b() }"},
		{"a parameter in :=", "a(&p); p, w := b()", "a(&p); p, w := x()", "",
			"if M { a(&p) p, w := x() } else { a(&p) p, w := b() }"},
		{"spaces in a string", `a("x y")`, `a("x  y")`, "", `if M { a("x y") } else { a("x y") }`},
	} {
		function := func(body string) []string { return []string{"func f(p int) {", body, "}"} }
		versions := []version{{"m", function(c.m)}}
		if c.n != "" {
			versions = append(versions, version{"n", function(c.n)})
		}
		text, err := declaration{"f", function(c.original)}.switched(versions)
		short := strings.NewReplacer(`fault.On == "m"`, "M", `fault.On == "n"`, "N", `fault.On != "n"`, "!N")
		if got := short.Replace(normalize(text)); err != nil || got != "func f(p int) { "+c.want+" }" {
			t.Errorf("%s: got %s (%v), want %s", c.name, got, err, c.want)
		}
	}
}
