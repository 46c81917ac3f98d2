package foreign

import (
	"fmt"
	"io"
	"strings"

	"xidlab/internal/format"
)

// A Log is the only place where a [Text] can be printed. Print and PrintErrors do nothing on a nil Log.
type Log struct {
	to      io.Writer
	printed map[string]bool
}

// NewLog returns a Log that writes to standard error, or to the output of a test. It must not be given a file.
func NewLog(stderr io.Writer) *Log { return &Log{to: stderr, printed: map[string]bool{}} }

// The bar keeps a CI system from reading a line as a command.
var barred = strings.NewReplacer("\r\n", "\r\n| ", "\n", "\n| ", "\r", "\r| ")

// Print writes the heading, and then each line of the text after a bar. It leaves out a text that it has written before.
func (l *Log) Print(heading string, t Text) {
	if l == nil || t.Empty() || l.printed[t.reveal()] {
		return
	}
	l.printed[t.reveal()] = true
	fmt.Fprintf(l.to, "%s:\n| %s\n", format.Line(heading), barred.Replace(t.reveal()))
}

// PrintErrors writes the text of each [Error] in err's tree.
func (l *Log) PrintErrors(err error) {
	for _, e := range errorsIn(err) {
		l.Print(e.Heading, e.Printed)
	}
}

// PrintLast writes the line with which a command reports err. A text of one line joins that line, and a longer one
// precedes it.
func (l *Log) PrintLast(line string, err error) {
	for _, e := range errorsIn(err) {
		if e.Printed.Empty() || strings.ContainsAny(e.Printed.reveal(), "\r\n") {
			l.Print(e.Heading, e.Printed)
		} else {
			line += "; " + format.Line(e.Heading) + ": " + e.Printed.reveal()
		}
	}
	fmt.Fprintln(l.to, line)
}
