// Package flagset adds to package flag what the commands of xbench need.
package flagset

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// A Pinned is true, false, both, or what fits. Without a value it is true,
// as a boolean flag is.
type Pinned string

const (
	PinnedAuto  Pinned = ""
	PinnedTrue  Pinned = "true"
	PinnedFalse Pinned = "false"
	PinnedBoth  Pinned = "both"
)

func (p *Pinned) String() string { return string(*p) }

func (p *Pinned) IsBoolFlag() bool { return true }

func (p *Pinned) Set(s string) error {
	switch v := Pinned(s); v {
	case PinnedTrue, PinnedFalse, PinnedBoth:
		*p = v
		return nil
	}
	return fmt.Errorf("want true, false or both")
}

// List defines a flag whose value is a list with commas. If the flag is repeated, its lists add up. An empty value
// restores the default.
func List(fs *flag.FlagSet, value *string, name, usage string) { fs.Var((*list)(value), name, usage) }

type list string

func (l *list) String() string { return string(*l) }

func (l *list) Set(more string) error {
	if *l != "" && more != "" {
		more = string(*l) + "," + more
	}
	*l = list(more)
	return nil
}

// IsSet reports whether the flag was on the command line.
func IsSet(fs *flag.FlagSet, name string) (set bool) {
	fs.Visit(func(f *flag.Flag) { set = set || f.Name == name })
	return set
}

// New returns a flag set that prints nothing.
func New(name string) *flag.FlagSet {
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	return fs
}

const undefined = "flag provided but not defined: -"

// explain adds a suggestion to the complaint of package flag.
func explain(fs *flag.FlagSet, complaint string) error {
	if name, ok := strings.CutPrefix(complaint, undefined); ok {
		var known []string
		fs.VisitAll(func(f *flag.Flag) { known = append(known, f.Name) })
		if suggestion := format.CheckName("flag", name, known); suggestion != nil {
			return exit.UsageError(suggestion)
		}
	}
	if strings.HasSuffix(complaint, "for flag -duration: parse error") {
		complaint += ": give a number with a unit, such as 30s"
	}
	return exit.UsageError(errors.New(complaint))
}

// Interleaved returns args without the flags among them, which fs parses: flags
// may follow files.
func Interleaved(fs *flag.FlagSet, args []string) (files []string, err error) {
	for len(args) > 0 {
		if len(args[0]) < 2 || args[0][0] != '-' {
			files, args = append(files, args[0]), args[1:]
			continue
		}
		if err := fs.Parse(args); err != nil {
			if errors.Is(err, flag.ErrHelp) {
				return nil, err
			}
			return nil, explain(fs, err.Error())
		}
		if args = fs.Args(); len(args) > 0 && len(args[0]) > 1 && args[0][0] == '-' {
			return append(files, args...), nil // they follow "--"
		}
	}
	return files, nil
}

// An execFunc runs a subcommand on the arguments that follow its flags.
type execFunc = func(ctx context.Context, args []string) error

// NoArguments wraps a subcommand that takes only flags.
func NoArguments(exec func(context.Context) error) execFunc {
	return func(ctx context.Context, args []string) error {
		if len(args) > 0 {
			return exit.UsageError(fmt.Errorf("unexpected %q: flags begin with - and take their value as -flag=value", args[0]))
		}
		return exec(ctx)
	}
}

// FirstChanged returns the first of the named flags that does not have its
// default value, or "".
func FirstChanged(fs *flag.FlagSet, names ...string) string {
	for _, name := range names {
		if f := fs.Lookup(name); f.Value.String() != f.DefValue {
			return name
		}
	}
	return ""
}

// Split splits a list at commas; the empty list has no elements.
func Split(list string) []string {
	if list == "" {
		return nil
	}
	parts := strings.Split(list, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}
