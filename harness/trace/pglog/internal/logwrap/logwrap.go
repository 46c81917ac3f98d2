// Package logwrap removes what hosts add around the messages of a PostgreSQL server: syslog
// headers, container names, timestamps, and the JSON or CSV of log services. The result is
// the text that the server would have written to a file.
//
// A wrapped log is read to its end before any text is returned, because exports come in any order,
// and because only the whole log shows which of its sources are servers. Meanwhile its events
// wait in a [spill.Store].
package logwrap

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"time"

	"xidlab/internal/spill"
)

// An Event is some text of one source, with what its wrapper says about it. Fields that the
// wrapper lacks are zero.
type Event struct {
	Line   int // in the wrapped file
	Time   time.Time
	Pid    string
	Source string // a container, a log stream, or a host's program

	text  string // one line or more, without the last newline
	blank bool   // a record of an export that has no text
}

func eventFields(c *spill.Coder, e *Event) {
	seconds, nanoseconds := e.Time.Unix(), e.Time.Nanosecond()
	spill.Number(c, &e.Line)
	spill.Number(c, &seconds)
	spill.Number(c, &nanoseconds)
	c.Text(&e.Pid)
	c.Text(&e.Source)
	c.Text(&e.text)
	c.Flags(&e.blank)
	e.Time = time.Unix(seconds, int64(nanoseconds))
}

// A Wrapper is the format of one kind of host.
type Wrapper struct {
	// IsExport says that the events may come in any order, and are sorted by time.
	IsExport bool

	read func(*collector) error
}

// Input is a wrapped file.
type Input struct {
	io.Reader
	// BeginRecord is called before each line or record, so that the Reader can limit its size.
	BeginRecord func(line int)
	// Now gives a year to syslog times that have none.
	Now time.Time
	// Store holds the events until the Log has been read.
	Store *spill.Store
	// MaxEvent limits the bytes of an event that consists of several lines.
	MaxEvent int64
	// Direction is that of an export, if the user knows it.
	Direction Direction
	// Place reads what the server's own text says about the order of an event.
	Place func(text string) (Place, bool)
	// Sorting is called for each of the steps that follow the end of the Reader.
	Sorting func(steps int64)
}

// A LongEventError is an event above [Input].MaxEvent.
type LongEventError struct{ Line int }

func (e *LongEventError) Error() string { return fmt.Sprintf("line %d: the event is too long", e.Line) }

// SourcePosition matches the place in the server's source code that AlloyDB puts before a message.
const SourcePosition = `\[[\w./-]+\.(?:c|cc|cpp|h|y|l):\d+\] +`

// A SyntaxError is a record that is not in the format of its wrapper.
type SyntaxError struct {
	Line int
	Err  error
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// serverMessage matches a message in a stderr log, a csvlog or a jsonlog.
var serverMessage = regexp.MustCompile(`(LOG|ERROR|FATAL)(:  |,\w{5},)|LOG: (statement|duration):|"error_severity" ?:`)

// Detect returns the wrapper of the file that starts with head, or nil. The first line with
// a server's message decides, since other output may precede the messages of a plain log.
func Detect(head []byte) *Wrapper {
	if w := detectExport(head); w != nil {
		return w
	}
	var first *Wrapper
	for line := range bytes.Lines(head) {
		if serverMessage.Match(line) {
			return detectLine(line)
		}
		if first == nil {
			first = detectLine(line)
		}
	}
	return first
}

// Remove reads all of in. It returns a [SyntaxError], a [LongEventError], or the error of the
// Reader or the Store.
func (w *Wrapper) Remove(in Input) (*Log, error) {
	c := newCollector(in)
	if err := w.read(c); err != nil {
		return nil, err
	}
	events, s, err := c.survey(w.IsExport)
	if err != nil {
		return nil, err
	}
	c.keepServers(events, s, w.IsExport)
	c.log.begin()
	return c.log, in.Store.Err()
}

var timeLayouts = []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", time.DateTime, time.DateTime + " UTC"}

// parseTime also reads Unix milliseconds. It returns the zero time for other text.
func parseTime(text string) time.Time {
	if text == "" {
		return time.Time{}
	}
	for _, layout := range timeLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t
		}
	}
	if ms, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.UnixMilli(ms)
	}
	return time.Time{}
}
