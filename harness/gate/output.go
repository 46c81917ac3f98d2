package gate

import (
	"bytes"
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// A lineWriter passes each line to a function. It keeps only the end of a long line:
// package testing writes there, after whatever the benchmark printed.
type lineWriter struct {
	each    func(line string)
	partial []byte
}

const longestLine = 64 << 10

func (w *lineWriter) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		w.partial = append(w.partial, part...)
		w.partial = w.partial[max(len(w.partial)-longestLine, 0):]
		if part[len(part)-1] == '\n' {
			w.flush()
		}
	}
	return len(p), nil
}

func (w *lineWriter) flush() {
	w.each(strings.TrimRight(string(w.partial), "\r\n"))
	w.partial = w.partial[:0]
}

// metrics are the values of a result line, by unit.
type metrics map[string]float64

// parseResult returns the metrics at the end of a line, or nil. A benchmark's own
// output lands between its name and its metrics, so benchfmt cannot read the line. The
// metrics are one write, which -test.benchmem ends with B/op and allocs/op.
func parseResult(line string) metrics {
	if !strings.HasSuffix(line, " allocs/op") {
		return nil
	}
	m := parseMetrics(line)
	if _, ok := m["B/op"]; !ok {
		return nil
	}
	return m
}

// parseMetrics reads the tab-separated metrics at the end of a line, after its first field.
func parseMetrics(line string) metrics {
	m := metrics{}
	fields := strings.Split(line, "\t")
	for i := len(fields) - 1; i > 0; i-- {
		number, unit, ok := strings.Cut(strings.TrimSpace(fields[i]), " ")
		value, err := strconv.ParseFloat(number, 64)
		if !ok || err != nil {
			break
		}
		m[unit] = value
	}
	return m
}

// A transcript is the part of a test binary's output that the gate needs. Its size does
// not depend on how much the benchmarks print.
type transcript struct {
	// event, if set, receives the lines that -test.v=test2json frames, such as
	// "=== RUN" with a name. Afterwards result and logged are cleared.
	event func(kind, name string)
	units units // if set, receives the Unit lines

	result   metrics  // the last one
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

func (t *transcript) stdout(line string) {
	t.units.read(line)
	// The messages of a benchmark follow its result, and may quote another.
	t.reported = t.reported || t.event == nil && t.result != nil && strings.HasPrefix(line, "--- BENCH: ")
	if m := parseResult(line); m != nil && !t.reported {
		t.result, t.inLog = m, false
		return
	}
	if t.inLog && strings.HasPrefix(line, "        ") {
		last := &t.logged[len(t.logged)-1]
		*last = shorten(*last + line)
		return
	}
	t.inLog = false
	if i := strings.LastIndex(line, frame); i >= 0 && t.event != nil {
		if m := eventLine.FindStringSubmatch(line[i+1:]); m != nil {
			t.event(m[1], m[2])
			t.result, t.logged = nil, nil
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

func (t *transcript) stderr(line string) {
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

func (t *transcript) messages() string { return strings.Join(t.logged, "; ") }

// skipReason is the last message without its file and line, which differ between sides.
func (t *transcript) skipReason() string {
	if len(t.logged) == 0 {
		return ""
	}
	_, text, _ := strings.Cut(t.logged[len(t.logged)-1], ": ")
	return text
}

// cause explains an exit with that code and status text.
func (t *transcript) cause(code int, status string) string {
	if t.crash != "" && code != 0 && code != 1 { // the runtime exits with 2, or by a signal
		return shorten(t.crash)
	}
	for _, text := range []string{t.messages(), shorten(cmp.Or(t.lastError, t.printed))} {
		if text != "" {
			status += ": " + text
		}
	}
	return status
}

// shorten folds white space and cuts a text to the length of a message.
func shorten(text string) string {
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) > longestMessage {
		return string(runes[:longestMessage]) + "…"
	}
	return string(runes)
}
