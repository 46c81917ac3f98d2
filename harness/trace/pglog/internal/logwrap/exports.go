package logwrap

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

var (
	// lists are the keys under which the APIs of CloudWatch and Cloud Logging return events.
	lists = []string{"events", "logEvents", "entries"}

	jsonList   = regexp.MustCompile(`^\s*(\[\s*\{|\{[^{}]*"(` + strings.Join(lists, "|") + `)"\s*:\s*\[)`)
	jsonObject = regexp.MustCompile(`^\s*\{`)
	exportKey  = regexp.MustCompile(`"(textPayload|jsonPayload|insertId|@message|ingestionTime|logStreamName|log)"\s*:`)
	csvHeader  = regexp.MustCompile(`(?i)^([\w@."]*,)*"?(@?message|textPayload|jsonPayload\.(message|log|msg))"?(,[\w@."]*)*\r?\n`)
)

func detectExport(head []byte) *Wrapper {
	switch {
	case jsonList.Match(head):
		return &Wrapper{read: readJSONLists, IsExport: true}
	case jsonObject.Match(head) && exportKey.Match(head):
		return &Wrapper{read: readJSONObjects, IsExport: true}
	case csvHeader.Match(head):
		return &Wrapper{read: readCSV, IsExport: true}
	}
	return nil
}

// An exportRecord has the fields of Cloud Logging, of CloudWatch and its Logs Insights, and
// of Docker's json-file driver.
type exportRecord struct {
	TextPayload string
	JSONPayload json.RawMessage
	Resource    struct {
		Labels struct {
			Database  string `json:"database_id"`
			Pod       string `json:"pod_name"`
			Container string `json:"container_name"`
		}
	}
	Timestamp json.RawMessage // a string or a number

	Message, LogStreamName string
	InsightsMessage        string `json:"@message"`
	InsightsTime           string `json:"@timestamp"`
	InsightsStream         string `json:"@logStream"`

	Log, Time string

	InsertID, EventID string // services deliver a record at least once
}

// payloadText returns the server's text in a jsonPayload. An agent either puts a line into one field,
// or parses a line that is JSON itself.
func payloadText(payload json.RawMessage) string {
	var p struct {
		Message, Log, Msg string
		Severity          string `json:"error_severity"`
		Pod               string `json:"logging_pod"`
		Record            json.RawMessage
	}
	if len(payload) == 0 {
		return ""
	}
	_ = json.Unmarshal(payload, &p) // other programs use these names for other types, which stay empty
	if p.Severity == "" && p.Pod == "" && p.Record == nil {
		return cmp.Or(p.Message, p.Log, p.Msg)
	}
	var line bytes.Buffer
	_ = json.Compact(&line, payload) // it was decoded, so it is valid
	return line.String()
}

func (c *collector) addExported(line int, text, time, source string) error {
	return c.add(Event{Line: line, Time: parseTime(time), Source: instanceOf(source), text: strings.TrimRight(text, "\r\n"), blank: text == ""})
}

// A jsonReader decodes records, and knows their lines.
type jsonReader struct {
	*json.Decoder
	in      *collector
	read    bytes.Buffer // what the Decoder has read from offset on
	offset  int64
	line    int
	partial strings.Builder
	starved bool // the Decoder has asked for more than the input has
}

// cutByDocker reports whether a line goes on in the next record. Docker cuts lines at 16 KiB,
// and replaces the bytes of a character that it cuts. Other collectors drop every newline.
func cutByDocker(text string) bool {
	const size, replaced = 16 << 10, 12
	return len(text) >= size && len(text) <= size+replaced && !strings.HasSuffix(text, "\n")
}

func newJSONReader(in *collector) *jsonReader {
	r := &jsonReader{in: in, line: 1}
	r.Decoder = json.NewDecoder(r)
	return r
}

// Read feeds the Decoder.
func (r *jsonReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.read.Write(p[:n])
	r.starved = n == 0 && err == io.EOF
	return n, err
}

// failed is [located] for an error of the Decoder. Since Go 1.27, an input that ends between two tokens can give a
// syntax error. The Decoder reads on only while its text is valid, so that error means that the input was cut off.
func (r *jsonReader) failed(line int, err error) error {
	if _, syntax := err.(*json.SyntaxError); syntax && r.starved {
		return io.ErrUnexpectedEOF
	}
	return located(line, err)
}

