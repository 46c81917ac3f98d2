package isolation

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/limit"
)

// A SyntaxError describes an error in a history file, and its position.
type SyntaxError struct {
	File         string
	Line, Column int // from 1; a column counts bytes
	What         string
}

func (e *SyntaxError) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.What)
}

const maxDepth = 1000 // collections inside each other

const notHistory = "expected %q in the first line, or a Jepsen history in EDN or JSON, such as history.edn"

// jepsenTable matches the first line of Jepsen's history.txt, whose columns are the process, the type and the function.
// An index or a time may precede them.
var jepsenTable = regexp.MustCompile(`\A(\d+[ \t]+)*(\d+|:nemesis)[ \t]+:(invoke|ok|fail|info)\s`)

// Read reads a history in the text form or in Jepsen's EDN or JSON (see ReadEDN); file is the
// name used in errors. Errors in the contents are of type *SyntaxError. A returned history is
// valid. docs/measuring.md lists the limits on its size.
func Read(file string, r io.Reader) (*History, error) {
	b := bufio.NewReaderSize(r, 1<<16)
	head, err := b.Peek(b.Size())
	if err != nil && err != io.EOF {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	head = bytes.TrimLeft(head, " \t\r\n,")
	switch {
	case len(head) == 0:
	case head[0] == 0:
		return nil, &SyntaxError{file, 1, 1, fmt.Sprintf(notHistory, textMagic)}
	case jepsenTable.Match(head):
		return nil, &SyntaxError{file, 1, 1, "this is Jepsen's table for people: check the history.edn that Jepsen stores beside it"}
	case bytes.HasPrefix(head, []byte("# ")): // a comment of the text form
	case bytes.ContainsAny(head[:1], "{[(;#"):
		return ReadEDN(file, b)
	}
	return readText(file, b)
}

// A textReader reads the text form. Errors are thrown as *SyntaxError.
type textReader struct {
	h      *History
	file   string
	line   int
	s      string // the line
	at     int
	level  Level
	lines  []int // of transactions
	keys   map[Key]uint32
	scopes map[string]uint32
	scans  map[uint32]int64 // by Key.Scope
	places []linePlace
	ints   []int64 // of the elements of all lists, in chunks
	size   recordCount
}

// linePlace is where an operation stands.
type linePlace struct{ txn, op, line, column int }

func readText(file string, r io.Reader) (h *History, err error) {
	t := &textReader{h: &History{}, file: file, level: Serializable, keys: map[Key]uint32{}, scopes: map[string]uint32{}, scans: map[uint32]int64{}}
	defer recoverRead(&err)
	text, err := io.ReadAll(limit.Bytes.Reader(r))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	first := true
	for line := range strings.Lines(string(text)) {
		t.line++
		t.s, t.at = strings.TrimSuffix(line, "\n"), 0
		if i := comment(t.s); i >= 0 {
			t.s = t.s[:i]
		}
		t.s = strings.TrimRight(t.s, " \t\r")
		switch {
		case strings.TrimSpace(t.s) == "":
		case first:
			if strings.TrimSpace(t.s) != textMagic {
				t.fail(0, notHistory, textMagic)
			}
			first = false
		case t.s[0] == ' ' || t.s[0] == '\t':
			if len(t.h.Txns) == 0 {
				t.fail(0, "expected a transaction; an indented line can only continue one")
			}
			t.ops(&t.h.Txns[len(t.h.Txns)-1])
		default:
			t.head()
		}
	}
	if first {
		t.line, t.at = max(t.line, 1), 0
		t.fail(0, notHistory, textMagic)
	}
	var scanned int64 // a scan also reads the keys that it does not list
	for _, k := range t.h.Keys {
		scanned += t.scans[k.Scope]
	}
	if err := limit.Scanned.Check(scanned); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if _, wrong := newIndex(t.h); wrong != nil {
		t.invalid(wrong)
	}
	return t.h, nil
}

// A recordCount counts what takes most of the memory of a history and of its check.
type recordCount int64

func (n *recordCount) add(file string) {
	*n++
	if err := limit.Transactions.Check(int64(*n)); err != nil {
		panic(readError{fmt.Errorf("%s: %w", file, err)})
	}
}

// recoverRead turns what a reader throws into its error.
func recoverRead(err *error) {
	switch e := recover().(type) {
	case nil:
	case *SyntaxError:
		*err = e
	case readError:
		*err = e.error
	default:
		panic(e)
	}
}

// comment returns where a comment begins, outside quotes, or -1.
func comment(s string) int {
	in := false
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == '\\' && in:
			i++
		case s[i] == '"':
			in = !in
		case s[i] == '#' && !in:
			return i
		}
	}
	return -1
}

