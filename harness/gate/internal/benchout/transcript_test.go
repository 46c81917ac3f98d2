package benchout

//ci:skip-package race

import (
	"io"
	"maps"
	"strings"
	"testing"
	"testing/iotest"
)

func transcribe(t *testing.T, stdout, stderr string) *Transcript {
	t.Helper()
	out := &Transcript{}
	for w, text := range map[*lineWriter]string{{each: out.stdout}: stdout, {each: out.stderr}: stderr} {
		if _, err := io.Copy(w, iotest.OneByteReader(strings.NewReader(text))); err != nil || len(w.partial) > longestLine {
			t.Fatalf("%v, %d bytes kept", err, len(w.partial))
		}
		w.flush()
	}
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
		{"", "starting\n...panic: boom\n\tpanic: again\n\ngoroutine 1:\n", 2, "panic: boom"},
		{"", "recovered panic: old\nfatal error: concurrent map writes\n\ngoroutine 1:\n", 2, "fatal error: concurrent map writes"},
		{"", "recovered panic: old\nno such table\n", 1, "exit: no such table"},
		{"--- FAIL: BenchmarkX\n    x.go:1: \n        Error: not equal\nFAIL\n", "", 1, "exit: x.go:1: Error: not equal"},
		{"goos: linux\ncannot listen\n", "", 1, "exit: cannot listen"},
		{"goos: linux\nBenchmarkX \t", "", -1, "exit"},
	} {
		if got := transcribe(t, c.stdout, c.stderr).Cause(c.code, "exit"); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestMessagesOfGo127EqualThoseOfGo126(t *testing.T) {
	for _, c := range []struct{ go126, go127, want string }{
		{"    x.go:1: bad\n", "\x0f    x.go:1: bad\x0e\n", "x.go:1: bad"},
		{"    x.go:1: \n        not equal\n", "\x0f    x.go:1: \n        not equal\x0e\n", "x.go:1: not equal"},
		{"    x.go:1: \x1b[31mred\n", "    x.go:1: \x1b\x1b[31mred\n", "x.go:1: \x1b[31mred"},
		{"    x.go:1: \x16\x1b\n", "\x0f    x.go:1: \x1b\x16\x1b\x1b\x0e\n", "x.go:1: \x16\x1b"},
	} {
		for _, printed := range []string{c.go126, c.go127} {
			out := Transcript{Event: func(kind, _ string) { t.Errorf("%q has the event %s", printed, kind) }}
			for line := range strings.Lines(printed) {
				out.stdout(strings.TrimSuffix(line, "\n"))
			}
			if got := out.Messages(); got != c.want {
				t.Errorf("the message of %q is %q, want %q", printed, got, c.want)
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

// GitHub masks only a whole secret, so no limit may fall inside a word.
func TestSecretsAreWholeOrAbsent(t *testing.T) {
	const secret = "ZZZZZZZZ"
	for _, limit := range []int{longestMessage, 10 * longestMessage, longestLine} {
		for _, filler := range []string{"x ", "é"} {
			for n := limit - 2*len(secret); n <= limit; n += 3 {
				padding := string([]rune(strings.Repeat(filler, n))[:n])
				if limit == longestLine {
					padding = padding[:n]
				}
				for _, line := range []string{padding + secret, secret + " " + padding,
					"    x.go:1: " + padding + secret} {
					var out Transcript
					stdout, _, _ := out.Writers()
					if _, err := io.WriteString(stdout, line+"\n"); err != nil {
						t.Fatal(err)
					}
					if got := out.Cause(1, "exit"); strings.Contains(strings.ReplaceAll(got, secret, ""), "Z") {
						t.Fatalf("with %d characters of %q, the cause is %s", n, filler, got)
					}
				}
			}
		}
	}
}

func TestLengthOfMessages(t *testing.T) {
	words, json := strings.Repeat("word ", longestMessage), "error: "+strings.Repeat("{}", longestMessage)
	if short := shorten(words); len(short) > longestMessage+len("…") || shorten(json) != json {
		t.Errorf("the messages are\n%s\n%s", short, shorten(json))
	}
	got := transcribe(t, strings.Repeat("x", 2*longestLine)+"\nno table\n", "").Cause(1, "exit")
	if got != "exit: no table" {
		t.Errorf("after a long line, the cause is %q", got)
	}
}
