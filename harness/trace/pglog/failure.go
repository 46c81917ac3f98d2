package pglog

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A failure is what an error says about the statement that caused it.
type failure struct {
	tag      string // the first word of command_tag
	index    int    // of the statement of the line that the error points into, or -1
	progress progress
	unlogged bool // it happened before the server would log the statement: syntax, parse, bind
	conflict bool // a serialization failure, which read committed does not have
}

// progress says how far a failed statement came.
type progress uint8

const (
	wrote    progress = iota // a write has its xid
	started                  // it failed before its first write
	rejected                 // it was never executed
)

// causes are the errors that come before a write, by SQLSTATE or its class, and by
// message for logs that show no code. Unique, foreign key and lock errors come after
// the server has drawn the xid.
var causes = []struct {
	code, message string
	progress      progress
}{
	{"42", "does not exist", rejected},
	{"42", "already exists", rejected},
	{"42", "permission denied", rejected},
	{"25", "current transaction is aborted", rejected},
	{"25", "in a read-only transaction", rejected},
	{"26", "prepared statement", rejected},
	{"22", "division by zero", started},
	{"22", "invalid input", started},
	{"22", "out of range", started},
	{"22", "value too long", started},
	{"23502", "violates not-null constraint", started},
	{"23514", "violates check constraint", started},
}

// failure reads an error or the end of a session. If the log has not shown the failed
// statement, the statements of r stand for it.
func (im *importer) failure(r *record, e *entry, p *process) error {
	message := e.message[:min(len(e.message), 256)]
	tag, _, _ := strings.Cut(e.tag, " ")
	f := &failure{tag: strings.Clone(tag), index: -1}
	r.failure = f
	coded := e.code != "" && e.code != "00000"
	for _, c := range causes {
		if coded && strings.HasPrefix(e.code, c.code) || !coded && strings.Contains(message, c.message) {
			f.progress = c.progress
			break
		}
	}
	f.conflict = hasAnyPrefix(message, []string{"could not serialize access due to concurrent", "could not serialize access due to read/write"})
	cursor, _ := strconv.Atoi(e.cursor)
	syntax := e.context == "" && (strings.Contains(message, " at or near ") || strings.Contains(message, " at end of input"))
	bind := strings.HasPrefix(e.context, "unnamed portal parameter ") || strings.HasPrefix(e.context, "portal ") && strings.Contains(e.context, " parameter $")
	f.unlogged = syntax || bind || r.state != unknownState || tag == "PARSE" || tag == "BIND"
	switch {
	case cursor > 0 || f.unlogged:
		f.progress = rejected
	case e.context != "" && f.progress == rejected: // inside a function or a trigger
		f.progress = started
	}
	if e.statement == "" {
		return nil
	}
	if r.text = textHash(e.statement); f.unlogged {
		return nil
	}
	r.atEnd, f.index = true, statementAt(e.statement, cursor)
	_, err := im.parse(r, e.statement, "", &process{prepared: p.prepared, readOnly: true})
	return err
}

// statementAt returns the index of the statement that holds a character, counted from 1.
func statementAt(sql string, character int) int {
	if character <= 0 {
		return -1
	}
	sp := splitter{lexer: lexer{s: sql}}
	for i, from := 0, 0; sp.statement() != ""; i, from = i+1, sp.i {
		if character -= utf8.RuneCountInString(sql[from:sp.i]); character <= 0 {
			return i
		}
	}
	return -1
}

// failedBy reports whether next, the event after the statement r, is the failure of r
// and not of a statement that the log does not show.
func (r *record) failedBy(next *record) bool {
	if next == nil || next.failure == nil || next.failure.unlogged {
		return false
	}
	// A line can reach later transactions, by COMMIT or in a procedure.
	spans := len(r.stmts) > 1 || r.stmts[0].routine()
	if r.local != next.local && r.local != 0 && next.local != 0 && !spans {
		return false
	}
	if next.text != 0 {
		return next.text == r.text
	}
	// The server omits the statement under log_min_error_statement, and for an error at
	// the Sync of the extended protocol.
	return next.kind == rError || next.local != 0
}

// whichFailed returns the index of the statement of l that failed. Each piece of evidence
// narrows the candidates, unless it contradicts them all.
func (s *session) whichFailed(l *line) int {
	stmts, e := l.stmts, l.failed
	if len(stmts) == 1 {
		return 0
	}
	if i := e.failure.index; i >= 0 && i < len(stmts) {
		return i
	}
	type candidate struct {
		index       int32
		transaction uint32 // counted from the start of the line
		block       bool   // a failure here leaves a failed block
		hasXid      bool   // its transaction has written before it
	}
	candidates := make([]candidate, len(stmts))
	c := candidate{block: s.block, hasXid: s.open && s.levels[0].drawn}
	for i, st := range stmts {
		c.index = int32(i)
		candidates[i] = c
		switch {
		case st.ends():
			candidates[i].block = false
			c = candidate{transaction: c.transaction + 1, block: st.chain}
		case st.verb == vBegin:
			c.block = true
		case st.allocates():
			c.hasXid = true
		}
	}
	narrow := func(fits func(candidate, *stmt) bool) {
		if slices.ContainsFunc(candidates, func(c candidate) bool { return fits(c, stmts[c.index]) }) {
			candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return !fits(c, stmts[c.index]) })
		}
	}
	narrow(func(_ candidate, st *stmt) bool { return st.hasTag(e.failure.tag) })
	if l.start != 0 && e.local != 0 {
		narrow(func(c candidate, _ *stmt) bool { return c.transaction == e.local-l.start })
	}
	if l.stateAfter != unknownState {
		narrow(func(c candidate, _ *stmt) bool { return c.block == (l.stateAfter == inFailed) })
	}
	if e.showsXid {
		narrow(func(c candidate, st *stmt) bool {
			return e.xid == 0 && !c.hasXid || e.xid != 0 && (c.hasXid || st.allocates())
		})
	}
	narrow(func(_ candidate, st *stmt) bool {
		return st.verb != vBegin && st.verb != vSavepoint && st.verb != vRollback
	})
	if len(candidates) > 1 {
		s.note(ambiguousError)
		// Guesses: constraints and conflicts fail writes; other errors are likelier in queries.
		narrow(func(_ candidate, st *stmt) bool { return st.verb == vQuery })
		narrow(func(_ candidate, st *stmt) bool { return len(st.writes) > 0 == (e.failure.progress == wrote) })
	}
	return int(candidates[0].index)
}
