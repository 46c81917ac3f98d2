package pglog

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"xidlab/harness/trace/pglog/internal/logwrap"
)

// An entry is one message of the server, in any format. Fields that the format or
// the message lacks are empty.
type entry struct {
	pos     position
	time    string
	session string // session_id
	started string // session_start_time
	pid     string
	server  string // its name in a wrapper
	line    string // session_line_num
	extra   uint8  // further line numbers that the message used

	database, backend   string
	tag, vxid, xid      string
	showsVxid, showsXid bool

	severity, code, message string
	detail, context         string
	statement               string // that caused the message
	cursor                  string // the place of an error in statement, in characters from 1
}

// A logFormat is a value of log_destination.
type logFormat string

const (
	csvlog    logFormat = "csvlog"
	jsonlog   logFormat = "jsonlog"
	stderrLog logFormat = "stderr log"
)

// A source reads the entries of one file.
type source interface {
	// next returns the next entry, or io.EOF.
	next() (entry, error)
}

var afterBareCR = regexp.MustCompile(`\r\d{4}-\d\d-\d\d \d\d:`)

var errBareCR = fmt.Errorf("%w log: its lines end in CR alone; convert them with tr '\\r' '\\n'", errDamaged)

var csvStart = regexp.MustCompile(`^("?\d{4}-\d\d-\d\d[ T][\d:.]+ ?[\w+:-]*"?,|"?log_time"?,)`)

// open recognises the format of a file by its first line.
func (im *importer) open(in *input) (source, logFormat, error) {
	head, _ := in.buffered.Peek(longestPrefix) // a later read returns the error
	first := bytes.TrimLeft(head, " \r\n")
	switch {
	case !bytes.Contains(head, []byte("\n")) && afterBareCR.Match(head):
		return nil, "", &logError{in.nextLine(), errBareCR}
	case slices.ContainsFunc(im.prefixes, func(p *prefix) bool { return p.pattern.Match(first) }):
	case bytes.HasPrefix(first, []byte("{")):
		return &jsonSource{in: in}, jsonlog, nil
	case csvStart.Match(first):
		return newCSVSource(in), csvlog, nil
	}
	src, err := newStderrSource(in, im.prefixes, im.notes)
	return src, stderrLog, err
}

const readAhead = 1 << 16

var errNUL = errors.New("a NUL byte, which the server never writes; if this is a log, remove them with tr -d '\\000'")

// An input is the text of a file. It tracks the position, and stops reading at a NUL
// byte and inside a record that exceeds the limit.
type input struct {
	name     string
	r        io.Reader
	buffered *bufio.Reader // reads from this input
	err      error
	wrapped  *logwrap.Log // the source of r, if the file has a wrapper

	line, column int // of the next byte from r
	n            int64
	last         byte

	limit       int64
	recordStart int64
	lines       int // returned by readLine
}

func newInput(name string, r io.Reader, limit int64) *input {
	in := &input{name: name, r: r, line: 1, column: 1, limit: limit}
	in.buffered = bufio.NewReaderSize(in, readAhead)
	return in
}

func (in *input) Read(p []byte) (n int, err error) {
	if in.err == nil && in.n-in.recordStart > in.limit+2*readAhead {
		in.err = errLimit
	}
	if in.err != nil {
		return 0, in.err
	}
	n, in.err = in.r.Read(p)
	if i := bytes.IndexByte(p[:n], 0); i >= 0 {
		n, in.err = i, errNUL
	}
	if n > 0 {
		in.n, in.last = in.n+int64(n), p[n-1]
		in.line += bytes.Count(p[:n], []byte{'\n'})
		if i := bytes.LastIndexByte(p[:n], '\n'); i >= 0 {
			in.column = n - i
		} else {
			in.column += n
		}
	}
	return n, in.err
}

// offset returns how many bytes the readers of buffered have consumed.
func (in *input) offset() int64 { return in.n - int64(in.buffered.Buffered()) }

// beginRecord starts the count of a record's size, and endRecord checks it.
func (in *input) beginRecord() {
	if in.recordStart = in.offset(); in.wrapped != nil {
		in.wrapped.Forget(in.lines)
	}
}

func (in *input) endRecord(start position) error {
	if in.offset()-in.recordStart > in.limit {
		return in.failed(start, errLimit)
	}
	return nil
}

func (in *input) end() position { return in.position(in.line, in.column) }

// exhausted reports whether the whole file has been consumed.
func (in *input) exhausted() bool {
	_, err := in.buffered.Peek(1)
	return err == io.EOF
}

// failed explains an error of reading the record at start.
func (in *input) failed(start position, err error) error {
	switch {
	case err == errLimit:
		return &logError{start, fmt.Errorf("the record %w of %s; raise -max-record", errLimit, size(in.limit))}
	case err == errNUL && in.line == 1:
		return &logError{in.end(), fmt.Errorf("%w: it has %v", errForeign, err)}
	case err == errNUL:
		return &logError{in.end(), fmt.Errorf("%w log: it has %v", errDamaged, err)}
	case errors.Is(err, io.ErrUnexpectedEOF):
		err = errTruncated
	}
	return &logError{in.end(), fmt.Errorf("reading: %w; copy the log again", err)}
}

func (in *input) torn(what string) error {
	return &logError{in.end(), fmt.Errorf("%s: %w; copy the log again, or delete its last line", what, errTruncated)}
}

func size(n int64) string {
	if n%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", n>>20)
	}
	return fmt.Sprintf("%d bytes", n)
}

// nextLine is the position of the line that readLine reads next.
func (in *input) nextLine() position { return in.position(in.lines+1, 1) }

// readLine appends the rest of the line to b, without its end.
func (in *input) readLine(b []byte) ([]byte, error) {
	for start := len(b); ; {
		part, err := in.buffered.ReadSlice('\n')
		if len(b)+len(part) > cap(b) {
			b = append(make([]byte, 0, 2*len(b)+len(part)), b...) // append alone copies a long line five times
		}
		b = append(b, part...)
		switch {
		case err == bufio.ErrBufferFull:
			continue
		case err != nil && (err != io.EOF || len(b) == start):
			return b, err
		}
		in.lines++
		return b[:start+len(bytes.TrimRight(b[start:], "\r\n"))], nil
	}
}
