package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// TestLintTexts: no number in the texts was typed by hand.
func TestLintTexts(t *testing.T) {
	list, err := (&job{root: ".."}).texts()
	if err != nil {
		t.Fatal(err)
	}
	linted := 0
	for _, name := range list {
		if name != paperText && name != readmeText {
			continue // the manual and the listings also state sizes and limits
		}
		text := testfile.Read(t, filepath.Join("..", name))
		found, err := lint(name, text)
		if err != nil {
			t.Error(err)
		}
		for _, f := range found {
			t.Error(f)
		}
		linted++
	}
	if linted == 0 {
		t.Error("no text was looked at")
	}
	found, err := lintReport(os.DirFS(".."))
	if err != nil {
		t.Error(err)
	}
	for _, f := range found {
		t.Error(f)
	}
}

// TestLintFinds: what the lint refuses, and what it lets pass.
func TestLintFinds(t *testing.T) {
	for _, text := range []string{
		"It takes 3 ns.", "A factor of 2.5 in `code`.", "Two hundred programs.", "it is two times as fast", "a hundred lines", "3.4 % of them",
		"| a | 17 |\n|---|--:|\n| b | c |", "in 40 cases <!--=k-->1<!--/-->", "See [17 pages](x.md).", "under three minutes", "twice as fast", "half the time",
		"a <!--?k-->it takes 3 ns<!--/--> a", "## The 40 cases", "On 2026 machines.", "x\n\n<!--=table a \"The 7 rows.\"-->\n\n<!--/-->\n", "- 12 of them", "It has 64 slots.",
		"beside `4096` others", "beside `8192` others <!--=ns w/active=4096 v-->3 ns<!--/-->", "a tenfold gain", "faster by orders of magnitude",
		"with 2 threads", "# References\n\n[3] x.\n\n# After\n\nIt takes 4 ns.",
	} {
		if found, err := lint("x.md", text); err != nil || len(found) == 0 {
			t.Errorf("%q passes: %v", text, err)
		}
	}
	for _, text := range []string{
		"In `3 ns` and\n\n```\n4 ns\n```\n\n    5 ns\n", "By [this](x-1.md) and <https://x.org/2>.", "It takes <!--=k-->3 ns<!--/--> now.", "O(1), O(n log n), O(log2(n)) on x86-64",
		"Go 1.26 and PostgreSQL 13 or later", "exit code 2", "# 3 Results\n\n## 3.1 Costs\n", "Figure 2 and Section 4.3, [7], [2, 3]",
		"(Fekete et al., 2005) (POPL 2014) [Cahill 2008; Ports 2012] [Fekete 2005]", "G2-item, G1a, PL-3, p99.9 of F1", "# References\n\n1. A, 2005, pp. 17-32.\n", "two threads, one number, three designs, first", "a[^1]\n\n[^1]: Pages 3 to 7.\n",
		"beside `4096` others it takes <!--=ns w/active=4096 v-->3 ns<!--/-->",
		"SHA-256 and int64", "text\n\n<!--=table a \"A caption.\"-->\n\n| 1 |\n|--:|\n| 2 |\n\n<!--/-->\n",
	} {
		if found, err := lint("x.md", text); err != nil || len(found) > 0 {
			t.Errorf("%q: %v, %v", text, found, err)
		}
	}
	found, err := lint("x.md", "a\n\nb 3 c\n")
	if err != nil || len(found) != 1 || found[0].line != 3 || !strings.Contains(found[0].String(), `x.md:3: a number`) {
		t.Errorf("%v, %v", found, err)
	}
}

func TestLintSource(t *testing.T) {
	const source = "package x\n\nvar a = \"It takes about 3 ns now\"\n\nvar b = \"With %d of %5.2f it took `-rate 200k` so\"\n\nvar c = \"x1 y2\"\n"
	found, err := lintSource("x.go", []byte(source))
	if err != nil || len(found) != 1 || found[0].line != 3 {
		t.Errorf("%v, %v", found, err)
	}
	if _, err := lintSource("x.go", []byte("package")); err == nil {
		t.Error("no Go")
	}
}
