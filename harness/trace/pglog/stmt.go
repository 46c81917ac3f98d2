package pglog

import (
	"slices"
	"strings"
	"time"

	"xidlab/harness/trace"
)

// A stmt is what one SQL statement means to a session.
type stmt struct {
	action
	reads  []trace.Object
	writes []trace.Object
}

// An action is a statement without its objects.
type action struct {
	verb verb
	tag  string // the first word of the server's command tag
	// singleRow: an INSERT of one VALUES row that reads nothing.
	singleRow bool
	calls     bool // a query without tables calls a function that may write
	xids      xidUses
	iso       isolation // of begin and the settings, and of a query with set_config
	name      string    // of a savepoint or a prepared transaction
	chain     bool      // COMMIT or ROLLBACK AND CHAIN
	sleep     time.Duration
	note      Kind // to be counted, if it is not empty
}

type verb uint8

const (
	vQuery    verb = iota // takes a snapshot; reads and writes
	vNothing              // no operation of a snapshot manager
	vBegin                // BEGIN, START TRANSACTION
	vCommit               // COMMIT, END
	vRollback             // ROLLBACK, ABORT
	vSavepoint
	vRelease
	vRollbackTo
	vSetTx      // SET TRANSACTION
	vSetDefault // SET of the session's default isolation
	vPrepare    // PREPARE TRANSACTION
	vCommitPrepared
	vRollbackPrepared
	vNotify // takes no snapshot
)

// ends reports whether the statement ends the session's transaction.
func (st *stmt) ends() bool { return st.verb == vCommit || st.verb == vRollback || st.verb == vPrepare }

// allocates reports whether the statement gets an xid while it runs.
func (st *stmt) allocates() bool { return len(st.writes) > 0 || st.xids&^xidAtCommit != 0 }

// routine reports whether the statement can commit inside itself.
func (st *stmt) routine() bool { return st.tag == "CALL" || st.tag == "DO" }

// hasTag reports whether the server may give the statement this command tag.
func (st *stmt) hasTag(tag string) bool {
	switch st.tag {
	case "WITH":
		return slices.Contains([]string{"SELECT", "INSERT", "UPDATE", "DELETE", "MERGE"}, tag)
	case "VALUES", "TABLE":
		return tag == "SELECT"
	}
	return tag == st.tag
}

// An isolation is a level that a statement asks for, or none.
type isolation struct {
	set   bool
	level trace.Isolation
}

// catalog is what a statement that defines something writes.
var catalog = trace.Object{Table: "pg_catalog"}

