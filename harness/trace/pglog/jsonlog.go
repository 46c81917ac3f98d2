package pglog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
)

// A jsonSource reads a jsonlog: one object on each line.
type jsonSource struct {
	in      *input
	line    []byte
	entries int
}

type jsonRecord struct {
	Time      string      `json:"timestamp"`
	Database  string      `json:"dbname"`
	Pid       json.Number `json:"pid"`
	Session   string      `json:"session_id"`
	Line      json.Number `json:"line_num"`
	Tag       string      `json:"ps"`
	Started   string      `json:"session_start"`
	Vxid      string      `json:"vxid"`
	Xid       json.Number `json:"txid"`
	Severity  string      `json:"error_severity"`
	Code      string      `json:"state_code"`
	Message   string      `json:"message"`
	Detail    string      `json:"detail"`
	Context   string      `json:"context"`
	Statement string      `json:"statement"`
	Cursor    json.Number `json:"cursor_position"`
	Backend   string      `json:"backend_type"`
}

func (s *jsonSource) next() (entry, error) {
	var pos position
	for s.line = s.line[:0]; len(bytes.TrimSpace(s.line)) == 0; {
		pos = s.in.nextLine()
		s.in.beginRecord()
		var err error
		if s.line, err = s.in.readLine(s.line[:0]); err == io.EOF {
			return entry{}, err
		} else if err != nil {
			return entry{}, s.in.failed(pos, err)
		}
	}
	if err := s.in.endRecord(pos); err != nil {
		return entry{}, err
	}
	var r jsonRecord
	err := json.Unmarshal(s.line, &r)
	complete := r.Session != "" && r.Severity != ""
	switch s.entries++; {
	case err != nil && s.in.last != '\n' && s.in.exhausted():
		return entry{}, s.in.torn("the last line is not complete")
	case !complete && s.entries == 1:
		return entry{}, &logError{pos, fmt.Errorf("%w: the first line is not a JSON object with session_id and error_severity; %s", errForeign, otherServiceRemedy)}
	case err != nil:
		return entry{}, damaged(pos, jsonlog, "invalid JSON, or a field of the wrong type")
	case !complete:
		return entry{}, damaged(pos, jsonlog, "no session_id or no error_severity")
	}
	e := entry{
		pos: pos, time: r.Time, session: r.Session, started: r.Started, pid: string(r.Pid), line: string(r.Line),
		database: r.Database, backend: r.Backend, tag: r.Tag, vxid: r.Vxid, xid: string(r.Xid), showsVxid: true, showsXid: true,
		severity: r.Severity, code: r.Code, message: r.Message, detail: r.Detail, context: r.Context, statement: r.Statement, cursor: string(r.Cursor),
	}
	s.in.complete(&e, s.in.lines)
	return e, nil
}
