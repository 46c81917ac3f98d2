package logwrap

import (
	"io"
	"slices"
	"strings"

	"xidlab/internal/spill"
)

// A Log is the text of the servers in a wrapped file, one server after the other.
type Log struct {
	Skipped Count // events of other sources
	Missing Count // by syslog's sequence numbers
	Unended Count // a last line without a newline

	HasTimes, HasPids bool // of every event
	WholeSeconds      bool // no time has a fraction

	Size int64 // of the text, in bytes

	// Guessed counts the events whose order follows from a direction that the file does not clearly
	// show. It is complete when all text has been read.
	Guessed Count

	events *spill.Sorter[Event]
	unsure func(source string) bool // whether the direction of a source is a guess
	begun  []origin                 // the events that are not forgotten, up to the one that Read returns next
	unread string                   // of that event
}

// An origin is an event without its text.
type origin struct {
	Event
	end int // its last line in the text
}

// A Count is a number of lines or records, and the line of the first.
type Count struct{ N, FirstLine int }

func (c *Count) add(n, line int) {
	if c.N == 0 || line < c.FirstLine {
		c.FirstLine = line
	}
	c.N += n
}

// Empty reports whether the log has no text.
func (l *Log) Empty() bool { return l.Size == 0 }

// Read returns the unwrapped text.
func (l *Log) Read(p []byte) (int, error) {
	if l.unread == "" {
		return 0, io.EOF
	}
	n := copy(p, l.unread)
	if l.unread = l.unread[n:]; l.unread == "" {
		l.begin()
	}
	return n, nil
}

// begin makes the next event, if there is one, the unread text.
func (l *Log) begin() {
	e, ok := l.events.Next()
	if !ok {
		return
	}
	l.unread, e.text = e.text+"\n", ""
	end := strings.Count(l.unread, "\n")
	if len(l.begun) > 0 {
		before := l.begun[len(l.begun)-1]
		if end += before.end; e.Source == before.Source && e.Time.Equal(before.Time) && l.unsure(e.Source) {
			l.Guessed.add(1, e.Line)
		}
	}
	l.begun = append(l.begun, origin{e, end})
}

// Origin returns the event of a line that Read has returned, or returns next.
func (l *Log) Origin(line int) Event {
	if len(l.begun) == 0 {
		return Event{Line: 1}
	}
	return l.begun[l.find(line)].Event
}

// Forget says that Origin will not be asked for the lines before line.
func (l *Log) Forget(line int) {
	if len(l.begun) > 0 {
		l.begun = l.begun[l.find(line):]
	}
}

func (l *Log) find(line int) int {
	i, _ := slices.BinarySearchFunc(l.begun, line, func(o origin, line int) int { return o.end - line })
	return min(i, len(l.begun)-1)
}
