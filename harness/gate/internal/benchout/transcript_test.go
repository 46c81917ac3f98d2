package benchout

//ci:skip-package race

import (
	"io"
	"maps"
	"strings"
	"testing"
	"testing/iotest"

	"xidlab/internal/test/testtext"
)

func transcribe(t *testing.T, stdout, stderr string) *Transcript {
	t.Helper()
	out := &Transcript{}
	o, e, flush := out.Writers()
	for w, text := range map[io.Writer]string{o: stdout, e: stderr} {
		if _, err := io.Copy(w, iotest.OneByteReader(strings.NewReader(text))); err != nil {
			t.Fatal(err)
		}
	}
	if kept := max(len(out.out.partial), len(out.errors.partial)); kept > longestLine {
		t.Fatalf("%d bytes kept", kept)
	}
	flush()
	return out
}

func TestResultAmidOutput(t *testing.T) {
	const fake = "       1\t 9 ns/op\t 9 B/op\t 9 allocs/op\n"
	for _, printed := range []string{"", ".", "42", "a\tb 7", "line\n", "\r50%", "\xff\x16", fake, "    x.go:1: text\n", "    x.go:1: ", strings.Repeat(".", 3*longestLine)} {
		out := transcribe(t, "BenchmarkX \t"+printed+"12345678\t  2.5 ns/op\t 8.00 MB/s\t 16 B/op\t 1 allocs/op\n--- BENCH: BenchmarkX\n    x.go:3: "+fake+"PASS\n", "")
		if m := out.Result; m["ns/op"] != 2.5 || m["B/op"] != 16 || m["allocs/op"] != 1 {
			t.Errorf("after %.20q: %v", printed, m)
		}
	}
}

func TestCrashCause(t *testing.T) {
	for _, c := range []struct {
		stdout, stderr string
		code           int
		want           string
	}{
		{"", "starting\n...panic: boom\n\tpanic: again\n\ngoroutine 1:\n", 2, "...panic: boom"},
		{"", "recovered panic: old\nfatal error: concurrent map writes\n\ngoroutine 1:\n", 2, "fatal error: concurrent map writes"},
		{"", "recovered panic: old\nno such table\n", 1, "recovered panic: old\nno such table"},
		{"--- FAIL: BenchmarkX\n    x.go:1: \n        Error: not equal\nFAIL\n", "", 1, "    x.go:1: \n        Error: not equal"},
		{"goos: linux\ncannot listen\n", "", 1, "cannot listen"},
		{"goos: linux\nBenchmarkX \t", "", -1, ""},
	} {
		if got := testtext.Revealed(transcribe(t, c.stdout, c.stderr).Cause(c.code)); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestMessagesOfGo127EqualThoseOfGo126(t *testing.T) {
	for _, c := range []struct{ go126, go127 string }{
		{"    x.go:1: bad\n", "\x0f    x.go:1: bad\x0e\n"},
		{"    x.go:1: \n        not equal\n", "\x0f    x.go:1: \n        not equal\x0e\n"},
		{"    x.go:1: \x1b[31mred\n", "    x.go:1: \x1b\x1b[31mred\n"},
		{"    x.go:1: \x16\x1b\n", "\x0f    x.go:1: \x1b\x16\x1b\x1b\x0e\n"},
	} {
		for _, printed := range []string{c.go126, c.go127} {
			out := Transcript{Event: func(kind, _ string) { t.Errorf("%q has the event %s", printed, kind) }}
			for line := range strings.Lines(printed) {
				out.stdout(strings.TrimSuffix(line, "\n"))
			}
			if got := testtext.Revealed(out.Printed()) + "\n"; got != c.go126 || !out.Logged {
				t.Errorf("the message of %q is %q, want %q", printed, got, c.go126)
			}
		}
	}
}

func TestUnitLines(t *testing.T) {
	out := Transcript{Units: Units{}}
	for _, line := range []string{"Unit MB/s better=higher", "BenchmarkX \tUnit hits assume=exact better=lower", "no Unit other better=lower"} {
		out.stdout(line)
	}
	if want := (Units{"B/s": {"higher", false}, "hits": {"lower", true}}); !maps.Equal(out.Units, want) {
		t.Errorf("got %v, want %v", out.Units, want)
	}
}

// A CI system masks only a whole secret, which may have spaces. So no limit may fall inside a line.
func TestLinesAreWholeOrAbsent(t *testing.T) {
	for _, start := range []string{"", "panic: ", "    x.go:1: "} {
		for n, whole := range map[int]bool{longestLine - 1: true, longestLine: false} {
			line := start + strings.Repeat("Z ", longestLine)[:n-2*len(start)] + start
			for _, out := range []*Transcript{transcribe(t, line+"\n", ""), transcribe(t, "", line+"\n")} {
				if got := testtext.Revealed(out.Cause(2)); whole && got != line || !whole && strings.Contains(got, "Z") {
					t.Errorf("a line of %d bytes after %q became one of %d", n, start, len(got))
				}
			}
		}
	}
}

func TestOnlyTheLastLinesAreKept(t *testing.T) {
	chatter := strings.Repeat("x\n", 3*keptLines)
	got := testtext.Revealed(transcribe(t, strings.Repeat("x", 2*longestLine)+"\n"+chatter+"no table\n", chatter).Cause(1))
	if lines := strings.Split(got, "\n"); len(lines) != 2*keptLines || lines[keptLines-1] != "no table" {
		t.Errorf("the cause is %q", got)
	}
}
