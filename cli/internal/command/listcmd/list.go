// Package listcmd implements xbench list, env and version.
package listcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/measure"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/host"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
)

func Command(inv *base.Invocation) *flagset.Command {
	var n base.Needs
	fs := flagset.New("list")
	n.With.Define(fs)
	return &flagset.Command{
		Name: "list", ShortUsage: "xbench list [-with PACKAGE]",
		ShortHelp: "List variants and workloads, and their parameters.",
		LongHelp:  "EXAMPLES\n  xbench list",
		FlagSet:   fs,
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			if inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			var own []string
			all := inv.Resolved(inv.Variants)
			for _, v := range all {
				if inspect.BuiltIn(v) {
					own = append(own, v.Name)
				}
			}
			procs := inv.Limits().Threads(len(inv.Topology().Order())) // as in a run, for the default number of shards
			return cmp.Or(render.List(inv.Out, all),
				render.Parameters(inv.Out, own, procs))
		}),
	}
}

func EnvCommand(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("env")
	check := fs.Bool("check", false, "report problems for benchmarking, unknown settings and remedies")
	asJSON := fs.Bool("json", false, "with -check: write JSON")
	return &flagset.Command{
		Name: "env", ShortUsage: "xbench env [-check [-json]]", ShortHelp: "Describe this machine and check it for benchmarking.",
		LongHelp: `EXAMPLES
  xbench env           hardware, settings and pinning support
  xbench env -check    problems and remedies

EXIT CODES
  0    no problem found
  2    invalid arguments
  4    -check found a problem that makes measurements unreliable`,
		FlagSet: fs,
		Exec: flagset.NoArguments(func(context.Context) error {
			if *check {
				return checkFitness(inv, *asJSON)
			}
			if *asJSON {
				return exit.UsageError(errors.New("-json requires -check"))
			}
			top, limits := inv.Topology(), inv.Limits()
			order := top.Order()
			pinErr, clock := inv.TryPins(order), inv.Clock()
			return render.Env(inv.Out, host.ReadEnv(top, clock), order, limits.Threads(len(order)), limits.Memory, pinErr, clock)
		}),
	}
}

// checkFitness writes how fit the machine is. Its error says that it is not.
func checkFitness(inv *base.Invocation, asJSON bool) error {
	list := measure.Fitness(inv.Machine)
	var err error
	if asJSON {
		err = inv.JsonEncoder().Encode(list)
	} else {
		err = list.Write(inv.Out)
	}
	if err := cmp.Or(err, list.Err()); err != nil {
		return exit.EnvironmentError(err)
	}
	return nil
}

func VersionCommand(inv *base.Invocation) *flagset.Command {
	return &flagset.Command{
		Name: "version", ShortUsage: "xbench version", ShortHelp: "Show the version of xbench and of its file formats.",
		LongHelp: "EXAMPLES\n  xbench version",
		FlagSet:  flagset.New("version"),
		Exec: flagset.NoArguments(func(context.Context) error {
			_, err := fmt.Fprintf(inv.Out, "xbench %s, %s, result schema %d, release %s\n",
				build.Version(), runtime.Version(), measured.Schema, build.Release)
			return err
		}),
	}
}
