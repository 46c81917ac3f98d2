package flagset

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/peterbourgon/ff/v3/ffcli"
)

// A Group is a heading of a command's help, with the names of its flags, separated by spaces.
type Group struct{ Title, Flags string }

// Usage returns a help that has the main flags first, then the description, and then the groups. Without main flags,
// all flags come first. A flag that is named nowhere is listed last.
func Usage(main string, groups ...Group) func(*ffcli.Command) string {
	return func(c *ffcli.Command) string {
		named := strings.Fields(main)
		for _, g := range groups {
			named = append(named, strings.Fields(g.Flags)...)
		}
		others := ""
		c.FlagSet.VisitAll(func(f *flag.Flag) {
			if !slices.Contains(named, f.Name) {
				others += " " + f.Name
			}
		})
		head, first, last := *c, Group{"MAIN FLAGS", main}, Group{"OTHER FLAGS", others}
		if head.FlagSet, head.LongHelp = new(flag.FlagSet), ""; main == "" {
			first, last = Group{"FLAGS", others}, Group{}
		}
		text := ffcli.DefaultUsageFunc(&head) + first.text(c.FlagSet)
		if c.LongHelp != "" {
			text += "\n" + c.LongHelp + "\n"
		}
		for _, g := range append(slices.Clip(groups), last) {
			text += g.text(c.FlagSet)
		}
		return text
	}
}

func (g Group) text(fs *flag.FlagSet) string {
	if g.Flags == "" {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s\n", g.Title)
	w := tabwriter.NewWriter(&b, 0, 2, 2, ' ', 0)
	for name := range strings.FieldsSeq(g.Flags) {
		f := fs.Lookup(name)
		argument, usage := flag.UnquoteUsage(f)
		separator := " "
		if value, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && value.IsBoolFlag() {
			separator = "="
		}
		fmt.Fprintf(w, "  -%s%s%s\t%s\n", name, separator, cmp.Or(f.DefValue, argument, "..."), usage)
	}
	w.Flush()
	return b.String()
}
