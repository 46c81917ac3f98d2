package pglog

import (
	"fmt"
	"strconv"
	"strings"

	"xidlab/harness/trace"
)

// parse understands the statements of a line, and remembers those that p prepares.
func (im *importer) parse(r *record, sql, detail string, p *process) (note Kind, err error) {
	r.text = textHash(sql)
	params := parameters(detail)
	source, ok := strings.CutPrefix(detail, "prepare: ")
	if !ok {
		source = ""
	}
	sp := splitter{lexer: lexer{s: sql}}
	for n, text := 1, sp.statement(); text != ""; n, text = n+1, sp.statement() {
		if n > mostParts {
			return "", &logError{r.pos, fmt.Errorf("the message %w of %d statements; delete it from the log", errLimit, mostParts)}
		}
		lx := lexer{s: text}
		if name, body := preparation(text); body != "" {
			p.prepare(name, body)
			source = "" // it may show an earlier statement of this name
		} else if lx.accept("execute") {
			im.packer.add(r, p.execute(lx, source))
			source = "" // it is of the first EXECUTE
			continue
		}
		im.packer.add(r, understand(text, params))
	}
	im.packer.finish(r)
	if sp.tooDeep {
		return "", &logError{r.pos, fmt.Errorf("the nesting of parentheses %w of %d; delete this statement, which the server cannot have run", errLimit, maxNesting)}
	}
	if r.packed == "" {
		im.packer.packAction(r, action{verb: vNothing, note: emptyStatement})
	}
	if sp.unterminated {
		return unlexable, nil
	}
	return "", nil
}

// A preparedStatement is what SQL's PREPARE has defined.
type preparedStatement struct {
	generic stmt   // without the values of its parameters
	body    string // if it is short enough to be read again for each EXECUTE
}

// preparation reads PREPARE name [(types)] AS body. For other statements body is "".
func preparation(sql string) (name, body string) {
	lx := lexer{s: sql}
	if !lx.accept("prepare") {
		return "", ""
	}
	t, _ := lx.next()
	if lx.skipGroup(); !lx.accept("as") {
		return "", ""
	}
	return t.text, lx.rest()
}

func (p *process) prepare(name, body string) {
	const short = 1 << 10
	st := understand(body, nil)
	if st.verb != vQuery || p.readOnly {
		return
	}
	st.tag = "EXECUTE"
	prepared := preparedStatement{generic: st.clone()}
	if len(body) <= short {
		prepared.body = strings.Clone(body)
	}
	if p.prepared == nil {
		p.prepared = map[string]preparedStatement{}
	}
	p.prepared[strings.Clone(name)] = prepared
}

// execute understands what follows EXECUTE. source is the line that prepared the
// statement, if the log shows it.
func (p *process) execute(lx lexer, source string) stmt {
	name, _ := lx.next()
	sp := splitter{lexer: lexer{s: source}}
	for i, text := 0, sp.statement(); text != ""; i, text = i+1, sp.statement() {
		switch prepared, body := preparation(text); {
		case body != "" && prepared == name.text:
			p.prepare(name.text, body)
		case body == "" && i == 0 && sp.peek().is(""): // prepared by the extended protocol
			p.prepare(name.text, text)
		}
	}
	prepared, ok := p.prepared[name.text]
	switch {
	case !ok:
		return stmt{action: action{tag: "EXECUTE", note: opaqueBody}}
	case prepared.body == "":
		return prepared.generic
	}
	st := understand(prepared.body, arguments(lx))
	st.tag = "EXECUTE"
	return st
}

// mostParameters limits how many values of a statement can become its key.
const mostParameters = 1000

// arguments reads the constants in (a, b, …) as the parameters $1, $2, ….
func arguments(lx lexer) map[string]string {
	params := map[string]string{}
	if !lx.accept("(") {
		return nil
	}
	for n, start, depth := 1, lx.i, 0; depth >= 0 && n <= mostParameters; {
		end := lx.i
		t, more := lx.next()
		switch {
		case t.is("(") || t.is("["):
			depth++
		case t.is(")") || t.is("]"):
			depth--
		case !more:
			depth = -1
		}
		if depth < 0 || depth == 0 && t.is(",") {
			if value, ok := literal(unwrap(lx.s[start:end]), nil); ok {
				params["$"+strconv.Itoa(n)] = value
			}
			n, start = n+1, lx.i
		}
	}
	return params
}

// parameters reads "parameters: $1 = '5', $2 = NULL".
func parameters(detail string) map[string]string {
	const label = "parameters: "
	if len(detail) < len(label) || !strings.EqualFold(detail[:len(label)], label) {
		return nil
	}
	params := map[string]string{}
	lx := lexer{s: detail[len(label):]}
	for {
		name, ok := lx.next()
		eq, ok2 := lx.next()
		value, ok3 := lx.next()
		if !ok || !ok2 || !ok3 || name.kind != param || !eq.is("=") {
			return params
		}
		// log_parameter_max_length ends a value with dots.
		if value.kind == str && !lx.unterminated && !strings.HasSuffix(value.text, "...") {
			params[name.text] = value.text
		}
		if !lx.accept(",") || len(params) == mostParameters {
			return params
		}
	}
}

// clone returns a copy of st that does not hold the text of its line in memory.
func (st stmt) clone() stmt {
	st.name, st.tag = strings.Clone(st.name), strings.Clone(st.tag)
	for _, set := range [][]trace.Object{st.reads, st.writes} {
		for i, o := range set {
			set[i] = trace.Object{Table: strings.Clone(o.Table), Key: strings.Clone(o.Key)}
		}
	}
	return st
}
