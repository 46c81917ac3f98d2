package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/harness/workload"
)

// A pinnedFlag is true, false, both, or what fits. Without a value it is true,
// as a boolean flag is.
type pinnedFlag string

const (
	pinnedAuto  pinnedFlag = ""
	pinnedTrue  pinnedFlag = "true"
	pinnedFalse pinnedFlag = "false"
	pinnedBoth  pinnedFlag = "both"
)

func (p *pinnedFlag) String() string   { return string(*p) }
func (p *pinnedFlag) IsBoolFlag() bool { return true }

func (p *pinnedFlag) Set(s string) error {
	switch v := pinnedFlag(s); v {
	case pinnedTrue, pinnedFalse, pinnedBoth:
		*p = v
		return nil
	}
	return fmt.Errorf("want true, false or both")
}

// isSet reports whether the flag was on the command line.
func isSet(fs *flag.FlagSet, name string) (set bool) {
	fs.Visit(func(f *flag.Flag) { set = set || f.Name == name })
	return set
}

// parseRates reads a list of ops per second, such as "50000,200k,1.5M"; ascending,
// each once.
func parseRates(list string) (rates []float64, err error) {
	for _, s := range split(list) {
		number, unit := s, 1.0
		switch {
		case strings.HasSuffix(s, "k"):
			number, unit = strings.TrimSuffix(s, "k"), 1e3
		case strings.HasSuffix(s, "M"):
			number, unit = strings.TrimSuffix(s, "M"), 1e6
		}
		n, err := strconv.ParseFloat(number, 64)
		if err != nil || !(n > 0) || n*unit < 1 || n*unit > 1e10 {
			return nil, fmt.Errorf("-rate %q: want ops per second, such as 50000, 200k or 1.5M", s)
		}
		rates = append(rates, math.Round(n*unit))
	}
	slices.Sort(rates)
	return slices.Compact(rates), nil
}

// newFlagSet returns a flag set that reports to us, and writes to help what it
// would say itself.
func newFlagSet(name string, help io.Writer) *flag.FlagSet {
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(help)
	return fs
}

// flagError adds a suggestion to package flag's complaint about an unknown flag.
func flagError(root *ffcli.Command, args []string, err error) error {
	command := root
	for _, c := range root.Subcommands {
		if len(args) > 0 && c.Name == args[0] {
			command = c
		}
	}
	if name, ok := strings.CutPrefix(err.Error(), "error parsing commandline arguments: flag provided but not defined: -"); ok {
		if command == root {
			return usageError(fmt.Errorf("%s: flags come after the command, as in xbench run -quick", args[0]))
		}
		var known []string
		command.FlagSet.VisitAll(func(f *flag.Flag) { known = append(known, f.Name) })
		if suggestion := workload.CheckName("flag", name, known); suggestion != nil {
			return usageError(suggestion)
		}
	}
	complaint := strings.TrimPrefix(err.Error(), "error parsing commandline arguments: ")
	if strings.HasSuffix(complaint, "for flag -duration: parse error") {
		complaint += ": give a number with a unit, such as 30s"
	}
	return usageError(errors.New(complaint))
}

// interleaved returns args without the flags among them, which fs parses: flags
// may follow files.
func interleaved(fs *flag.FlagSet, args []string) (files []string, err error) {
	for len(args) > 0 {
		if len(args[0]) < 2 || args[0][0] != '-' {
			files, args = append(files, args[0]), args[1:]
			continue
		}
		if err := fs.Parse(args); err != nil {
			if errors.Is(err, flag.ErrHelp) {
				return nil, err
			}
			return nil, usageError(err)
		}
		if args = fs.Args(); len(args) > 0 && len(args[0]) > 1 && args[0][0] == '-' {
			return append(files, args...), nil // they follow "--"
		}
	}
	return files, nil
}

// An execFunc runs a subcommand on the arguments that follow its flags.
type execFunc = func(ctx context.Context, args []string) error

// noArguments wraps a subcommand that takes only flags.
func noArguments(exec func(context.Context) error) execFunc {
	return func(ctx context.Context, args []string) error {
		if len(args) > 0 {
			return usageError(fmt.Errorf("unexpected %q: flags begin with - and take their value as -flag=value", args[0]))
		}
		return exec(ctx)
	}
}

// firstChanged returns the first of the named flags that does not have its
// default value, or "".
func firstChanged(fs *flag.FlagSet, names ...string) string {
	for _, name := range names {
		if f := fs.Lookup(name); f.Value.String() != f.DefValue {
			return name
		}
	}
	return ""
}

// split splits a list at commas; the empty list has no elements.
func split(list string) []string {
	if list == "" {
		return nil
	}
	parts := strings.Split(list, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}