// understand says what a statement means; params are the values of its
// parameters, if the log shows them.
func understand(sql string, params map[string]string) stmt {
	lx := lexer{s: sql}
	for lx.accept("(") { // (select …) union …
	}
	ts := lx.head(1)
	if len(ts) == 0 {
		return stmt{action: action{verb: vNothing, note: emptyStatement}}
	}
	first := ts[0].text
	if ts[0].kind != word {
		first = ""
	}
	st := stmt{action: action{tag: strings.ToUpper(first)}}
	switch first {
	case "select", "insert", "update", "delete", "merge", "with", "values", "table":
		query(&st, sql, params)
		return st
	case "declare":
		p := newParser(&st, sql, params)
		p.skipPast("for")
		p.statement()
		p.finish()
		return st
	}
	ts = lx.head(32) // enough for every statement that is not a query
	lx.next()
	second := func(s string) bool { return len(ts) > 1 && ts[1].is(s) }
	switch first {
	case "begin":
		st.verb, st.iso = vBegin, isolationIn(ts)
	case "start":
		st.verb, st.iso = vBegin, isolationIn(ts)
		if !second("transaction") {
			return unknown(st)
		}
	case "commit", "end":
		st.verb, st.tag, st.chain = vCommit, "COMMIT", chains(ts)
		if second("prepared") {
			st.verb, st.name = vCommitPrepared, ts[len(ts)-1].text
		}
	case "rollback", "abort":
		st.verb, st.tag, st.chain = vRollback, "ROLLBACK", chains(ts)
		if to := slices.IndexFunc(ts, func(t token) bool { return t.is("to") }); to >= 0 {
			st.verb, st.name = vRollbackTo, lastName(ts)
		}
		if second("prepared") {
			st.verb, st.name = vRollbackPrepared, ts[len(ts)-1].text
		}
	case "savepoint":
		st.verb, st.name = vSavepoint, lastName(ts)
	case "release":
		st.verb, st.name = vRelease, lastName(ts)
	case "prepare":
		st.verb, st.note = vNothing, noEffect
		if second("transaction") && len(ts) == 3 {
			st.verb, st.note, st.name = vPrepare, "", ts[2].text
		}
	case "set", "reset", "discard":
		settings(&st, ts)
	case "notify":
		st.verb = vNotify
	case "show", "deallocate", "listen", "unlisten", "load", "lock", "close", "fetch", "move", "checkpoint":
		st.verb, st.note = vNothing, noEffect
		if first == "fetch" || first == "move" {
			st.note = cursor
		}
	case "vacuum", "cluster", "reindex":
		st.verb, st.note = vNothing, maintenance
	case "explain":
		st = explain(lx, params)
	case "copy":
		copyStatement(&st, lx, params)
	case "execute":
		st.note = opaqueBody // the prepared statement, unless its text is at hand
	case "do", "call":
		st.note = opaqueBody
	case "create", "alter", "drop", "truncate", "grant", "revoke", "comment", "refresh", "analyze", "analyse",
		"security", "import", "reassign":
		st.note, st.writes = definition, []trace.Object{catalog}
		if at := slices.IndexFunc(ts, func(t token) bool { return t.is("concurrently") }); at >= 0 && first != "refresh" || second("system") || second("database") || second("tablespace") {
			st = stmt{action: action{verb: vNothing, tag: st.tag, note: maintenance}}
		} else if first == "create" || first == "truncate" || first == "refresh" {
			definedRows(&st, sql, params)
		}
	default:
		return unknown(st)
	}
	return st
}

func unknown(st stmt) stmt {
	return stmt{action: action{verb: vNothing, tag: st.tag, note: NotUnderstood}}
}

// lastName returns the name that ends a statement such as ROLLBACK TO x.
func lastName(ts []token) string {
	if t := ts[len(ts)-1]; len(ts) > 1 && t.name() {
		return t.text
	}
	return ""
}

func chains(ts []token) bool {
	n := len(ts)
	return n > 2 && ts[n-1].is("chain") && ts[n-2].is("and")
}

// isolationIn returns the last isolation level named in ts.
func isolationIn(ts []token) (iso isolation) {
	for i := range ts {
		if ts[i].is("level") && i > 0 && ts[i-1].is("isolation") {
			var words []string
			for _, t := range ts[i+1 : min(i+3, len(ts))] {
				words = append(words, t.text)
			}
			if level, ok := isolationNamed(strings.Join(words, " ")); ok {
				iso = isolation{true, level}
			}
		}
	}
	return iso
}

func isolationNamed(s string) (trace.Isolation, bool) {
	s = strings.ToLower(s)
	switch {
	case strings.HasPrefix(s, "serializable"):
		return trace.Serializable, true
	case strings.HasPrefix(s, "repeatable read"):
		return trace.RepeatableRead, true
	case strings.HasPrefix(s, "read committed"), strings.HasPrefix(s, "read uncommitted"):
		return trace.ReadCommitted, true // the server has no weaker level
	}
	return 0, false
}

