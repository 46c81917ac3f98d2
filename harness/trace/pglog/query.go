package pglog

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/harness/trace"
)

// query finds the tables that a SELECT, INSERT, UPDATE, DELETE, MERGE or WITH
// reads and writes, at any depth, and narrows them to a key where the statement
// is simple enough. What it cannot tell it makes larger: the whole table.
func query(st *stmt, first, sql string, params map[string]string) {
	sc := scanner{lexer: lexer{s: sql}, levels: []level{{}}, params: params, reads: tables{}, writes: tables{}}
	sc.last = [2]token{{kind: punct}, {kind: punct}}
	for sc.step() {
	}
	for name := range sc.ctes {
		delete(sc.reads, name)
	}
	if sc.locks { // select … for update
		sc.locked = sc.reads
	}
	for name := range sc.locked {
		if sc.reads[name] {
			sc.writes[name] = true
			delete(sc.reads, name)
		}
	}
	key, n := "", len(sc.reads)+len(sc.writes)
	// Only in a statement of one part does WHERE speak of its table.
	simple := first == "select" && sc.selects == 1 || (first == "update" || first == "delete") && sc.selects == 0
	if n == 1 && sc.named == 1 && simple && !sc.derived {
		key = keyIn(sc.where, params, 4)
	}
	st.reads, st.writes = sc.reads.objects(key), sc.writes.objects(key)
	st.singleRow = first == "insert" && len(sc.reads) == 0 && len(sc.writes) == 1 && sc.rows == 1 && !sc.upsert
	st.calls, st.sleep, st.iso = sc.calls && n == 0, sc.sleep, sc.setting
}

type tables map[string]bool

func (ts tables) objects(key string) (set []trace.Object) {
	for name := range ts {
		set = append(set, trace.Object{Table: name, Key: key})
	}
	slices.SortFunc(set, func(a, b trace.Object) int { return strings.Compare(a.Table, b.Table) })
	return set
}

// A scanner walks over the tokens of a query once, without storing them. It
// keeps, for each level of parentheses, whether it is in a FROM list.
type scanner struct {
	lexer
	last   [2]token // the latest first
	levels []level

	params map[string]string

	reads, writes, ctes tables
	locked              tables // by FOR UPDATE OF
	aliases             []alias
	setting             isolation // by set_config

	named   int // how often a table was named
	selects int
	locks   bool // FOR UPDATE and its kin, of every table
	derived bool // there are rows that come from no table: a function, VALUES
	with    bool
	using   bool   // DELETE or MERGE, whose USING names tables
	closed  string // the name before the parentheses that closed last
	calls   bool
	sleep   time.Duration // of pg_sleep with a literal

	// Of the outermost level:
	where            string
	inWhere, inRows  bool
	rows             int // of VALUES
	upsert, hasWhere bool
}

type alias struct{ name, table string }

type level struct {
	name     string // before the parenthesis
	from     bool   // in a FROM list: a comma separates tables
	function bool   // of extract, trim …, where FROM means something else
}

var fromFunctions = []string{"extract", "substring", "trim", "overlay", "position"}

// Words that end a FROM list.
var endsFrom = []string{"where", "group", "order", "having", "limit", "offset", "fetch", "for", "window", "union",
	"intersect", "except", "set", "returning", "values", "select"}

// Keywords, types and built-in functions that stand before a parenthesis and draw no xid.
var inert = strings.Fields(`all and any array as case cast else exists filter from in materialized not on or over row
	select then union values when where char decimal numeric timestamp varchar avg clock_timestamp coalesce concat count
	current_database current_schema current_schemas current_setting currval extract format gen_random_uuid generate_series
	greatest lastval least length lower max min now nullif random round set_config substring sum trim unnest upper version`)

// step reads a token, and reports whether there was one.
func (sc *scanner) step() bool {
	before := sc.rest()
	t, ok := sc.next()
	if t.kind == word || t.kind == punct {
		if len(sc.levels) == 1 {
			sc.outermost(t, before)
		}
		if t = sc.keyword(t); t.kind == word && slices.Contains(endsFrom, t.text) {
			sc.levels[len(sc.levels)-1].from = false
		}
	}
	sc.last = [2]token{t, sc.last[0]}
	return ok
}

// outermost notes WHERE and counts the rows of VALUES. rest is the text from t on.
func (sc *scanner) outermost(t token, rest string) {
	switch {
	case t.is("(") && sc.inRows:
		sc.rows++
	case t.kind != word:
	case t.text == "where" && !sc.hasWhere:
		sc.where, sc.inWhere, sc.hasWhere = sc.rest(), true, true
	case sc.inWhere && slices.Contains(endsFrom, t.text):
		sc.where, sc.inWhere = sc.where[:len(sc.where)-len(rest)], false
	case t.text == "values" && sc.last[0].is("default"):
		sc.rows = 1
	case t.text == "values" || t.text == "returning":
		sc.inRows = t.text == "values"
	case t.text == "conflict" && sc.last[0].is("on"):
		sc.upsert = true
	}
}

