package pglog

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// A token is a piece of SQL. Words are folded to lower case, as the server
// does; text is the unquoted identifier or the literal as written.
type token struct {
	kind tokenKind
	text string
}

type tokenKind uint8

const (
	word   tokenKind = iota // a keyword or an unquoted identifier
	ident                   // a quoted identifier
	number                  // an unsigned number
	str                     // a string constant, its value
	param                   // $1
	punct                   // one character of anything else
)

// is reports whether t is the keyword or the punctuation s.
func (t token) is(s string) bool { return (t.kind == word || t.kind == punct) && t.text == s }

// name reports whether t can be a name.
func (t token) name() bool { return t.kind == word || t.kind == ident }

// A splitter splits SQL at the semicolons between statements, as the server
// does: not at those in quotes, dollar quotes, comments, parentheses, or the
// body of a function in BEGIN ATOMIC. Backslashes in plain strings are ordinary
// (standard_conforming_strings).
type splitter struct {
	lexer
	tooDeep bool // the text nests deeper than maxNesting
}

// statement returns the next statement that is not empty, or "". Text that ends
// inside a quote or a comment is returned as far as it goes.
func (sp *splitter) statement() string {
	start, end := sp.i, sp.i
	first := make([]token, 0, 4)
	parens, blocks := 0, 0 // open parentheses, and BEGIN … END of a body
	for {
		t, more := sp.next()
		switch {
		case !more:
			return sp.s[start:end]
		case t.is(";") && parens == 0 && blocks == 0:
			if len(first) > 0 {
				return sp.s[start:end]
			}
			start, end = sp.i, sp.i
			continue
		case t.is("("):
			if parens++; parens > maxNesting {
				sp.tooDeep = true
				return ""
			}
		case t.is(")"):
			parens = max(parens-1, 0)
		case t.is("begin") && createsRoutine(first) || blocks > 0 && t.is("case"):
			blocks++
		case t.is("end") && blocks > 0:
			blocks--
		}
		if len(first) < cap(first) {
			first = append(first, t)
		}
		end = sp.i
	}
}

func createsRoutine(ts []token) bool {
	if len(ts) == 0 || !ts[0].is("create") {
		return false
	}
	i := 1
	if len(ts) > 3 && ts[1].is("or") {
		i = 3 // create or replace
	}
	return len(ts) > i && (ts[i].is("function") || ts[i].is("procedure"))
}

type lexer struct {
	s            string
	i            int
	unterminated bool
}

func (lx *lexer) rest() string { return lx.s[lx.i:] }

// peek returns the next token without consuming it.
func (lx lexer) peek() token {
	t, _ := lx.next()
	return t
}

// accept consumes the next token if it is the keyword or punctuation s.
func (lx *lexer) accept(s string) bool {
	ahead := *lx
	t, _ := ahead.next()
	if t.is(s) {
		*lx = ahead
	}
	return t.is(s)
}

// head returns the next tokens, at most n, without consuming them.
func (lx lexer) head(n int) []token {
	ts := make([]token, 0, n)
	for len(ts) < n {
		t, ok := lx.next()
		if !ok {
			break
		}
		ts = append(ts, t)
	}
	return ts
}

// skipGroup consumes a list in parentheses, if one is next.
func (lx *lexer) skipGroup() {
	if !lx.accept("(") {
		return
	}
	for depth := 1; depth > 0; {
		switch t, ok := lx.next(); {
		case !ok:
			return
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		}
	}
}

// next returns the next token that is not space or comment.
func (lx *lexer) next() (token, bool) {
	for lx.i < len(lx.s) {
		switch c := lx.s[lx.i]; {
		case c <= ' ':
			lx.i++
		case strings.HasPrefix(lx.rest(), "--"):
			if n := strings.IndexAny(lx.rest(), "\r\n"); n >= 0 {
				lx.i += n
			} else {
				lx.i = len(lx.s)
			}
		case strings.HasPrefix(lx.rest(), "/*"):
			lx.comment()
		case c == '\'':
			return lx.quoted(str, '\'', false), true
		case c == '"':
			return lx.quoted(ident, '"', false), true
		case c == '$':
			return lx.dollar(), true
		case digit(c) || c == '.' && lx.i+1 < len(lx.s) && digit(lx.s[lx.i+1]):
			return lx.take(number, func(c byte) bool { return digit(c) || c == '.' || letter(c) }), true
		case letter(c):
			return lx.word(), true
		default:
			lx.i++
			return token{punct, lx.s[lx.i-1 : lx.i]}, true
		}
	}
	return token{kind: punct}, false
}

