package isolation

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"

	"xidlab/internal/limit"
)

// A token is a scalar, or the start or end of a collection. Tags are dropped.
type token struct {
	kind tokenKind
	text []byte // of a scalar, valid until the next token
	n    int64  // of an integer
	position
}

type position struct{ line, col int }

type tokenKind uint8

const (
	tokenEnd tokenKind = iota // of the innermost collection, or of the file outside any
	tokenNil
	tokenInt
	tokenOther // a number that is no 64-bit integer, a character
	tokenString
	tokenKeyword // text without ":"
	tokenSymbol  // true and false among them
	tokenVector  // or a list
	tokenMap
	tokenSet
)

func (k tokenKind) collection() bool { return k >= tokenVector }

// A lexer reads the tokens of EDN (edn-format.org) or JSON, which differ only in colons and null.
// It checks that brackets match, and holds one token at a time. Errors are thrown as *SyntaxError,
// or as a readError.
//
// The EDN library for Go (olympos.io/encoding/edn) is unmaintained, and neither it nor
// encoding/json reports lines and columns.
type lexer struct {
	file string
	r    io.Reader
	buf  []byte
	at   int // in buf
	eof  bool
	position

	json     bool
	open     []collection
	discards int // "#_" whose values are being read
	text     []byte
	size     recordCount
}

// A collection is one that has been opened and not closed.
type collection struct {
	position
	kind   tokenKind
	closer byte
	values int
}

type readError struct{ error }

func newLexer(file string, r io.Reader) *lexer {
	return &lexer{file: file, r: limit.Bytes.Reader(r), buf: make([]byte, 0, 1<<15), position: position{1, 1}}
}

func (l *lexer) errorAt(at position, what string) *SyntaxError {
	return &SyntaxError{l.file, at.line, at.col, what}
}

func (l *lexer) fail(at position, what string) { panic(l.errorAt(at, what)) }

const eof = -1

func (l *lexer) peek() int {
	if l.at < len(l.buf) {
		return int(l.buf[l.at])
	}
	return l.fill()
}

func (l *lexer) fill() int {
	l.buf, l.at = l.buf[:0], 0
	if l.eof {
		return eof
	}
	n, err := io.ReadAtLeast(l.r, l.buf[:cap(l.buf)], 1)
	if l.eof = err == io.EOF; l.eof {
		return eof
	}
	if err != nil {
		panic(readError{fmt.Errorf("read %s: %w", l.file, err)})
	}
	l.buf = l.buf[:n]
	return int(l.buf[0])
}

// advance consumes the byte that peek returned.
func (l *lexer) advance() byte {
	b := l.buf[l.at]
	l.at++
	if l.col++; b == '\n' {
		l.line, l.col = l.line+1, 1
	}
	return b
}

// space skips white space, separators and comments, and returns the next byte.
func (l *lexer) space() int {
	for {
		switch c := l.peek(); {
		case c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == ',' || c == '\f' || c == ':' && l.json:
			l.advance()
		case c == ';':
			for c := l.peek(); c != eof && c != '\n'; c = l.peek() {
				l.advance()
			}
		default:
			return c
		}
	}
}

// next returns the next token.
func (l *lexer) next() token {
	tag, tagged := "", position{}
	for {
		c := l.space()
		t := token{position: l.position}
		l.text = l.text[:0]
		switch c {
		case eof, ')', ']', '}':
			if tag != "" {
				l.fail(tagged, fmt.Sprintf("tag #%s without a value", tag))
			}
			l.close(c)
			return t
		case '(':
			return l.begin(t, tokenVector, ')')
		case '[':
			return l.begin(t, tokenVector, ']')
		case '{':
			return l.begin(t, tokenMap, '}')
		case '"':
			l.str(&t)
		case '\\':
			l.advance()
			if l.peek() == eof {
				l.fail(t.position, "unterminated character literal")
			}
			l.text = append(l.text, l.advance())
			t.kind, t.text = tokenOther, l.word()
		case '#':
			l.advance()
			switch c := l.peek(); {
			case c == '{':
				return l.begin(t, tokenSet, '}')
			case c == '_':
				l.discard(t.position)
				continue
			case c == '"': // a regular expression
				l.str(&t)
			case c == '#' || c == '\'': // ##Inf, a var
				t.kind, t.text = tokenOther, l.word()
			case c == ':' || c|0x20 >= 'a' && c|0x20 <= 'z': // a tag, or the namespace of a map
				tag, tagged = shortened(string(l.word())), t.position
				continue
			default:
				l.fail(t.position, `"#" is not followed by a set or a tag`)
			}
		default:
			l.atom(&t)
		}
		l.count(1)
		return t
	}
}

