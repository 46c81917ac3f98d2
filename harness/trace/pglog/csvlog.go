package pglog

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
)

// Columns of a csvlog line. New versions append theirs.
const (
	colTime        = 0
	colDatabase    = 2
	colPid         = 3
	colSession     = 5
	colLine        = 6
	colTag         = 7
	colStarted     = 8
	colVxid        = 9
	colXid         = 10
	colSeverity    = 11
	colCode        = 12
	colMessage     = 13
	colDetail      = 14
	colContext     = 18
	colStatement   = 19
	colCursor      = 20
	colBackendType = 23 // since version 13

	fewestColumns = 22 // version 8.3
	mostColumns   = 256
)

type csvSource struct {
	in      *input
	csv     *csv.Reader
	columns int // in a line; 0: not known yet
}

func newCSVSource(in *input) *csvSource {
	s := &csvSource{in: in, csv: csv.NewReader(&recordFilter{in: in})}
	s.csv.ReuseRecord = true
	s.csv.FieldsPerRecord = -1
	return s
}

var errColumns = fmt.Errorf("more than %d columns, or an unpaired quote", mostColumns)

// A recordFilter passes a record on only once all of it is known to be within the limits.
// encoding/csv would first spend five times its size, and 40 bytes on each column.
type recordFilter struct {
	in      *input
	small   []byte
	pending [][]byte
}

func (f *recordFilter) Read(p []byte) (int, error) {
	if len(f.pending) == 0 {
		if err := f.fill(); err != nil && (err != io.EOF || len(f.pending) == 0) {
			return 0, err
		}
	}
	n := copy(p, f.pending[0])
	if f.pending[0] = f.pending[0][n:]; len(f.pending[0]) == 0 {
		f.pending[0], f.pending = nil, f.pending[1:]
	}
	return n, nil
}

// fill reads up to the next end of a line outside quotes.
func (f *recordFilter) fill() error {
	chunk, quoted, commas := f.small[:0], false, 0
	for {
		part, err := f.in.buffered.ReadSlice('\n')
		for _, char := range part {
			if quoted = quoted != (char == '"'); char == ',' && !quoted {
				commas++
			}
		}
		if commas >= mostColumns {
			return errColumns
		}
		chunk = append(chunk, part...)
		last := err == nil && !quoted || err != nil && err != bufio.ErrBufferFull
		if len(chunk) >= readAhead || last && len(chunk) > 0 {
			f.pending, f.small, chunk = append(f.pending, chunk), chunk, nil
		}
		if last {
			return err
		}
	}
}

func (s *csvSource) pos(column int) position {
	return s.in.position(s.csv.FieldPos(column))
}

func (s *csvSource) next() (entry, error) {
	f, err := s.fields()
	if err == nil && f[colTime] == "log_time" { // the header of an export from a table
		f, err = s.fields()
	}
	if err != nil {
		return entry{}, err
	}
	e := entry{
		pos: s.pos(0), time: f[colTime], session: f[colSession], started: f[colStarted], pid: f[colPid], line: f[colLine],
		database: f[colDatabase], tag: f[colTag], vxid: f[colVxid], xid: f[colXid], showsVxid: true, showsXid: true,
		severity: f[colSeverity], code: f[colCode], message: f[colMessage], detail: f[colDetail], context: f[colContext],
		statement: f[colStatement], cursor: f[colCursor],
	}
	if len(f) > colBackendType {
		e.backend = f[colBackendType]
	}
	s.in.complete(&e, s.in.lines)
	return e, nil
}

// fields returns the fields of the next record, valid until the next call.
func (s *csvSource) fields() ([]string, error) {
	start := s.in.nextLine()
	s.in.beginRecord()
	fields, err := s.csv.Read()
	var parse *csv.ParseError
	switch {
	case err == io.EOF:
		return nil, io.EOF
	case err == errColumns:
		return nil, damaged(start, csvlog, err.Error())
	case errors.As(err, &parse) && parse.Line >= s.in.line-1 && s.in.exhausted(): // in the last line
		return nil, s.in.torn(fmt.Sprintf("the record that starts at line %d is not complete", s.in.position(parse.StartLine, 1).Line))
	case parse != nil:
		return nil, damaged(s.in.position(parse.Line, parse.Column), csvlog, parse.Err.Error())
	case err != nil:
		return nil, s.in.failed(start, err)
	}
	n, cut := len(fields), s.in.last != '\n' && s.in.exhausted()
	switch first := s.columns == 0; {
	case first && n < fewestColumns && cut:
		return nil, s.in.torn(fmt.Sprintf("the only line has %d columns and no newline", n))
	case first && (n <= colMessage || !sessionID(fields[colSession]) && fields[colTime] != "log_time"):
		return nil, &logError{start, fmt.Errorf("%w: the first line has %d columns and no session id; for a stderr log, give its log_line_prefix with -prefix", errForeign, n)}
	case first && n < fewestColumns:
		return nil, &logError{s.pos(n - 1), fmt.Errorf("%w: %d columns, but every version writes at least %d; import the file as the server wrote it", errVersion, n, fewestColumns)}
	case cut:
		return nil, s.in.torn("the last line has no newline")
	case first:
		s.columns = n
	case n != s.columns:
		return nil, damaged(s.pos(n-1), csvlog, fmt.Sprintf("%d columns, the first line has %d", n, s.columns))
	}
	s.in.lines, _ = s.csv.FieldPos(n - 1)
	return fields, s.in.endRecord(start)
}