// keyword interprets t. It returns t, or the name of a table that it read after t.
func (sc *scanner) keyword(t token) token {
	prev, top := sc.last[0], &sc.levels[len(sc.levels)-1]
	switch t.text {
	case "(":
		sc.open(prev)
	case ")":
		if len(sc.levels) > 1 {
			sc.closed, sc.levels = top.name, sc.levels[:len(sc.levels)-1]
		}
	case ",":
		if top.from {
			return sc.read(t)
		}
	case "select":
		sc.selects++
	case "values":
		sc.derived = true
	case "with":
		sc.with = true
	case "delete", "merge":
		sc.using = true
	case "as":
		if sc.with {
			sc.cte(prev)
		}
	case "from":
		distinct := prev.is("distinct") && (sc.last[1].is("is") || sc.last[1].is("not"))
		switch {
		case top.function || distinct:
		case prev.is("delete"):
			return sc.write(t)
		default:
			top.from = true
			return sc.read(t)
		}
	case "join":
		return sc.read(t)
	case "using":
		if sc.using && !sc.peek().is("(") {
			top.from = true
			return sc.read(t)
		}
	case "into":
		switch {
		case prev.is("insert") || prev.is("merge"):
			return sc.write(t)
		case sc.selects > 0: // select … into t
			sc.writes[catalog.Table] = true
		}
	case "update", "share":
		switch {
		case prev.is("for") || prev.is("key"):
			sc.lock()
		case t.text == "update" && !prev.is("do") && !prev.is("on") && !prev.is("then"):
			return sc.write(t)
		}
	case "table":
		if prev.is("") || prev.is("(") {
			return sc.read(t)
		}
	}
	return t
}

// open enters parentheses that follow prev.
func (sc *scanner) open(prev token) {
	if !prev.name() {
		sc.levels = append(sc.levels, level{})
		return
	}
	sc.levels = append(sc.levels, level{name: prev.text, function: prev.kind == word && slices.Contains(fromFunctions, prev.text)})
	sc.calls = sc.calls || !strings.HasPrefix(prev.text, "pg_") && !slices.Contains(inert, prev.text) && !sc.last[1].is("as")
	switch prev.text[strings.LastIndex(prev.text, ".")+1:] {
	case "set_config":
		sc.setConfig()
	case "pg_sleep":
		sc.addSleep()
	}
}

func (sc *scanner) addSleep() {
	if ts := sc.head(2); len(ts) == 2 && ts[0].kind == number && ts[1].is(")") {
		const longest = 1e6 // seconds
		if s, err := strconv.ParseFloat(ts[0].text, 64); err == nil && s > 0 && s+sc.sleep.Seconds() < longest {
			sc.sleep += time.Duration(s * float64(time.Second))
		}
	}
}

// cte notes the name that WITH defines, if prev and what follows AS say so.
func (sc *scanner) cte(prev token) {
	ahead := sc.lexer
	ahead.accept("not")
	ahead.accept("materialized")
	if !ahead.accept("(") {
		return
	}
	if sc.ctes == nil {
		sc.ctes = tables{}
	}
	if prev.is(")") { // name (columns) as
		sc.ctes[sc.closed] = true
	} else if prev.name() {
		sc.ctes[prev.text] = true
	}
}

const mostAliases = 128

// lock reads what follows FOR UPDATE. A name that is no table's locks them all.
func (sc *scanner) lock() {
	if !sc.accept("of") {
		sc.locks = true
		return
	}
	if sc.locked == nil {
		sc.locked = tables{}
	}
	for more := true; more; more = sc.accept(",") {
		t, _ := sc.next()
		if i := slices.IndexFunc(sc.aliases, func(a alias) bool { return a.name == t.text }); i >= 0 {
			sc.locked[sc.aliases[i].table] = true
		} else {
			sc.locks = true
		}
	}
}

// setConfig reads the arguments of set_config, if they set the session's default isolation.
func (sc *scanner) setConfig() {
	ts := sc.head(6)
	if len(ts) < 6 || !ts[5].is(")") {
		return
	}
	argument := func(i int) string {
		value, _ := literal(ts[2*i:2*i+1], sc.params)
		return strings.ToLower(value)
	}
	if local := argument(2); argument(0) == "default_transaction_isolation" && (local == "false" || local == "f") {
		sc.setting.level, sc.setting.set = isolationNamed(argument(1))
	}
}

func (sc *scanner) read(t token) token {
	name, ok := tableName(&sc.lexer)
	switch {
	case !ok:
		return t
	case sc.peek().is("("): // a function
		sc.derived = true
	default:
		sc.reads[name] = true
		sc.named++
		if len(sc.aliases) < mostAliases {
			ahead := sc.lexer
			ahead.accept("as")
			sc.aliases = append(sc.aliases, alias{ahead.peek().text, name}, alias{name[strings.LastIndex(name, ".")+1:], name})
		}
	}
	return token{ident, name}
}

func (sc *scanner) write(t token) token {
	name, ok := tableName(&sc.lexer)
	if !ok {
		return t
	}
	sc.writes[name] = true
	sc.named++
	return token{ident, name}
}

// tableName reads [ONLY | LATERAL] name.name. The schema public is left out.
func tableName(lx *lexer) (string, bool) {
	for lx.accept("only") || lx.accept("lateral") {
	}
	t := lx.peek()
	if !t.name() || t.is("select") || t.is("rows") {
		return "", false
	}
	lx.next()
	var name strings.Builder
	name.WriteString(t.text)
	for ahead := *lx; ahead.accept(".") && ahead.peek().name(); *lx = ahead {
		t, _ = ahead.next()
		name.WriteString("." + t.text)
	}
	lx.accept("*")
	return strings.TrimPrefix(name.String(), "public."), true
}