func digit(c byte) bool  { return '0' <= c && c <= '9' }
func letter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' || c == '_' || c >= 0x80 }

func (lx *lexer) take(kind tokenKind, in func(byte) bool) token {
	start := lx.i
	for lx.i < len(lx.s) && in(lx.s[lx.i]) {
		lx.i++
	}
	return token{kind, lx.s[start:lx.i]}
}

// comment skips a block comment; they nest.
func (lx *lexer) comment() {
	depth := 0
	for lx.i < len(lx.s) {
		switch {
		case strings.HasPrefix(lx.rest(), "/*"):
			depth++
			lx.i += 2
		case strings.HasPrefix(lx.rest(), "*/"):
			depth--
			lx.i += 2
			if depth == 0 {
				return
			}
		default:
			lx.i++
		}
	}
	lx.unterminated = true
}

// quoted reads a constant or an identifier in quotes. A doubled quote stands
// for itself; with escapes, so does what follows a backslash.
func (lx *lexer) quoted(kind tokenKind, quote byte, escapes bool) token {
	lx.i++
	start, plain := lx.i, true
	var b []byte
	for lx.i < len(lx.s) {
		c := lx.s[lx.i]
		double := c == quote && lx.i+1 < len(lx.s) && lx.s[lx.i+1] == quote
		escape := escapes && c == '\\' && lx.i+1 < len(lx.s)
		switch {
		case double || escape:
			if plain {
				b, plain = append(b, lx.s[start:lx.i]...), false
			}
			b = append(b, lx.s[lx.i+1])
			lx.i += 2
			continue
		case c == quote:
			lx.i++
			if plain {
				return token{kind, lx.s[start : lx.i-1]}
			}
			return token{kind, string(b)}
		case !plain:
			b = append(b, c)
		}
		lx.i++
	}
	lx.unterminated = true
	return token{kind, lx.s[start:]}
}

// dollar reads $1, or a string in dollar quotes, or a lone dollar.
func (lx *lexer) dollar() token {
	start := lx.i
	lx.i++
	if lx.i < len(lx.s) && digit(lx.s[lx.i]) {
		lx.take(param, digit)
		return token{param, lx.s[start:lx.i]}
	}
	lx.take(word, func(c byte) bool { return letter(c) || digit(c) })
	if lx.i >= len(lx.s) || lx.s[lx.i] != '$' {
		lx.i = start + 1
		return token{punct, "$"}
	}
	lx.i++
	tag := lx.s[start:lx.i]
	n := strings.Index(lx.rest(), tag)
	if n < 0 {
		lx.unterminated = true
		body := lx.rest()
		lx.i = len(lx.s)
		return token{str, body}
	}
	body := lx.s[lx.i : lx.i+n]
	lx.i += n + len(tag)
	return token{str, body}
}

// word reads a word, or a constant that a word introduces: E'…', B'…', X'…',
// N'…', U&'…', U&"…".
func (lx *lexer) word() token {
	t := lx.take(word, func(c byte) bool { return letter(c) || digit(c) || c == '$' })
	t.text = fold(t.text)
	rest := lx.rest()
	switch {
	case t.text == "e" && strings.HasPrefix(rest, "'"):
		return lx.quoted(str, '\'', true)
	case (t.text == "b" || t.text == "x" || t.text == "n") && strings.HasPrefix(rest, "'"):
		return lx.quoted(str, '\'', false)
	case t.text == "u" && strings.HasPrefix(rest, "&'"):
		lx.i++
		return lx.quoted(str, '\'', false)
	case t.text == "u" && strings.HasPrefix(rest, `&"`):
		lx.i++
		t = lx.quoted(ident, '"', false)
		t.text = unicodeEscape.ReplaceAllStringFunc(t.text, func(escape string) string {
			code, _ := strconv.ParseInt(escape[1:], 16, 32)
			return string(rune(cmp.Or(code, '\\')))
		})
	}
	return t
}

var unicodeEscape = regexp.MustCompile(`\\(\\|[[:xdigit:]]{4}|\+[[:xdigit:]]{6})`)

// fold lowers only ASCII letters, as the server does in UTF-8.
func fold(word string) string {
	var folded []byte
	for i := range len(word) {
		if c := word[i]; 'A' <= c && c <= 'Z' {
			if folded == nil {
				folded = []byte(word)
			}
			folded[i] = c - 'A' + 'a'
		}
	}
	if folded == nil {
		return word
	}
	return string(folded)
}
