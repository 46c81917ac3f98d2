// Package listcmd implements xbench list, env and version.
package listcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/fitness"
	"xidlab/internal/build"
	"xidlab/internal/exit"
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
				if base.BuiltIn(v) {
					own = append(own, v.Name)
				}
			}
			procs := inv.Limits().Threads(len(inv.Topology().Order())) // as in a run, for the default number of shards
			return cmp.Or(render.List(inv.Out, base.Measured(all)),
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
			top := inv.Topology()
			pinErr := inv.TryPins(top.Order())
			clock := inv.Clock()
			e := base.EnvOf(top, clock)
			if *check {
				return checkFitness(inv, fitness.Machine{
					Root: os.DirFS("/"), Env: e, Topology: top, PinErr: pinErr, Pause: func() { inv.Sleep(time.Second) },
				}, *asJSON)
			}
			if *asJSON {
				return exit.UsageError(errors.New("-json requires -check"))
			}
			limits, order := inv.Limits(), top.Order()
			return render.Env(inv.Out, e, order, limits.Threads(len(order)), limits.Memory, pinErr, clock)
		}),
	}
}

// checkFitness writes how fit the machine is. Its error says that it is not.
func checkFitness(inv *base.Invocation, m fitness.Machine, asJSON bool) error {
	list := fitness.Check(m)
	var err error
	if asJSON {
		err = inv.JsonEncoder().Encode(list)
	} else {
		err = fitness.Write(inv.Out, list)
	}
	if n := fitness.Count(list, fitness.Wrong); err == nil && n > 0 {
		err = fmt.Errorf("%d of %d checks found a problem that makes measurements unreliable", n, len(list))
	}
	if err != nil {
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