// count adds to the values of the innermost collection.
func (l *lexer) count(n int) {
	if len(l.open) > 0 {
		l.open[len(l.open)-1].values += n
	}
}

func (l *lexer) checkDepth(at position) {
	if len(l.open)+l.discards > maxDepth {
		l.fail(at, fmt.Sprintf("values are nested deeper than the limit of %d; check for missing closing brackets", maxDepth))
	}
}

func (l *lexer) begin(t token, kind tokenKind, closer byte) token {
	l.advance()
	l.count(1)
	l.open = append(l.open, collection{t.position, kind, closer, 0})
	l.checkDepth(t.position)
	t.kind = kind
	return t
}

// close ends the innermost collection with c, or the file.
func (l *lexer) close(c int) {
	if len(l.open) == 0 {
		if c != eof {
			l.fail(l.position, fmt.Sprintf("unmatched closing %q", byte(c)))
		}
		return
	}
	switch top := l.open[len(l.open)-1]; {
	case c == eof && len(l.open) == 1 && top.kind == tokenVector:
		l.fail(l.position, "the file ends inside a vector of operations; it is cut off")
	case c == eof:
		l.fail(top.position, fmt.Sprintf("missing %q for the bracket that opens here", top.closer))
	case byte(c) != top.closer:
		l.fail(l.position, fmt.Sprintf("expected %q, found %q", top.closer, byte(c)))
	case top.kind == tokenMap && top.values%2 != 0:
		l.fail(top.position, "a map key has no value")
	}
	l.advance()
	l.open = l.open[:len(l.open)-1]
}

// discard skips the value after "#_".
func (l *lexer) discard(at position) {
	l.advance()
	l.discards++
	l.checkDepth(at)
	t := l.next()
	if t.kind == tokenEnd {
		l.fail(at, `"#_" is not followed by a value to discard`)
	}
	l.skip(t)
	l.count(-1)
	l.discards--
}

// skip skips the rest of the value that starts with the latest token.
func (l *lexer) skip(t token) {
	if t.kind.collection() {
		l.leave(len(l.open) - 1)
	}
}

// leave skips tokens until no more than depth collections are open.
func (l *lexer) leave(depth int) {
	for len(l.open) > depth {
		l.next()
	}
}

func (l *lexer) str(t *token) {
	l.text = append(l.text, l.advance())
	escapes := false
	for escaped := false; ; {
		if l.peek() == eof {
			l.fail(t.position, "unterminated string")
		}
		c := l.advance()
		l.text = append(l.text, c)
		if c == '"' && !escaped {
			break
		}
		escaped = c == '\\' && !escaped
		escapes = escapes || escaped
	}
	t.kind, t.text = tokenString, l.text[1:len(l.text)-1]
	if escapes { // EDN's are among JSON's; a string with others stays as written
		var s string
		if json.Unmarshal(l.text, &s) == nil {
			t.text = append(l.text[:0], s...)
		}
	}
}

// colonFollows reports whether the next byte other than a blank is a colon.
func (l *lexer) colonFollows() bool {
	for c := l.peek(); c == ' ' || c == '\t' || c == '\r' || c == '\n'; c = l.peek() {
		l.advance()
	}
	return l.peek() == ':'
}

// word appends the bytes up to space or a bracket to the text, and returns that.
func (l *lexer) word() []byte {
	for c := l.peek(); c > ' ' && strings.IndexByte(`()[]{}",;`, byte(c)) < 0; c = l.peek() {
		l.text = append(l.text, l.advance())
	}
	return l.text
}

func (l *lexer) atom(t *token) {
	s := l.word()
	digit := func(i int) bool { return i < len(s) && s[i] >= '0' && s[i] <= '9' }
	switch {
	case len(s) == 0:
		l.fail(t.position, fmt.Sprintf("unexpected character %q at the start of a value", l.advance()))
	case string(s) == "nil" || l.json && string(s) == "null":
		t.kind = tokenNil
	case s[0] == ':':
		t.kind = tokenKeyword
		if s = s[1:]; len(s) == 0 {
			l.fail(t.position, "a keyword without a name")
		}
	case digit(0) || (s[0] == '-' || s[0] == '+') && digit(1):
		if s[len(s)-1] == 'N' {
			s = s[:len(s)-1]
		}
		t.kind = tokenOther
		if n, err := strconv.ParseInt(string(s), 10, 64); err == nil {
			t.kind, t.n = tokenInt, n
		}
	default:
		t.kind = tokenSymbol
	}
	t.text = s
}

// name returns the name of a keyword, or of what stands for one: JSON has strings.
func (t token) name() []byte {
	if t.kind == tokenKeyword || t.kind == tokenString || t.kind == tokenSymbol {
		return t.text
	}
	return nil
}