func (t *textReader) fail(at int, format string, args ...any) {
	panic(&SyntaxError{t.file, t.line, at + 1, fmt.Sprintf(format, args...)})
}

// invalid says where the operation is that makes no sense.
func (t *textReader) invalid(wrong *invalidError) {
	for _, p := range t.places {
		if p.txn == wrong.txn && (p.op == wrong.op || wrong.op < 0) {
			panic(&SyntaxError{t.file, p.line, p.column, wrong.what})
		}
	}
	t.line = t.lines[wrong.txn]
	t.fail(0, "%s", wrong.what)
}

// head reads a line that does not go on with another.
func (t *textReader) head() {
	if rest, ok := strings.CutPrefix(t.s, "title "); ok {
		t.h.Title = strings.TrimSpace(rest)
		return
	}
	name := t.name("the name of a transaction, level or title")
	if name == "level" && t.s[0] != '"' {
		at := t.space()
		word := t.word()
		l := slices.Index(levelNames[:], word)
		if l < 0 {
			t.fail(at, "expected a level: %s", strings.Join(levelNames[:], ", "))
		}
		t.level = Level(l)
		t.end()
		return
	}
	t.size.add(t.file)
	t.lines = append(t.lines, t.line)
	t.h.Txns = append(t.h.Txns, Txn{Name: name, Level: t.level})
	tx := &t.h.Txns[len(t.h.Txns)-1]
	seen := map[string]bool{}
	for {
		at := t.space()
		if t.at < len(t.s) && t.s[t.at] == ':' {
			t.at++
			break
		}
		word := t.word()
		kind := word
		switch {
		case word == "process":
			t.space()
			tx.Process = int32(t.number("the number of a process", 0, math.MaxInt32))
		case word == "at":
			t.space()
			tx.Invoked = t.number("the invocation time", math.MinInt64, math.MaxInt64)
			to := t.space()
			if t.at < len(t.s) && t.s[t.at] == '-' && (t.at+1 == len(t.s) || t.s[t.at+1] < '0' || t.s[t.at+1] > '9') {
				t.at++
				tx.Completed = Never
			} else if tx.Completed = t.number(`the completion time, or "-" for never`, math.MinInt64, math.MaxInt64); tx.Completed < tx.Invoked {
				t.fail(to, "expected a time no earlier than the invocation at %d", tx.Invoked)
			}
		case slices.Contains(levelNames[:], word):
			kind, tx.Level = "level", Level(slices.Index(levelNames[:], word))
		case slices.Contains(statusNames[:], word):
			kind, tx.Status = "status", Status(slices.Index(statusNames[:], word))
		default:
			t.fail(at, `expected ":" and operations, or an attribute: process, at, a level, committed, aborted or unknown`)
		}
		if seen[kind] {
			t.fail(at, "a transaction can have only one %s", kind)
		}
		seen[kind] = true
	}
	t.ops(tx)
}

// ops reads the operations of the rest of the line.
func (t *textReader) ops(tx *Txn) {
	for first := true; ; {
		at := t.space()
		if t.at == len(t.s) {
			return
		}
		if t.s[t.at] == ',' && len(tx.Ops) > 0 {
			t.at++
			if at = t.space(); t.at == len(t.s) {
				return
			}
		} else if !first {
			t.fail(at, `expected "," or the end of the line`)
		}
		first = false
		t.size.add(t.file)
		t.places = append(t.places, linePlace{len(t.h.Txns) - 1, len(tx.Ops), t.line, at + 1})
		tx.Ops = append(tx.Ops, t.op())
	}
}

func (t *textReader) op() (o Op) {
	at := t.at
	k := slices.Index(kindNames[:], t.word())
	if k < 0 {
		t.fail(at, "expected an operation: %s", strings.Join(kindNames[:], ", "))
	}
	o.Kind = Kind(k)
	t.space()
	if o.Kind == Scan {
		scope, last := t.path("a scope")
		o.Key = t.scope(scope + last)
		t.scans[o.Key+1]++
		t.token('{')
		for t.space(); !t.is('}'); t.space() {
			t.size.add(t.file)
			s := Seen{Key: t.key(o.Key+1, t.name("the name of a key, or }"))}
			t.token('=')
			t.space()
			s.Gone = t.maybe("gone")
			s.Value = t.number("a version number, or the word gone followed by a version number", math.MinInt64, math.MaxInt64)
			o.Seen = append(o.Seen, s)
		}
		t.token('}')
		if t.space(); t.maybe("rest") {
			t.space()
			if at := t.at; !t.maybe("initial") {
				t.fail(at, "expected the word initial after the word rest; together they mean that the scope's other keys were unwritten")
			}
			o.Knew = true
		}
		return o
	}
	scope, name := t.path("a key")
	in := uint32(0)
	if len(scope) > 1 {
		in = t.scope(scope[:len(scope)-1]) + 1
	}
	o.Key = t.key(in, name)
	t.space()
	switch o.Kind {
	case ReadList:
		t.token('[')
		from := len(t.ints)
		for t.space(); !t.is(']'); t.space() {
			if len(t.ints) == cap(t.ints) { // append would copy a long list more often
				t.ints = slices.Grow(t.ints, len(t.ints)+1)
			}
			t.ints = append(t.ints, t.number("an element, or ]", math.MinInt64, math.MaxInt64))
		}
		t.token(']')
		o.List = t.ints[from:len(t.ints):len(t.ints)]
		if len(t.ints) > 1<<16 {
			t.ints = make([]int64, 0, 1<<16)
		}
	case ReadRegister:
		o.Gone = t.maybe("gone")
		o.Value = t.version(!o.Gone)
	default:
		o.Value = t.version(false)
		if t.space(); o.Kind != Append && t.maybe("over") {
			t.space()
			o.Knew, o.Over = true, t.version(true)
		}
	}
	return o
}

