// Package benchout parses the output of a Go test binary that runs benchmarks. The benchmarks may
// print anything themselves, and may crash.
package benchout

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"

	"xidlab/internal/foreign"
)

// A lineWriter passes each line to a function. It keeps only the end of a long line:
// package testing writes there, after whatever the benchmark printed.
type lineWriter struct {
	each    func(line string)
	partial []byte
	cut     bool     // partial lacks the start of its line
	kept    []string // the last lines for the log
}

const longestLine, keptLines = 64 << 10, 40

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
	w.each(strings.TrimRight(string(w.partial), "\r\n"))
	w.partial, w.cut = w.partial[:0], false
}

// keep saves the current line for the log. A CI system masks only a whole secret, so it never saves part of a line.
func (w *lineWriter) keep(line string) {
	if w.cut {
		line = "(a line of over 64 KiB is left out)"
	}
	if strings.TrimSpace(line) != "" {
		w.kept = append(w.kept[max(len(w.kept)+1-keptLines, 0):], line)
	}
}

// A Transcript is the part of a test binary's output that the gate needs. Its size does
// not depend on how much the benchmarks print.
type Transcript struct {
	// Event, if set, receives the lines that -test.v=test2json frames, such as
	// "=== RUN" with a name. Afterwards Result, Logged and the printed lines are cleared.
	Event func(kind, name string)
	Units Units // if set, receives the Unit lines

	Result   Metrics // the last one
	Logged   bool    // the current benchmark has called b.Log, b.Fatal or b.Skip with a message
	reported bool    // the result is final
	out      lineWriter

	// Only stderr writes these, on another goroutine than stdout.
	errors lineWriter
	crash  string // the first line of the runtime's report
}

const frame = "\x16" // precedes the lines of package testing under -test.v=test2json

var (
	eventLine   = regexp.MustCompile(`^(=== RUN|=== NAME|--- FAIL|--- SKIP|--- BENCH|PASS|FAIL):? *(\S*)$`)
	logLine     = regexp.MustCompile(`    [^\s:]+\.go:\d+:( |$)`)
	routineLine = regexp.MustCompile(`^(Benchmark\S*\s*($|--- )|goos: |goarch: |pkg: |cpu: |--- |PASS$|FAIL$)`)
)

// Under -test.v=test2json, Go 1.27 encloses the message of an error in ^O and ^N. It puts ^[ before
// these two, ^V and ^[ itself wherever a message contains them. unmark restores the message.
var unmark = strings.NewReplacer("\x0f", "", "\x0e", "", "\x1b\x0f", "\x0f", "\x1b\x0e", "\x0e", "\x1b"+frame, frame, "\x1b\x1b", "\x1b")

// Writers returns the standard output and standard error for the process. The caller calls flush
// after the process has ended, to parse last lines that lack a newline.
func (t *Transcript) Writers() (stdout, stderr io.Writer, flush func()) {
	t.out.each, t.errors.each = t.stdout, t.stderr
	return &t.out, &t.errors, func() { t.out.flush(); t.errors.flush() }
}

func (t *Transcript) stdout(line string) {
	if t.Event != nil && strings.ContainsAny(line, "\x0e\x0f\x1b") {
		line = unmark.Replace(line)
	}
	t.Units.read(line)
	// The messages of a benchmark follow its result, and may quote another.
	t.reported = t.reported || t.Event == nil && t.Result != nil && strings.HasPrefix(line, "--- BENCH: ")
	if m := parseResult(line); m != nil && !t.reported {
		t.Result = m
		return
	}
	if i := strings.LastIndex(line, frame); i >= 0 && t.Event != nil {
		if m := eventLine.FindStringSubmatch(line[i+1:]); m != nil {
			t.Event(m[1], m[2])
			t.Result, t.Logged, t.out.kept = nil, false, nil
			return
		}
	}
	t.Logged = t.Logged || strings.Contains(line, ".go:") && logLine.MatchString(line)
	if !routineLine.MatchString(line) {
		t.out.keep(line)
	}
}

func (t *Transcript) stderr(line string) {
	t.errors.keep(line)
	if strings.HasPrefix(line, "\t") { // a stack frame, or a second panic during the first
		return
	}
	for _, start := range []string{"panic: ", "fatal error: ", "SIGSEGV: ", "SIGABRT: ", "SIGILL: ", "SIGBUS: ", "flag provided but not defined"} {
		if strings.Contains(line, start) {
			t.crash = t.errors.kept[len(t.errors.kept)-1]
		}
	}
}

// Printed returns the last lines of the current benchmark's standard output, unchanged. Event may call it.
func (t *Transcript) Printed() foreign.Text { return foreign.New(strings.Join(t.out.kept, "\n")) }

// Cause returns the lines that explain an exit with that code, unchanged.
func (t *Transcript) Cause(code int) foreign.Text {
	if t.crash != "" && code != 0 && code != 1 { // the runtime exits with 2, or by a signal
		return foreign.New(t.crash)
	}
	return foreign.New(strings.Join(slices.Concat(t.out.kept, t.errors.kept), "\n"))
}
