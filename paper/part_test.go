package main

import (
	"strings"
	"testing"
)

func TestParts(t *testing.T) {
	text := "# A\n\nIt is <!--=a b-->1<!--/--> and <!--?c-->faster, by <!--=d--><!--/--> ns<!--/-->.\n\n`<!--=in code-->`\n\n```text\n<!--=in a block-->\n```\n\n<!--=table x \"y\"-->\n\nold\n\n<!--/-->\n"
	found, err := parts("x.md", text)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range found {
		got = append(got, strings.Join([]string{p.key, map[bool]string{true: "claim"}[p.claim], map[bool]string{true: "block"}[p.block], text[p.body.from:p.body.to]}, "|"))
	}
	want := []string{"a b|||1", "c|claim||faster, by <!--=d--><!--/--> ns", "d|||", "table x \"y\"||block|\n\nold\n\n"}
	if strings.Join(got, ";") != strings.Join(want, ";") {
		t.Errorf("got %q, want %q", got, want)
	}
	if found[3].line != 11 {
		t.Errorf("line %d", found[3].line)
	}
	filled := fill(text, found, map[int]string{0: "2", 2: "7", 3: "\n\nnew\n\n"})
	if want := strings.NewReplacer("-->1<", "-->2<", "<!--=d--><", "<!--=d-->7<", "old", "new").Replace(text); filled != want {
		t.Errorf("got %s", filled)
	}
}

func TestPartErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"a <!--=k-->1", `x.md:1: the part "k" has no end`},
		{"a\nb <!--/-->", "x.md:2: an end marker"},
		{"a <!--=-->1<!--/-->", "without a key"},
		{"a <!--=k-->1 <!--=l-->2<!--/--><!--/-->", "begins before the generated part"},
		{"<!--=k-->1<!--/--> is", "begins with the marker"},
		{"- <!--=k-->1<!--/--> is", "begins with the marker"},
		{"<!--=k-->\n1 <!--/-->", "or neither"},
	} {
		if _, err := parts("x.md", c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.text, err, c.want)
		}
	}
}

// TestUnwrapped: in a paragraph a marker never begins a line, as Markdown would take
// the line as HTML.
func TestUnwrapped(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"It takes\n<!--=k-->1<!--/--> ns\nor more.", "It takes <!--=k-->1<!--/--> ns\nor more."},
		{"- it takes\n  <!--=k-->1<!--/--> ns", "- it takes <!--=k-->1<!--/--> ns"},
		{"a\n\n<!--=table-->\n\nb\n\n<!--/-->\n", "a\n\n<!--=table-->\n\nb\n\n<!--/-->\n"},
		{"# A\n<!--=k-->1<!--/-->", "# A\n<!--=k-->1<!--/-->"},
		{"```\na\n<!--=k-->1\n```\n", "```\na\n<!--=k-->1\n```\n"},
	} {
		got := unwrapped(c.text)
		if got != c.want || unwrapped(got) != got {
			t.Errorf("%q: got %q, want %q", c.text, got, c.want)
		}
	}
}

func TestCodeSpansParseOnce(t *testing.T) {
	source := []byte(strings.Repeat("a `b`\n\n```\nc\n```\n\n", 50))
	parse := testing.AllocsPerRun(5, func() { markdown.Parse(source) })
	if got := testing.AllocsPerRun(5, func() { codeSpans(source) }); got > 1.5*parse {
		t.Errorf("%v allocations, but parsing takes %v", got, parse)
	}
}
