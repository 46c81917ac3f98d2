package pglog

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/trace/pglog/internal/logwrap"
)

// A stderrSource reads a stderr log. A message is a line with a prefix, its continuation
// lines, which start with a tab, and further such lines for DETAIL, STATEMENT and so on.
type stderrSource struct {
	in       *input
	prefixes []*prefix // unless given, the one that matched last is first
	given    bool      // by the user
	notes    notes
	text     []byte
	matched  bool

	ahead       entry // the prefix of the next line
	aheadLength int   // 0: not parsed yet, or no match
}

func newStderrSource(in *input, given []*prefix, ns notes) (*stderrSource, error) {
	if given != nil {
		s := &stderrSource{in: in, prefixes: given, given: true, notes: ns}
		return s, s.checkGiven()
	}
	usable := slices.DeleteFunc(slices.Clone(knownPrefixes()), func(p *prefix) bool { return p.check(in.wrapped) != nil })
	return &stderrSource{in: in, prefixes: usable, notes: ns}, nil
}

// checkGiven returns an error unless the lines show a time and a session. If the prefix does not
// match the first message, the cause may be a wrapper that is not recognised.
func (s *stderrSource) checkGiven() error {
	err := s.prefixes[0].check(s.in.wrapped)
	if err == nil {
		return nil
	}
	head, _ := s.in.buffered.Peek(readAhead) // the error of the prefix comes first
	n := 0
	for line := range bytes.Lines(head) {
		if n++; !someMessage.Match(line) {
			continue
		}
		if slices.ContainsFunc(s.prefixes, func(p *prefix) bool { return p.pattern.Match(line) }) {
			break
		}
		const remedy = "if a host adds text to each line, describe that in -prefix too, with %m for its time and %p for its process id"
		return &logError{s.in.position(n, 1), fmt.Errorf("%w; it also does not match this line: %s", err, remedy)}
	}
	return err
}

// longestPreamble is how much other output may come before the first message.
const longestPreamble = 1 << 20

var (
	parts         = []string{"DETAIL", "HINT", "QUERY", "CONTEXT", "LOCATION", "STATEMENT", "BACKTRACE"}
	someMessage   = regexp.MustCompile(`[A-Z]{3}:  `)
	neededMessage = regexp.MustCompile(`LOG: +(\w{5}: )?(` + logwrap.SourcePosition + `)?(statement:|duration:|execute )|STATEMENT:  `)
	verboseCode   = regexp.MustCompile(`^[0-9A-Z]{2}[0-9P][0-9A-Z][0-9]: `)
)

func (s *stderrSource) next() (entry, error) {
	if err := s.findMessage(); err != nil {
		return entry{}, err
	}
	s.in.beginRecord()
	e := s.ahead
	var err error
	if e.message, err = s.body(); err != nil {
		return e, s.in.failed(e.pos, err)
	}
	if e.message = withoutSource(e.message); verboseCode.MatchString(e.message[:min(7, len(e.message))]) { // log_error_verbosity = verbose
		e.code, e.message = e.message[:5], e.message[7:]
	}
	if i := strings.LastIndex(e.message, " at character "); i >= 0 && e.severity != "LOG" {
		e.cursor = e.message[i+len(" at character "):]
	}
	for s.peek() && slices.Contains(parts, s.ahead.severity) && s.ahead.pid == e.pid && s.ahead.session == e.session {
		part := s.ahead.severity
		text, err := s.body()
		if err != nil {
			return e, s.in.failed(e.pos, err)
		}
		text = withoutSource(text)
		e.extra = min(e.extra, math.MaxUint8-1) + 1
		switch part {
		case "DETAIL":
			e.detail = text
		case "CONTEXT":
			e.context = text
		case "STATEMENT":
			e.statement = text
		case "QUERY":
			e.cursor = "" // it points into this query
		}
	}
	if s.in.last != '\n' && s.in.exhausted() {
		s.notes.add(unendedLine, 1, e.pos)
	}
	return e, s.in.endRecord(e.pos)
}

// head returns the start of the next line.
func (s *stderrSource) head() ([]byte, error) {
	head, err := s.in.buffered.Peek(longestPrefix)
	if len(head) == 0 {
		return nil, err
	}
	line, _, _ := bytes.Cut(head, []byte{'\n'})
	return line, nil
}

