package pglog

import (
	"slices"
	"strings"

	"xidlab/harness/trace"
)

// A parser finds the tables that a query reads and writes. It follows PostgreSQL's grammar
// for statements, clauses and FROM lists. In expressions it looks only for subqueries and
// calls. It keeps no tokens and no syntax tree, and never reads a token more than a fixed
// number of times.
//
// The server's own parser is not used: libpg_query needs cgo, and its tree of a long INSERT
// is far larger than the memory that docs/workloads.md allows. Instead, the tests in
// internal/test/integration/postgres compare this parser with the server's locks.
//
// The meaning of a name depends on later text: FOR UPDATE follows FROM, and WITH RECURSIVE
// may use a name before it defines it. So the parser lists the FROM items first, and
// resolves them at the end of their scope.
type parser struct {
	lx     lexer // after t
	t      token // the current token
	at     int   // the end of the token before t
	failed bool  // the rest of the text is not understood

	st     *stmt
	params map[string]string

	items       []fromItem       // a subquery comes after its own items
	unqualified map[string][]int // indexes of the items that may name a CTE, in order
	targets     []string         // of INSERT, UPDATE, DELETE and MERGE

	names      int    // that have been read
	statements int    // at any depth
	where      string // the last WHERE condition
	renamed    bool   // an alias renames columns
	rows       int    // of all VALUES lists
	oneRow     bool   // the last INSERT has one VALUES row, and no ON CONFLICT
}

// A queryLevel is one SELECT with its locking clauses. They apply to its FROM items, also
// inside subqueries there, but not to CTEs or to subqueries in expressions.
type queryLevel struct {
	lockAll bool
	lockOf  map[string]bool
}

// query fills in st from a SELECT, INSERT, UPDATE, DELETE, MERGE, VALUES, TABLE or WITH.
func query(st *stmt, sql string, params map[string]string) {
	p := newParser(st, sql, params)
	p.statement()
	p.finish()
}

func newParser(st *stmt, sql string, params map[string]string) *parser {
	p := &parser{lx: lexer{s: sql}, st: st, params: params}
	p.advance()
	return p
}

// finish stores the tables in the statement, with a key if the statement is simple enough.
func (p *parser) finish() {
	if !p.t.is("") || p.lx.unterminated {
		p.fail()
	}
	var reads []string
	writes := p.targets
	for _, item := range slices.Backward(p.items) {
		switch locked := item.level.lockAll || item.level.lockOf[item.alias]; {
		case item.subquery != nil:
			item.subquery.lockAll = item.subquery.lockAll || locked
		case item.table == "":
		case locked:
			writes = append(writes, item.table)
		default:
			reads = append(reads, item.table)
		}
	}
	st, key := p.st, ""
	if p.failed {
		st.note = PartlyUnderstood
	} else if p.statements == 1 && len(p.items)+len(p.targets) == 1 && !p.renamed {
		key = keyIn(p.where, p.params, 4)
	}
	st.reads, st.writes = objects(reads, key), objects(writes, key)
	st.singleRow = st.tag == "INSERT" && p.oneRow && len(reads) == 0 && len(writes) == 1 && !p.failed
	st.calls = st.calls && len(reads)+len(writes) == 0
}

func objects(tables []string, key string) (set []trace.Object) {
	slices.Sort(tables)
	for _, name := range slices.Compact(tables) {
		set = append(set, trace.Object{Table: name, Key: key})
	}
	return set
}

// advance consumes the current token and returns it.
func (p *parser) advance() token {
	t := p.t
	p.at = p.lx.i
	p.t, _ = p.lx.next()
	return t
}

// sees reports whether the current token is one of these keywords or punctuation marks.
func (p *parser) sees(choices ...string) bool { return slices.ContainsFunc(choices, p.t.is) }

func (p *parser) accept(choices ...string) bool {
	found := p.sees(choices...)
	if found {
		p.advance()
	}
	return found
}

// acceptPair consumes two keywords, or neither.
func (p *parser) acceptPair(first, second string) bool {
	return p.t.is(first) && p.lx.peek().is(second) && p.accept(first) && p.accept(second)
}

func (p *parser) expect(choices ...string) {
	if !p.accept(choices...) {
		p.fail()
	}
}

// fail skips the rest of the text, which ends every loop of the parser.
func (p *parser) fail() {
	p.failed, p.lx.i = true, len(p.lx.s)
	p.advance()
}

// name reads an identifier, shortened as the server does.
func (p *parser) name() string {
	const longest = 63
	if p.names++; !p.t.name() || p.names > mostParts {
		p.fail()
	}
	name := p.advance().text
	if len(name) > longest {
		return strings.ToValidUTF8(name[:longest], "")
	}
	return name
}

// skipList skips names in parentheses, and reports whether there were any.
func (p *parser) skipList() bool {
	if !p.t.is("(") {
		return false
	}
	p.lx.i = p.at
	p.lx.skipGroup()
	p.advance()
	return true
}
