package flagset

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// A Command is one of xbench, or xbench itself.
type Command struct {
	Name, ShortUsage, ShortHelp, LongHelp string

	FlagSet *flag.FlagSet
	Main    string  // the flags that the help has before LongHelp, separated by spaces; "" stands for all
	Groups  []Group // follow LongHelp; a flag that is named nowhere comes last

	Exec        func(ctx context.Context, args []string) error // gets the arguments that follow the flags
	Subcommands []*Command
}

// A Group is a heading of a command's help, with the names of its flags, separated by spaces.
type Group struct{ Title, Flags string }

// Find returns the subcommand with that name, in any case.
func (c *Command) Find(name string) (*Command, error) {
	for _, sub := range c.Subcommands {
		if strings.EqualFold(sub.Name, name) {
			return sub, nil
		}
	}
	return nil, exit.UsageError(format.CheckName("command", name, c.names()))
}

func (c *Command) names() (names []string) {
	for _, sub := range c.Subcommands {
		names = append(names, sub.Name)
	}
	return names
}

// Run runs a command line. If that asks for help, it returns the text.
func (c *Command) Run(ctx context.Context, args []string) (help string, err error) {
	switch err = c.FlagSet.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
	case err != nil && c.Subcommands != nil:
		return "", exit.UsageError(fmt.Errorf("%s: flags come after the command, as in xbench run -quick", args[0]))
	case err != nil:
		return "", explain(c.FlagSet, err.Error())
	case c.Subcommands == nil:
		err = c.Exec(ctx, c.FlagSet.Args())
	case c.FlagSet.NArg() == 0:
		return "", exit.UsageError(fmt.Errorf("no command: try run, or one of %s", strings.Join(c.names(), ", ")))
	default:
		sub, err := c.Find(c.FlagSet.Arg(0))
		if err != nil {
			return "", err
		}
		return sub.Run(ctx, c.FlagSet.Args()[1:])
	}
	if errors.Is(err, flag.ErrHelp) { // perhaps after a file
		return c.Help() + "\n", nil
	}
	return "", err
}

// Help has the main flags first, then the description, and then the groups.
func (c *Command) Help() string {
	named := strings.Fields(c.Main)
	for _, g := range c.Groups {
		named = append(named, strings.Fields(g.Flags)...)
	}
	others := ""
	c.FlagSet.VisitAll(func(f *flag.Flag) {
		if !slices.Contains(named, f.Name) {
			others += " " + f.Name
		}
	})
	first, last := Group{"MAIN FLAGS", c.Main}, Group{"OTHER FLAGS", others}
	if c.Main == "" {
		first, last = Group{"FLAGS", others}, Group{}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "DESCRIPTION\n  %s\n\nUSAGE\n  %s\n%s", c.ShortHelp, c.ShortUsage, first.text(c.FlagSet))
	if c.LongHelp != "" {
		fmt.Fprintf(&b, "\n%s\n", c.LongHelp)
	}
	for _, g := range append(slices.Clip(c.Groups), last) {
		b.WriteString(g.text(c.FlagSet))
	}
	if c.Subcommands != nil {
		b.WriteString("\nSUBCOMMANDS\n")
	}
	for _, sub := range c.Subcommands {
		fmt.Fprintf(&b, "  %-7s  %s\n", sub.Name, sub.ShortHelp)
	}
	return b.String()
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
