package mutation

//ci:skip-package race

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/internal/test/testfile"
)

const sample = `package p

var limit = 3

func one() int { return 1 }

// Add has a comment.
func (c *counter[T]) Add() {
	c.n++ // and here

	c.m++
	c.n++
}
`

// mutated returns the sample with the edits, on one line, or the error.
func mutated(t *testing.T, edits string) (string, error) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "p.go"), sample)
	p, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	mutants, err := Read(fstest.MapFS{"f": {Data: []byte(edits)}}, "f")
	if err != nil {
		return "", err
	}
	text, err := generate(p, mutants)
	return normalize(string(text)), err
}

func TestGenerate(t *testing.T) {
	for edits, want := range map[string]string{
		"mutant m\n@ one\n- return 1\n+ return 2":                   `if fault.On == "m" { return 2 } else { return 1 }`,
		"\ufeffmutant m\r\n@ counter.Add\r\n- c.n++\r\n  c.m++\r\n": `if fault.On == "m" { } else { c.n++ } c.m++ c.n++`,
		"mutant m\n@ limit\n- var limit = 3\n+ var limit = 4":       `var limit = fault.If("m", 4, 3)`,
	} {
		if got, err := mutated(t, edits); err != nil || !strings.Contains(got, want) {
			t.Errorf("%q: got %s (%v), want %s", edits, got, err, want)
		}
	}
}

func TestBadEdits(t *testing.T) {
	for edits, want := range map[string]string{
		"":                                    "no mutants in f",
		"@ one":                               "f:1: unexpected",
		"mutant m\n- return 1":                "f:2: unexpected",
		"mutant m":                            "m changes nothing",
		"mutant m\nmutant m":                  "two mutants are named m",
		"mutant m\n@ one\n  return 1":         "f:2: m: the hunk changes nothing",
		"mutant m\n@ two\n- return 1":         `f:2: m: package p has no "two"`,
		"mutant m\n@ one\n- return 2":         "f:2: m: the hunk matches 0 places",
		"mutant m\n@ counter.Add\n- c.n++":    "matches 2 places",
		"mutant m\n@ one\n- return 1\n+ if {": "correct the syntax",
		"mutant m\n@ one\n- func one() int {\n+ func one() uint {": "changes the signature",
	} {
		if _, err := mutated(t, edits); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", edits, err, want)
		}
	}
}

func TestSplit(t *testing.T) {
	mutants, err := parse("f", []byte("mutant both\n@ one\n@ sub/T.two\nmutant empty\nmutant typo\n@ sbu/three"))
	if err != nil {
		t.Fatal(err)
	}
	parts := split(mutants, []string{"sub"})
	for p, want := range map[string]string{"": "both one empty typo sbu/three", "sub": "both T.two"} {
		var got []string
		for _, m := range parts[p] {
			got = append(got, m.Name)
			for _, h := range m.hunks {
				got = append(got, h.decl)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("package %q has %q, want %s", p, got, want)
		}
	}
}