// space skips space and returns where it ends.
func (t *textReader) space() int {
	for t.at < len(t.s) && (t.s[t.at] == ' ' || t.s[t.at] == '\t') {
		t.at++
	}
	return t.at
}

func (t *textReader) end() {
	if at := t.space(); at < len(t.s) {
		t.fail(at, "expected the end of the line")
	}
}

func (t *textReader) is(c byte) bool { return t.at < len(t.s) && t.s[t.at] == c }

func (t *textReader) token(c byte) {
	if at := t.space(); !t.is(c) {
		t.fail(at, "expected %q", c)
	}
	t.at++
}

// word reads letters and hyphens.
func (t *textReader) word() string {
	from := t.at
	for t.at < len(t.s) && (t.s[t.at] >= 'a' && t.s[t.at] <= 'z' || t.s[t.at] == '-') {
		t.at++
	}
	return t.s[from:t.at]
}

// maybe reads the word, if it is the next.
func (t *textReader) maybe(word string) bool {
	from := t.at
	if t.word() == word {
		t.space()
		return true
	}
	t.at = from
	return false
}

// name reads a name, quoted or not. A ":" that ends it is not part of it.
func (t *textReader) name(what string) string {
	from := t.at
	if t.is('"') {
		q, err := strconv.QuotedPrefix(t.s[from:])
		if err != nil {
			t.fail(from, "a quoted name is unterminated, or is not a valid Go string")
		}
		t.at += len(q)
		s, _ := strconv.Unquote(q)
		return s
	}
	for t.at < len(t.s) && plain(t.s[t.at]) {
		t.at++
	}
	for t.at > from && t.s[t.at-1] == ':' {
		t.at--
	}
	if t.at == from {
		t.fail(from, "expected %s", what)
	}
	return t.s[from:t.at]
}

// path reads names with "/" between them. It returns the last, and the others with a "/" after each.
func (t *textReader) path(what string) (others, last string) {
	var b strings.Builder
	for {
		if last = t.name(what); !t.is('/') {
			return b.String(), last
		}
		b.WriteString(last)
		b.WriteByte('/')
		t.at++
	}
}

func (t *textReader) number(what string, least, most int64) int64 {
	from := t.at
	if t.is('-') {
		t.at++
	}
	for t.at < len(t.s) && t.s[t.at] >= '0' && t.s[t.at] <= '9' {
		t.at++
	}
	n, err := strconv.ParseInt(t.s[from:t.at], 10, 64)
	switch {
	case errors.Is(err, strconv.ErrRange) || err == nil && (n < least || n > most):
		t.fail(from, "expected %s, from %d to %d", what, least, most)
	case err != nil:
		t.fail(from, "expected %s", what)
	}
	return n
}

// version reads the number of a version, which is not the initial one, unless it may be.
func (t *textReader) version(initial bool) int64 {
	from := t.at
	if initial && t.maybe("initial") {
		return 0
	}
	n := t.number("the number of a version", math.MinInt64, math.MaxInt64)
	if n == 0 {
		t.fail(from, "version 0 is the initial version: it cannot be written, and a read of it uses the word initial instead of 0")
	}
	return n
}

func (t *textReader) scope(name string) uint32 {
	i, ok := t.scopes[name]
	if !ok {
		i = uint32(len(t.h.Scopes))
		t.scopes[name] = i
		t.h.Scopes = append(t.h.Scopes, name)
	}
	return i
}

func (t *textReader) key(scope uint32, name string) uint32 {
	k := Key{name, scope}
	i, ok := t.keys[k]
	if !ok {
		i = uint32(len(t.h.Keys))
		t.keys[k] = i
		t.h.Keys = append(t.h.Keys, k)
	}
	return i
}
