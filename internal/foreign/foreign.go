// Package foreign holds what other programs have printed: the go command, git, a set-up command or a benchmark.
//
// Such text may have a secret. A compiler quotes a generated constant, and a failed download quotes a URL with its
// token. A CI system masks a secret only in its log, and only if the value is whole. So the text must reach the log
// unchanged, and must reach no report, no stored file and no error message.
//
// A [Text] is not a string, and no method returns its content. Code can ask questions about it, and can pass it to a
// [Log].
package foreign

import (
	"bytes"
	"regexp"
	"strings"
)

// A Text is the output of another program. The zero value is empty.
type Text struct {
	// Package fmt prints this pointer as an address, and the encoders leave it out.
	content *string
}

// New returns a Text of whole lines.
func New(lines string) Text {
	lines = strings.TrimRight(lines, "\r\n")
	if lines == "" {
		return Text{}
	}
	return Text{&lines}
}

// UnmarshalText lets a field of another program's JSON output be a Text.
func (t *Text) UnmarshalText(data []byte) error {
	*t = New(string(data))
	return nil
}

func (t Text) reveal() string {
	if t.content == nil {
		return ""
	}
	return *t.content
}

// Empty reports whether the program has printed nothing.
func (t Text) Empty() bool { return t.content == nil }

// Contains reports whether the text has the substring.
func (t Text) Contains(substring string) bool { return strings.Contains(t.reveal(), substring) }

// Matches reports whether the text has a match of the pattern.
func (t Text) Matches(pattern *regexp.Regexp) bool { return pattern.MatchString(t.reveal()) }

// Join concatenates the texts that are not empty, with the separator between them.
func Join(separator string, texts ...Text) Text {
	var parts []string
	for _, t := range texts {
		if !t.Empty() {
			parts = append(parts, t.reveal())
		}
	}
	return New(strings.Join(parts, separator))
}

// A Buffer collects a stream of a process.
type Buffer struct{ written bytes.Buffer }

func (b *Buffer) Write(p []byte) (int, error) { return b.written.Write(p) }

// Text returns all that was written.
func (b *Buffer) Text() Text { return New(b.written.String()) }

// An Error is a failure that another program has explained. Its message is that of Err alone, so it may go into a
// report. Whoever handles the error must pass it to [Log.PrintErrors] or [Log.PrintLast].
type Error struct {
	// Err says in our own words what has failed.
	Err error
	// Heading introduces the text in the log, as in "git printed".
	Heading string
	// Printed is the program's explanation.
	Printed Text
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Of returns what the errors in err's tree have printed.
func Of(err error) Text {
	var texts []Text
	for _, e := range errorsIn(err) {
		texts = append(texts, e.Printed)
	}
	return Join("\n", texts...)
}

// errorsIn returns every Error in err's tree.
func errorsIn(err error) (found []*Error) {
	if e, ok := err.(*Error); ok {
		found = append(found, e)
	}
	switch wrapper := err.(type) {
	case interface{ Unwrap() error }:
		found = append(found, errorsIn(wrapper.Unwrap())...)
	case interface{ Unwrap() []error }:
		for _, inner := range wrapper.Unwrap() {
			found = append(found, errorsIn(inner)...)
		}
	}
	return found
}
