package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// An engine answers keys.
type engine struct {
	root  fs.FS // the module
	store *store

	// compared are the pairs of rows that the texts compare, which all their
	// intervals hold for together.
	compared map[string]bool
	charts   map[string]*drawing // by step and name
	exhibits []exhibit           // figures and tables of the text at hand
	text     string              // its path
}

// A verb is the first word of a key.
type verb struct {
	usage string
	eval  func(*engine, *call, style) (value, error)
}

// verbs lists the verbs that give a value.
func verbs() map[string]verb {
	all := map[string]verb{}
	for _, some := range []map[string]verb{rowVerbs, costVerbs, machineVerbs, codeVerbs, evidenceVerbs, outputVerbs, scorecardVerbs, benchmarkVerbs, predictionVerbs(), exhibitVerbs()} {
		maps.Copy(all, some)
	}
	return all
}

// eval returns the value of a key.
func (e *engine) eval(key string) (value, error) {
	list, quoted, err := fields(key)
	if err != nil {
		return value{}, err
	}
	return e.evalFields(list, quoted)
}

func (e *engine) evalFields(list []string, quoted []bool) (value, error) {
	c, err := newCall(list, quoted)
	if err != nil {
		return value{}, err
	}
	all := verbs()
	v, ok := all[c.verb]
	if !ok {
		return value{}, unknown("verb", c.verb, slices.Collect(maps.Keys(all)))
	}
	s := style{digits: 3}
	if d := c.opt("digits"); d != "" {
		if s.digits, err = strconv.Atoi(d); err != nil || s.digits < 1 || s.digits > 9 {
			return value{}, fmt.Errorf("digits=%s: give 1 to 9", d)
		}
	}
	val, err := v.eval(e, c, s)
	if err == nil {
		err = c.unused()
	}
	if err != nil && !strings.Contains(err.Error(), "(usage: ") { // a table's cell has told
		err = fmt.Errorf("%w (usage: %s)", err, v.usage)
	}
	if err != nil {
		return value{}, err
	}
	if val.doubt != "" && !val.block {
		val.text += " (unreliable)"
	}
	return val, nil
}

// relations are those between two values that a text may claim.
var relations = map[string]func(a, b float64) bool{
	"<":  func(a, b float64) bool { return a < b },
	"<=": func(a, b float64) bool { return a <= b },
	"=":  func(a, b float64) bool { return a == b },
	"!=": func(a, b float64) bool { return a != b },
	">=": func(a, b float64) bool { return a >= b },
	">":  func(a, b float64) bool { return a > b },
}

// A verdict is what becomes of a claim.
type verdict struct {
	holds bool
	found string // what the results say
	from  []string
}

// judge says whether the results support a claim. An error means that it cannot be
// asked of them.
func (e *engine) judge(key string) (verdict, error) {
	list, quoted, err := fields(key)
	if err != nil {
		return verdict{}, err
	}
	at := slices.IndexFunc(list, func(f string) bool { return relations[f] != nil })
	if at < 0 {
		return e.judgeRows(list, quoted)
	}
	if at == 0 || at == len(list)-1 {
		return verdict{}, fmt.Errorf("%s needs a value on either side", list[at])
	}
	a, err := e.side(list[:at], quoted[:at])
	if err != nil {
		return verdict{}, err
	}
	b, err := e.side(list[at+1:], quoted[at+1:])
	if err != nil {
		return verdict{}, err
	}
	v := verdict{
		holds: relations[list[at]](a.num, b.num) && a.doubt+b.doubt == "",
		found: fmt.Sprintf("%s %s %s", a.text, list[at], b.text),
		from:  slices.Concat(a.from, b.from),
	}
	if doubt := cmp.Or(a.doubt, b.doubt); doubt != "" {
		v.found += ": " + doubt
	}
	return v, nil
}

// side is a number, or a key that has one.
func (e *engine) side(list []string, quoted []bool) (value, error) {
	if len(list) == 1 {
		if x, err := strconv.ParseFloat(list[0], 64); err == nil {
			return numValue(x, list[0]), nil
		}
	}
	v, err := e.evalFields(list, quoted)
	if err == nil && !v.isNum {
		err = fmt.Errorf("%q is not a number", strings.Join(list, " "))
	}
	return v, err
}
