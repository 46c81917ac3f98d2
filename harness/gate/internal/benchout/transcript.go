// Package benchout parses the output of a Go test binary that runs benchmarks. The benchmarks may
// print anything themselves, and may crash.
package benchout

import (
	"bytes"
	"cmp"
	"io"
	"regexp"
	"strings"

	"xidlab/internal/format"
)

// A lineWriter passes each line to a function. It keeps only the end of a long line:
// package testing writes there, after whatever the benchmark printed.
type lineWriter struct {
	each    func(line string)
	partial []byte
	cut     bool // partial may start inside a word, which could be a secret
}

const longestLine = 64 << 10

func (w *lineWriter) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		w.partial = append(w.partial, part...)
		if excess := len(w.partial) - longestLine; excess > 0 {
			w.partial, w.cut = w.partial[excess:], true
		}
		if part[len(part)-1] == '\n' {
			w.flush()
		}
	}
	return len(p), nil
}

func (w *lineWriter) flush() {
	line := strings.TrimRight(string(w.partial), "\r\n")
	if w.cut {
		line = "…" + strings.TrimLeftFunc(line, func(r rune) bool { return r > ' ' })
	}
	w.each(line)
	w.partial, w.cut = w.partial[:0], false
}

// A Transcript is the part of a test binary's output that the gate needs. Its size does
// not depend on how much the benchmarks print.
type Transcript struct {
	// Event, if set, receives the lines that -test.v=test2json frames, such as
	// "=== RUN" with a name. Afterwards Result and the messages are cleared.
	Event func(kind, name string)
	Units Units             // if set, receives the Unit lines
	Quote func(text string) // if set, receives each part of the benchmarks' own output that a method returns

	Result   Metrics  // the last one
	reported bool     // the result is final
	logged   []string // the last messages of b.Log, b.Fatal and b.Skip
	inLog    bool     // an indented line continues the last message
	printed  string   // the last other line

	// Only stderr writes these, on another goroutine than stdout.
	crash, lastError string
}

const (
	frame          = "\x16" // precedes the lines of package testing under -test.v=test2json
	keptMessages   = 3
	longestMessage = 400
)

var (
	eventLine   = regexp.MustCompile(`^(=== RUN|=== NAME|--- FAIL|--- SKIP|--- BENCH|PASS|FAIL):? *(\S*)$`)
	logLine     = regexp.MustCompile(`    ([^\s:]+\.go:\d+:(?: .*)?)$`)
	routineLine = regexp.MustCompile(`^(Benchmark\S*\s*($|--- )|goos: |goarch: |pkg: |cpu: |--- |PASS$|FAIL$)`)
)

// Under -test.v=test2json, Go 1.27 encloses the message of an error in ^O and ^N. It puts ^[ before
// these two, ^V and ^[ itself wherever a message contains them. unmark restores the message.
var unmark = strings.NewReplacer("\x0f", "", "\x0e", "", "\x1b\x0f", "\x0f", "\x1b\x0e", "\x0e", "\x1b"+frame, frame, "\x1b\x1b", "\x1b")

// Writers returns the standard output and standard error for the process. The caller calls flush
// after the process has ended, to parse last lines that lack a newline.
func (t *Transcript) Writers() (stdout, stderr io.Writer, flush func()) {
	out, log := &lineWriter{each: t.stdout}, &lineWriter{each: t.stderr}
	return out, log, func() { out.flush(); log.flush() }
}

func (t *Transcript) stdout(line string) {
	if t.Event != nil && strings.ContainsAny(line, "\x0e\x0f\x1b") {
		line = unmark.Replace(line)
	}
	t.Units.read(line)
	// The messages of a benchmark follow its result, and may quote another.
	t.reported = t.reported || t.Event == nil && t.Result != nil && strings.HasPrefix(line, "--- BENCH: ")
	if m := parseResult(line); m != nil && !t.reported {
		t.Result, t.inLog = m, false
		return
	}
	if t.inLog && strings.HasPrefix(line, "        ") {
		last := &t.logged[len(t.logged)-1]
		*last = shorten(*last + line)
		return
	}
	t.inLog = false
	if i := strings.LastIndex(line, frame); i >= 0 && t.Event != nil {
		if m := eventLine.FindStringSubmatch(line[i+1:]); m != nil {
			t.Event(m[1], m[2])
			t.Result, t.logged = nil, nil
			return
		}
	}
	if strings.Contains(line, ".go:") {
		if m := logLine.FindStringSubmatch(line); m != nil {
			t.logged = append(t.logged[max(len(t.logged)+1-keptMessages, 0):], shorten(m[1]))
			t.inLog = true
			return
		}
	}
	if line != "" && !routineLine.MatchString(line) {
		t.printed = line
	}
}

func (t *Transcript) stderr(line string) {
	if strings.TrimSpace(line) == "" {
		return
	}
	t.lastError = line
	if line[0] == '\t' { // a stack frame, or a second panic during the first
		return
	}
	for _, start := range []string{"panic: ", "fatal error: ", "SIGSEGV: ", "SIGABRT: ", "SIGILL: ", "SIGBUS: ", "flag provided but not defined"} {
		if i := strings.Index(line, start); i >= 0 {
			t.crash = line[i:]
			return
		}
	}
}

func (t *Transcript) quoted(text string) string {
	if text != "" && t.Quote != nil {
		t.Quote(text)
	}
	return text
}

// Messages returns what the current benchmark has logged last, or "".
func (t *Transcript) Messages() string { return t.quoted(strings.Join(t.logged, "; ")) }

// SkipReason is the last message without its file and line, which differ between sides.
func (t *Transcript) SkipReason() string {
	if len(t.logged) == 0 {
		return ""
	}
	_, text, _ := strings.Cut(t.logged[len(t.logged)-1], ": ")
	return t.quoted(text)
}

// Cause explains an exit with that code and status text.
func (t *Transcript) Cause(code int, status string) string {
	if t.crash != "" && code != 0 && code != 1 { // the runtime exits with 2, or by a signal
		return t.quoted(shorten(t.crash))
	}
	for _, text := range []string{t.Messages(), shorten(cmp.Or(t.lastError, t.printed))} {
		if text != "" {
			status += ": " + t.quoted(text)
		}
	}
	return status
}

// shorten cuts a text to the length of a message. It may be longer if a long word, such as JSON, would be lost.
func shorten(text string) string {
	if short := format.Abridge(text, longestMessage); format.Width(short) > longestMessage/2 {
		return short
	}
	return format.Abridge(text, 10*longestMessage)
}
