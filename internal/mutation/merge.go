package mutation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A change is a block as one mutant has it. It differs from the original only in the original's
// statements [from, to).
//
// The merged block runs those statements in the branches of an if statement, which, unlike a switch,
// does not capture a break:
//
//	a()
//	if fault.On == "m" {
//		mutated()
//	} else {
//		b()
//	}
//	c()
//
// A branch is a new scope. If it declares a name, it therefore takes the rest of the block. If its
// := may assign to an older variable, it takes the whole block.
type change struct {
	mutant   string
	block    block
	from, to int
	inner    bool // it changes only the parts of one statement, and needs no branch in this block
}

// merged returns original with a choice among its changes. Outer has the names that share its scope.
func merged(original block, outer []string, changes []change) string {
	changes = slices.DeleteFunc(changes, func(c change) bool { return sameCode(c.block.String(), original.String()) })
	for i := range changes {
		changes[i].locate(original)
	}
	for widened := true; widened; {
		widened = false
		for i := range changes {
			widened = changes[i].widen(original, outer, changes) || widened
		}
	}
	// A branch comes before the changes that it encloses.
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Or(a.from-b.from, b.to-a.to) })
	return original.span(0, len(original), changes)
}

func (c *change) locate(original block) {
	for sameCode(original[c.from].text, c.block[c.from].text) {
		c.from++
	}
	c.to = len(original)
	for end := len(c.block); min(c.to, end) > c.from && sameCode(original[c.to-1].text, c.block[end-1].text); end-- {
		c.to--
	}
	c.inner = c.to == c.from+1 && len(c.block) == len(original) &&
		slices.EqualFunc(original[c.from].frame, c.block[c.from].frame, sameCode)
}

// replacement returns what the mutant has in place of original[c.from:c.to].
func (c *change) replacement(original block) block {
	return c.block[c.from : c.to+len(c.block)-len(original)]
}

// widen extends c over its scope and over the changes that begin in it. It reports whether c grew.
func (c *change) widen(original block, outer []string, all []change) bool {
	if c.inner {
		return false
	}
	from, to := c.from, c.to
	older := slices.Concat(outer, original[:from].declares())
	for _, name := range slices.Concat(original[from:to], c.replacement(original)).declares() {
		if c.to = len(original); slices.Contains(older, name) {
			c.from = 0
		}
	}
	for _, other := range all {
		if c.from < other.from && other.from < c.to {
			c.to = max(c.to, other.to)
		}
	}
	return c.from != from || c.to != to
}

// span returns b[from:to] with those of the sorted changes that begin there.
func (b block) span(from, to int, changes []change) string {
	if from == to {
		return ""
	}
	first := slices.IndexFunc(changes, func(c change) bool { return c.from == from && !c.inner })
	if first < 0 {
		return b.statement(from, changes) + b.span(from+1, to, changes)
	}
	end := changes[first].to
	var branches []string
	var others []change
	for _, c := range changes {
		if c.from == from && c.to == end && !c.inner {
			branches = append(branches, fmt.Sprintf("if fault.On == %q {\n%s}", c.mutant, c.replacement(b)))
		} else {
			others = append(others, c)
		}
	}
	if unchanged := b.span(from, end, others); unchanged != "" {
		branches = append(branches, "{\n"+unchanged+"}")
	}
	return strings.Join(branches, " else ") + "\n" + b.span(end, to, others)
}

// statement returns b[i] with the changes of its parts.
func (b block) statement(i int, changes []change) string {
	changes = slices.DeleteFunc(slices.Clone(changes), func(c change) bool { return c.from != i })
	if len(changes) == 0 {
		return b[i].text
	}
	text := b[i].frame[0]
	for k, original := range b[i].parts {
		code := original.condition
		var blocks []change
		for _, c := range changes {
			if mutated := c.block[i].parts[k]; mutated.block != nil {
				blocks = append(blocks, change{mutant: c.mutant, block: mutated.block})
			} else if !sameCode(mutated.condition, original.condition) {
				// Only one of the two is evaluated, since a condition may access shared memory.
				code = fmt.Sprintf("fault.On == %q && (%s) ||\nfault.On != %[1]q && (%[3]s)", c.mutant, mutated.condition, code)
			}
		}
		if original.block != nil {
			code = "\n" + merged(original.block, nil, blocks)
		}
		text += code + b[i].frame[k+1]
	}
	return text
}
