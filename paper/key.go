package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// A call is a key taken apart: a verb, what it is about, and options.
type call struct {
	verb string
	args []string
	opts map[string]string
	used map[string]bool // options that the verb has looked at
}

var option = regexp.MustCompile(`^[a-z]+=`)

// fields splits a key at spaces; what stands in quotes is one field.
func fields(key string) (list []string, quoted []bool, err error) {
	for rest := strings.TrimSpace(key); rest != ""; rest = strings.TrimSpace(rest) {
		if rest[0] == '"' {
			field, after, ok := strings.Cut(rest[1:], `"`)
			if !ok {
				return nil, nil, fmt.Errorf("a quote is not closed")
			}
			list, quoted, rest = append(list, field), append(quoted, true), after
			continue
		}
		end := strings.IndexAny(rest, " \t\n")
		if end < 0 {
			end = len(rest)
		}
		list, quoted, rest = append(list, rest[:end]), append(quoted, false), rest[end:]
	}
	if len(list) == 0 {
		return nil, nil, fmt.Errorf("the key is empty")
	}
	return list, quoted, nil
}

// newCall takes fields apart, of which some were quoted.
func newCall(list []string, quoted []bool) (*call, error) {
	c := &call{verb: list[0], opts: map[string]string{}, used: map[string]bool{}}
	for i, f := range list[1:] {
		if !quoted[i+1] && option.MatchString(f) {
			name, value, _ := strings.Cut(f, "=")
			if _, twice := c.opts[name]; twice {
				return nil, fmt.Errorf("%s is given twice", name)
			}
			c.opts[name] = value
			continue
		}
		c.args = append(c.args, f)
	}
	return c, nil
}

// opt returns the value of an option, "" if it is not given.
func (c *call) opt(name string) string {
	c.used[name] = true
	return c.opts[name]
}

// flag takes a word off the arguments, and reports whether it was there.
func (c *call) flag(word string) bool {
	at := slices.Index(c.args, word)
	if at > 0 {
		c.args = slices.Delete(c.args, at, at+1)
	}
	return at > 0
}

// want takes exactly as many arguments as there are names.
func (c *call) want(names ...string) error {
	if len(c.args) != len(names) {
		return fmt.Errorf("%s takes %s; it has %s", c.verb, strings.Join(names, ", "), cmp.Or(strings.Join(c.args, ", "), "none"))
	}
	return nil
}

// unused is an error if there is an option that the verb has no use for.
func (c *call) unused() error {
	for _, name := range slices.Sorted(maps.Keys(c.opts)) {
		if !c.used[name] {
			return fmt.Errorf("%s does not accept %s=%s; it accepts %s", c.verb, name, c.opts[name], cmp.Or(strings.Join(slices.Sorted(maps.Keys(c.used)), ", "), "no options"))
		}
	}
	return nil
}

// unknown is an error that names what there is.
func unknown(what, got string, there []string) error {
	list := slices.Compact(slices.Sorted(slices.Values(there)))
	return fmt.Errorf("no %s %q; choose from %s", what, got, cmp.Or(format.First(list, 40), "none"))
}