// peek reports whether the next line starts with a prefix, which it parses into ahead.
func (s *stderrSource) peek() bool {
	if s.aheadLength > 0 {
		return true
	}
	line, _ := s.head()
	if len(line) == 0 || !s.given && (line[0] == '\t' || s.in.wrapped == nil && !digit(line[0])) {
		return false
	}
	for i, p := range s.prefixes {
		if s.ahead, s.aheadLength = p.parse(line); s.aheadLength > 0 {
			if !s.given {
				s.prefixes[0], s.prefixes[i] = p, s.prefixes[0]
			}
			s.ahead.pos, s.matched = s.in.nextLine(), true
			s.in.complete(&s.ahead, s.in.lines+1)
			return true
		}
	}
	return false
}

// body reads the text after the prefix in ahead, with its continuation lines.
func (s *stderrSource) body() (string, error) {
	s.text = s.text[:0]
	for skip := s.aheadLength; ; skip = 1 {
		s.in.buffered.Discard(skip)
		s.aheadLength = 0
		var err error
		if s.text, err = s.in.readLine(s.text); err != nil && err != io.EOF {
			return "", err
		}
		// Terminals and editors turn the tab into spaces.
		if next, _ := s.in.buffered.Peek(1); string(next) != "\t" && (string(next) != " " || s.peek()) {
			return string(s.text), nil
		}
		s.text = append(s.text, '\n')
	}
}

// findMessage skips what other programs wrote to the log. It refuses a statement whose
// prefix is unknown.
func (s *stderrSource) findMessage() error {
	var first, message string // of the lines skipped
	var at position
	for !s.peek() {
		pos := s.in.nextLine()
		line, err := s.head()
		switch {
		case !s.matched && (first != "" && err == io.EOF || s.in.offset() > longestPreamble):
			if message != "" {
				return s.unknownPrefix(at, message)
			}
			return &logError{position{s.in.name, 1, 1}, fmt.Errorf("%w; import a file from the server's log directory", errForeign)}
		case err == io.EOF:
			return err
		case err != nil:
			return s.in.failed(pos, err)
		case len(bytes.TrimSpace(line)) == 0:
		case line[0] != '\t' && neededMessage.Match(line):
			return s.unknownPrefix(pos, string(line))
		default:
			if first = cmp.Or(first, string(line)); message == "" && someMessage.Match(line) {
				message, at = string(line), pos
			}
			s.notes.add(OtherOutput, 1, pos)
		}
		s.skipLine()
	}
	return nil
}

// skipLine discards a line without storing it. The next read returns any error.
func (s *stderrSource) skipLine() {
	for err := bufio.ErrBufferFull; err == bufio.ErrBufferFull && (s.matched || s.in.offset() <= longestPreamble); {
		s.in.beginRecord()
		_, err = s.in.buffered.ReadSlice('\n')
	}
	s.in.lines++
}

func (s *stderrSource) unknownPrefix(at position, line string) error {
	for i := 1; i < len(line); i++ {
		if slices.ContainsFunc(s.prefixes, func(p *prefix) bool { return p.check(nil) == nil && p.pattern.MatchString(line[i:]) }) {
			return &logError{at, fmt.Errorf("%d bytes of other text precede the %w; remove them from every line or, if the server writes them, give the whole prefix with -prefix", i, errPrefix)}
		}
	}
	if severity, _, _ := strings.Cut(line, ":"); slices.Contains(severities, severity) {
		return &logError{at, fmt.Errorf("the %w is empty, so the line shows no time and no session; record the log with '%%m [%%p] '", errPrefix)}
	}
	if i := slices.IndexFunc(knownPrefixes(), func(p *prefix) bool { return p.pattern.MatchString(line) }); i >= 0 && !s.given {
		if err := knownPrefixes()[i].check(s.in.wrapped); err != nil {
			return &logError{at, err}
		}
	}
	if s.given {
		return &logError{at, fmt.Errorf("%w %q does not match this line; give -prefix the setting that the server had when it wrote the line", errPrefix, s.prefixes[0].setting)}
	}
	return &logError{at, fmt.Errorf("unknown %w in this line; give -prefix the output of SHOW log_line_prefix", errPrefix)}
}
