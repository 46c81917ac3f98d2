package pglog

import (
	"cmp"
	"slices"
	"strings"
)

// keyIn returns the key that a condition fixes, "column=value", or "". It looks into
// at most nesting levels of parentheses for further conjunctions.
func keyIn(cond string, params map[string]string, nesting int) string {
	lx := lexer{s: cond}
	key, start, depth, between := "", 0, 0, false
	for more := true; more; {
		end := lx.i
		var t token
		switch t, more = lx.next(); {
		case t.is("."):
			lx.next() // a column may be called case or end
		case t.is("(") || t.is("[") || t.is("case"):
			depth++
		case t.is(")") || t.is("]") || t.is("end"):
			depth--
		case depth > 0 && more:
		case t.is("or"):
			return ""
		case t.is("between"):
			between = true
		case t.is("and") && between:
			between = false
		case t.is("and") || !more:
			k := equality(cond[start:end], params)
			if k == "" && nesting > 0 {
				k = keyIn(inside(cond[start:end]), params, nesting-1)
			}
			if k != "" && (key == "" || cmp.Or(cmp.Compare(rank(k), rank(key)), strings.Compare(k, key)) < 0) {
				key = k
			}
			start = lx.i
		}
	}
	return key
}

// rank is low for a key that is likely to identify a row. The log shows no primary keys.
func rank(key string) int {
	switch column, value, _ := strings.Cut(strings.ToLower(key), "="); {
	case value == "true" || value == "false" || value == "t" || value == "f":
		return 3
	case column == "id":
		return 0
	case strings.HasSuffix(column, "id") || strings.HasSuffix(column, "key"):
		return 1
	}
	return 2
}

// inside returns what is in the parentheses around all of expr, or "".
func inside(expr string) string {
	lx := lexer{s: expr}
	first := lx
	if !first.accept("(") {
		return ""
	}
	if lx.skipGroup(); lx.i <= first.i || !lx.peek().is("") {
		return ""
	}
	return expr[first.i : lx.i-1]
}

// equality returns the key of "column = literal" or "literal = column".
func equality(cond string, params map[string]string) string {
	ts := unwrap(cond)
	eq := slices.IndexFunc(ts, func(t token) bool { return t.is("=") })
	if eq <= 0 {
		return ""
	}
	for _, sides := range [2][2][]token{{ts[:eq], ts[eq+1:]}, {ts[eq+1:], ts[:eq]}} {
		column, ok := columnName(sides[0])
		value, ok2 := literal(sides[1], params)
		if ok && ok2 {
			return column + "=" + value
		}
	}
	return ""
}

// unwrap returns the tokens of expr without the parentheses around all of it. It
// returns nil if they are too many for an equality, or if a leading parenthesis
// closes early.
func unwrap(expr string) (ts []token) {
	const longest = 32
	lx := lexer{s: expr}
	for lx.accept("(") {
	}
	for depth := 0; ; {
		t, more := lx.next()
		switch {
		case !more:
			return ts
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		}
		if depth < 0 {
			for lx.accept(")") {
			}
			if _, more := lx.next(); more {
				return nil
			}
			return ts
		}
		if ts = append(ts, t); len(ts) > longest {
			return nil
		}
	}
}

func columnName(ts []token) (string, bool) {
	for i, t := range ts {
		if i%2 == 0 && !t.name() || i%2 == 1 && !t.is(".") {
			return "", false
		}
	}
	if len(ts)%2 == 0 || ts[0].is("true") || ts[0].is("false") || ts[0].is("null") {
		return "", false
	}
	return ts[len(ts)-1].text, true
}

// literal returns the value of a constant, with a sign and a cast at most.
func literal(ts []token, params map[string]string) (string, bool) {
	sign := ""
	if len(ts) > 1 && ts[0].is("-") && ts[1].kind == number {
		sign, ts = "-", ts[1:]
	}
	if len(ts) == 0 || len(ts) > 1 && !(len(ts) >= 4 && ts[1].is(":") && ts[2].is(":") && ts[3].name()) {
		return "", false
	}
	for _, t := range ts[min(4, len(ts)):] { // ::numeric(10, 2), ::a.b
		if !t.name() && t.kind != number && !strings.Contains("(),.[]", t.text) {
			return "", false
		}
	}
	switch t := ts[0]; {
	case t.kind == number || t.kind == str || t.is("true") || t.is("false"):
		return sign + t.text, true
	case t.kind == param:
		v, ok := params[t.text]
		return v, ok
	}
	return "", false
}
