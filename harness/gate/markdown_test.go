package gate

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testsize"
)

// Each benchmark prints a secret in another way. Its name is in the report, but the secret only inside samp.
func TestOutputOfBenchmarksIsMarked(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{
		"p_test.go": testFile(`const changed = «false|true»
func BenchmarkFatal(b *testing.B) { b.Fatal("SECRET1 </samp> SECRET2") }
func BenchmarkPanic(b *testing.B) { panic("SECRET3") }
func BenchmarkStderr(b *testing.B) { println("SECRET4"); os.Exit(1) }
func BenchmarkStdout(b *testing.B) { os.Stdout.WriteString("SECRET5\n"); os.Exit(0) }
func BenchmarkSkips(b *testing.B) { b.Skip("SECRET6") }
func BenchmarkNowSkips(b *testing.B) { if takes(b, 1000); changed { b.Skip("SECRET7") } }
func BenchmarkBrief(b *testing.B) { b.Skip("skip") }
func BenchmarkRepaired(b *testing.B) { if takes(b, 1000); !changed { b.Fatal("SECRET8") } }
func BenchmarkLate(b *testing.B) { if takes(b, 1000); changed && b.N > 1 { b.Fatal("SECRET9", [99]int{}) } }
func BenchmarkLong(b *testing.B) { if takes(b, 1000); b.N > 9000 { b.Fatal("SECRET10") } }
«func BenchmarkGone(b *testing.B) { takes(b, 1000) }|»`),
		"main/p_test.go": testFile(`func TestMain(*testing.M) { println("SECRET11") }
func BenchmarkX(*testing.B) {}`),
	})
	o.AllowNew, o.Long = true, 30*time.Millisecond
	e := mustOpen(t, o)
	s, cfg := mustStart(t, e), e.Config()
	cfg.Budget = ample
	finish(t, cfg, s)
	marked := regexp.MustCompile(`<samp>.*</samp>`)
	comment := func(r *Result) string {
		whole := reportText(t, r.WriteMarkdown)
		rest := marked.ReplaceAllString(whole, "")
		if strings.Contains(rest, "SECRET") {
			t.Errorf("a secret is outside samp:\n%s", rest)
		}
		return rest
	}
	r := e.Result(s)
	matches(t, reportText(t, r.WriteMarkdown), `^### .*SECRET9.*…`, `SECRET1 `, `SECRET2`, `SECRET3`, `SECRET4`,
		`SECRET5`, `SECRET6`, `SECRET7`, `SECRET8`, `SECRET10`, `SECRET11`)
	matches(t, comment(r), `^### ERROR: \w+ could not be compared: \n`, `add -allow-removed`,
		`Panic \(ERROR\): the working tree: \n`, `Long: short samples only: a long one fails`,
		`Brief \(skipped\): the benchmark is skipped at run time on both sides: \n`, `Repaired counts as new`)

	clear(e.quotes) // as in a process that resumes the run
	if err := e.Calibrate(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	e.unjudged, e.Skipped, e.Notes = nil, nil, nil // the listing of such a process would quote them again
	matches(t, comment(e.Result(s)), `Long: short samples only`)
}

func TestQuotesStayText(t *testing.T) {
	q := quotes{}
	q.add("@all")
	q.add("a")
	for text, want := range map[string]string{
		"x: @all; y":        "x: <samp>`@all;` y</samp>",
		"x_ (@all) *y*":     "`x_` <samp>`(@all)` `*y*`</samp>",
		"x (a) y: @all":     "x <samp>(a) y: `@all`</samp>",
		"a name has a <b>a": "a name has a `<b>a`",
	} {
		if got := q.markdown(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
