package compare

import (
	"strings"
	"testing"
)

// withVerdicts has a line for each letter: slower, faster, equal or undecided.
func withVerdicts(verdicts string) *comparison {
	c := &comparison{A: runSide{Variant: "a"}, B: runSide{Variant: "b"}, Each: 0.99, Margin: 0.05}
	for _, letter := range verdicts {
		l := caseLine{Workload: "case-" + string(letter), N: 3, Verdict: map[rune]change{
			's': slower, 'f': faster, 'e': same, 'u': undecided}[letter]}
		if letter == 'u' {
			l.Why = "too few"
		}
		c.Lines = append(c.Lines, l)
	}
	return c
}

func TestSentence(t *testing.T) {
	for verdicts, want := range map[string]string{
		"fff":   "b is faster than a in all 3 cases.",
		"e":     "b is as fast as a in the only case.",
		"ffesu": "b is slower than a in 1 of 5 cases, faster in 2 and as fast in 1 (1 undecided).",
		"uu":    "No case decides whether b is faster than a (2 undecided).",
	} {
		if got := sentence(withVerdicts(verdicts), "case"); got != want {
			t.Errorf("%s: %s", verdicts, got)
		}
	}
	c := withVerdicts("f")
	c.OnlyB, c.Problems = []string{"x"}, []string{"truncated"}
	if got := sentence(c, "case"); got != "b is faster than a in 1 of 2 cases (1 on one side only, 1 problem in the files)." {
		t.Error(got)
	}
}

func TestAnswerComesFirst(t *testing.T) {
	text := func(f Finding) string {
		var b strings.Builder
		if err := f.Write(&b); err != nil {
			t.Fatal(err)
		}
		return strings.Join(strings.Fields(b.String()), " ")
	}
	command := strings.Fields("xbench run -with ./b -slices=3 -variant a,b,c -baseline c -o here -workload txn")
	got := text(Finding{withVerdicts("s" + strings.Repeat("u", 9)), withVerdicts("ff"), command})
	const want = "b is faster than a in all 2 store cases. b is slower than a in 1 of 10 other cases (9 undecided). " +
		"This command decides more: xbench run -with ./b -workload txn -variant a,b -slices 18 THE STORE"
	if !strings.HasPrefix(got, want) || strings.Contains(got, "case-u") || !strings.Contains(got, "9 undecided: too few") ||
		strings.Index(got, "case-f") > strings.Index(got, "case-s") {
		t.Error(got)
	}
	if got := text(Finding{comparison: withVerdicts("fu")}); !strings.Contains(got, "case-u") {
		t.Errorf("a single undecided case is not listed: %s", got)
	}
	disturbed := withVerdicts("u")
	if disturbed.Lines[0].Dropped = 30; !strings.Contains(text(Finding{comparison: disturbed}), "idle machine with -slices 18") {
		t.Error(text(Finding{comparison: disturbed}))
	}
	unequal := withVerdicts("fu") // more samples would not help
	unequal.Lines[1].N, unequal.Lines[1].Lo, unequal.Lines[1].Hi = 99, 2, 3
	if got := text(Finding{comparison: unequal}); strings.Contains(got, "-slices") {
		t.Error(got)
	}
}