// nextLine returns the line at which the Decoder's next value starts.
func (r *jsonReader) nextLine() int {
	r.More()
	r.line += bytes.Count(r.read.Next(int(r.InputOffset()-r.offset)), []byte("\n"))
	r.offset = r.InputOffset()
	rest := r.read.Bytes()
	return r.line + bytes.Count(rest[:len(rest)-len(bytes.TrimLeft(rest, ", \t\r\n"))], []byte("\n"))
}

func (r *jsonReader) record() error {
	line := r.nextLine()
	if r.partial.Len() == 0 {
		r.in.BeginRecord(line)
	}
	var e exportRecord
	if err := r.Decode(&e); err != nil {
		return r.failed(line, err)
	}
	if r.partial.WriteString(e.Log); cutByDocker(e.Log) && r.More() {
		return nil
	}
	defer r.partial.Reset()
	payload := cmp.Or(e.TextPayload, payloadText(e.JSONPayload))
	if id := e.InsertID + e.EventID; id != "" {
		r.in.identify(id + string(e.Timestamp) + payload)
	}
	text := cmp.Or(e.TextPayload, e.Message, e.InsightsMessage, r.partial.String())
	source := cmp.Or(e.Resource.Labels.Database, e.Resource.Labels.Pod, e.LogStreamName, e.InsightsStream)
	if text == "" && payload != "" {
		text, source = payload, payloadSource(source, e.Resource.Labels.Container)
	}
	return r.in.addExported(line, text, cmp.Or(strings.Trim(string(e.Timestamp), `"`), e.InsightsTime, e.Time), source)
}

// payloadSource keeps the text of a jsonPayload apart. It is often a sidecar's, and must not cut a server's message.
func payloadSource(source, container string) string {
	return source + "/" + cmp.Or(container, "jsonPayload")
}

// located adds the line to an error of JSON or CSV syntax.
func located(line int, err error) error {
	switch err := err.(type) {
	case *json.SyntaxError:
		return &SyntaxError{line, errors.New("invalid JSON")} // err quotes the log
	case *json.UnmarshalTypeError:
		return &SyntaxError{line, fmt.Errorf("unexpected type of JSON value for %s", cmp.Or(err.Field, "a record"))}
	case *csv.ParseError:
		return &SyntaxError{err.Line, err.Err}
	}
	return err
}

func readJSONObjects(in *collector) error {
	for r := newJSONReader(in); ; {
		if err := r.record(); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// readJSONLists reads arrays of records, at the top level or under one of the keys in lists.
func readJSONLists(in *collector) error {
	r, depth, key := newJSONReader(in), 0, ""
	for {
		token, err := r.Token()
		switch token {
		case json.Delim('['):
			for err == nil && (depth == 0 || slices.Contains(lists, key)) && r.More() {
				err = r.record()
			}
			depth++
		case json.Delim('{'):
			depth++
		case json.Delim(']'), json.Delim('}'):
			depth--
		}
		switch key, _ = token.(string); {
		case err == io.EOF && depth == 0:
			return nil
		case err == io.EOF:
			return io.ErrUnexpectedEOF
		case err != nil:
			return r.failed(r.nextLine(), err)
		}
	}
}

// readCSV reads a download from the console of CloudWatch or Cloud Logging.
func readCSV(in *collector) error {
	r := csv.NewReader(in)
	header, err := r.Read()
	for line := 1; err == nil; {
		in.BeginRecord(line + 1)
		var fields []string
		if fields, err = r.Read(); err != nil {
			break
		}
		field := func(names ...string) string {
			for i, name := range header {
				if fields[i] != "" && slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) }) {
					return fields[i]
				}
			}
			return ""
		}
		line, _ = r.FieldPos(0)
		text, source := field("message", "@message", "textPayload"), field("logStreamName", "@logStream", "resource.labels.database_id")
		if payload := field("jsonPayload.message", "jsonPayload.log", "jsonPayload.msg"); text == "" && payload != "" {
			text, source = payload, payloadSource(source, field("resource.labels.container_name"))
		}
		err = in.addExported(line, text, field("timestamp", "@timestamp"), source)
	}
	if err == io.EOF {
		return nil
	}
	return located(0, err)
}