// settings understands SET, RESET and DISCARD: most set nothing that a snapshot
// manager would notice, some set the isolation level.
func settings(st *stmt, ts []token) {
	st.verb, st.note = vNothing, noEffect
	var texts []string
	for _, t := range ts {
		if !t.is("=") && !t.is("to") && !t.is("session") && !t.is("local") {
			texts = append(texts, t.text)
		}
	}
	s := strings.Join(texts, " ")
	value := func(prefix string) (trace.Isolation, bool) { return isolationNamed(strings.TrimPrefix(s, prefix)) }
	switch {
	case strings.HasPrefix(s, "set transaction ") && isolationIn(ts).set:
		st.verb, st.iso = vSetTx, isolationIn(ts)
	case strings.HasPrefix(s, "set transaction_isolation "):
		st.verb = vSetTx
		st.iso.level, st.iso.set = value("set transaction_isolation ")
	case strings.HasPrefix(s, "set characteristics as transaction ") && isolationIn(ts).set:
		st.verb, st.iso = vSetDefault, isolationIn(ts)
	case strings.HasPrefix(s, "set default_transaction_isolation ") && !ts[1].is("local"): // LOCAL reaches no later transaction
		st.verb = vSetDefault
		st.iso.level, st.iso.set = value("set default_transaction_isolation ")
	case s == "reset default_transaction_isolation", s == "reset all", s == "discard all":
		st.verb, st.iso.set = vSetDefault, true
	}
	if st.verb == vSetDefault && !st.iso.set { // … TO DEFAULT
		st.iso.set = true
	}
	if st.verb != vNothing {
		st.note = ""
	}
}

// explain understands what follows EXPLAIN, which executes its statement under
// ANALYZE only.
func explain(lx lexer, params map[string]string) stmt {
	analyze := lx.accept("analyze") || lx.accept("analyse")
	lx.accept("verbose")
	if ts := lx.head(2); len(ts) == 2 && ts[0].is("(") && !slices.ContainsFunc([]string{"select", "with", "table", "values", "("}, ts[1].is) {
		start := lx.i
		lx.skipGroup()
		for options := (lexer{s: lx.s[start:lx.i]}); options.i < len(options.s); {
			if t, _ := options.next(); t.is("analyze") || t.is("analyse") {
				analyze = !slices.Contains([]string{"false", "off", "0"}, options.peek().text)
			}
		}
	}
	inner := lx
	for inner.accept("(") {
	}
	if !analyze || inner.accept("explain") {
		return stmt{action: action{tag: "EXPLAIN"}} // the planner takes a snapshot
	}
	st := understand(lx.rest(), params)
	if st.verb != vQuery {
		st = unknown(st)
	}
	st.tag, st.singleRow = "EXPLAIN", false
	return st
}

// copyStatement understands what follows COPY.
func copyStatement(st *stmt, lx lexer, params map[string]string) {
	if start := lx.i; lx.peek().is("(") {
		lx.skipGroup()
		query(st, lx.s[start:lx.i], params)
		return
	}
	p := newParser(st, lx.rest(), params)
	p.accept("binary")
	table := []trace.Object{{Table: p.relation().table()}}
	switch p.skipList(); {
	case p.accept("from"):
		st.writes = table
	case p.accept("to"):
		st.reads = table
	default:
		*st = unknown(*st)
	}
}

// definedRows adds the tables that TRUNCATE and REFRESH rewrite, or that fill a new table or
// materialized view.
func definedRows(st *stmt, sql string, params map[string]string) {
	p := newParser(st, sql, params)
	p.targets = []string{catalog.Table}
	if p.accept("truncate", "refresh") {
		p.acceptPair("materialized", "view")
		p.accept("table", "concurrently")
		for more := true; more; more = p.accept(",") {
			p.target()
		}
		for p.accept("restart", "continue", "identity", "cascade", "restrict", "with", "no", "data") {
		}
		p.finish()
		return
	}
	for p.accept("create", "global", "local", "temp", "temporary", "unlogged") {
	}
	if !p.accept("table", "materialized") {
		return
	}
	for !p.sees("as", "") {
		if !p.skipList() {
			p.advance()
		}
	}
	if p.accept("as") {
		p.statement()
		for p.accept("with", "no", "data") {
		}
		p.finish()
	}
}
