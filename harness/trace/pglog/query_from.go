package pglog

// A fromItem is a table, a subquery, a function or a CTE in a FROM list.
type fromItem struct {
	level    *queryLevel // whose list it is in
	alias    string      // its name in FOR UPDATE OF
	table    string
	subquery *queryLevel
}

// A qualifiedName names a table or a function.
type qualifiedName struct{ schema, name string }

// table returns the name in a trace, which omits the schema public.
func (n qualifiedName) table() string {
	if n.schema == "" || n.schema == "public" {
		return n.name
	}
	return n.schema + "." + n.name
}

var (
	mostParts = 1_000_000 // statements of a message, and names or FROM items of a statement
	// reserved are the keywords that name no table or alias unless they are quoted. Those
	// that only recent versions reserve are left out.
	reserved = wordSet(`all analyse analyze and any array as asc asymmetric authorization binary both case cast check
		collate collation column concurrently constraint create cross default deferrable desc distinct do else end except
		false fetch for foreign freeze from full grant group having ilike in initially inner intersect into is isnull join
		lateral leading left like limit natural not notnull null offset on only or order outer overlaps placing primary
		references returning right select similar some symmetric table tablesample then to trailing true union unique
		using variadic verbose when where window with`)
	// valueFunctions are called without parentheses, also in FROM.
	valueFunctions = wordSet(`current_catalog current_date current_role current_schema current_time current_timestamp
		current_user localtime localtimestamp session_user user`)
)

func (p *parser) seesIdentifier() bool {
	return p.t.kind == ident || p.t.kind == word && !reserved[p.t.text]
}

// qualifiedName reads [[database.]schema.]name.
func (p *parser) qualifiedName() qualifiedName {
	n := qualifiedName{name: p.name()}
	for p.t.is(".") && p.lx.peek().name() {
		p.advance()
		n = qualifiedName{n.name, p.name()}
	}
	return n
}

// relation reads name, name *, ONLY name or ONLY (name).
func (p *parser) relation() qualifiedName {
	enclosed := p.accept("only") && p.accept("(")
	if !p.seesIdentifier() && !p.lx.peek().is("(") { // left(…) is a function
		p.fail()
	}
	name := p.qualifiedName()
	if p.accept("*"); enclosed {
		p.expect(")")
	}
	return name
}

// fromItem reads one operand of a join.
func (p *parser) fromItem(level *queryLevel) {
	item := fromItem{level: level}
	p.accept("lateral")
	switch {
	case p.t.is("("):
		item.subquery = p.subqueryOrJoin(level)
	case p.acceptPair("rows", "from"):
		p.parentheses()
	case p.t.kind == word && valueFunctions[p.t.text]:
		p.advance()
		p.skipList()
	default:
		name := p.relation()
		if p.t.is("(") {
			p.call(name)
			break
		}
		if item.alias, item.table = name.name, name.table(); name.schema == "" {
			if p.unqualified == nil {
				p.unqualified = map[string][]int{}
			}
			p.unqualified[name.name] = append(p.unqualified[name.name], len(p.items))
		}
	}
	p.acceptPair("with", "ordinality")
	p.addWithAlias(item)
	if p.accept("tablesample") {
		p.qualifiedName()
		if p.parentheses(); p.accept("repeatable") {
			p.parentheses()
		}
	}
}

func (p *parser) addWithAlias(item fromItem) {
	if p.accept("as") && !p.t.is("(") || p.seesIdentifier() {
		item.alias = p.name()
	}
	p.renamed = p.skipList() || p.renamed
	if p.items = append(p.items, item); len(p.items) > mostParts {
		p.fail()
	}
}

// subqueryOrJoin reads parentheses in a FROM list. For a join it returns nil, and the
// join's items belong to level.
func (p *parser) subqueryOrJoin(level *queryLevel) (subquery *queryLevel) {
	p.expect("(")
	switch {
	case p.seesSelect():
		subquery = p.statement()
	case p.t.is("("):
		first := p.subqueryOrJoin(level)
		if first != nil && p.continuesSelect() {
			subquery = p.selectTail(first)
			break
		}
		p.addWithAlias(fromItem{level: level, subquery: first})
		p.joins(level)
	default:
		p.fromItem(level)
		p.joins(level)
	}
	p.expect(")")
	return subquery
}

// joins reads the joins after a FROM item. It counts those that still need a condition,
// because a further ON belongs to MERGE or starts ON CONFLICT.
func (p *parser) joins(level *queryLevel) {
	for open := 0; ; {
		switch {
		case startsJoin(p):
			if !p.accept("cross", "natural") {
				open++
			}
			p.accept("inner", "left", "right", "full")
			p.accept("outer")
			p.expect("join")
			p.fromItem(level)
		case open == 0:
			return
		case p.accept("using"):
			if p.skipList(); p.accept("as") {
				p.name()
			}
			open--
		default:
			p.expect("on")
			p.expressions(endsJoinCondition)
			open--
		}
	}
}

func startsJoin(p *parser) bool {
	return p.sees("join", "cross", "natural", "inner", "full") || p.sees("left", "right") && !p.lx.peek().is("(")
}

func endsJoinCondition(p *parser) bool { return endsClause(p) || startsJoin(p) || p.sees(",", "using") }
