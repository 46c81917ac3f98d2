package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/build"
	"xidlab/cli/internal/render"
	"xidlab/harness/fitness"
	"xidlab/harness/result"
)

func listCommand(inv *invocation) *ffcli.Command {
	var n needs
	fs := newFlagSet("list", &inv.help)
	n.with.define(fs)
	return &ffcli.Command{
		Name: "list", ShortUsage: "xbench list [-with PACKAGE]",
		ShortHelp: "List variants and workloads, and their parameters.",
		LongHelp:  "EXAMPLES\n  xbench list",
		FlagSet:   fs,
		Exec: noArguments(func(ctx context.Context) error {
			if inv.lacks(n) {
				return inv.rebuild(ctx, n)
			}
			var own []string
			all := inv.resolved(inv.variants)
			for _, v := range all {
				if builtIn(v) {
					own = append(own, v.Name)
				}
			}
			defer setProcs(inv.topology())() // as in a run, for the default number of shards
			return cmp.Or(render.List(inv.out, measured(all), builtinTrace),
				render.Parameters(inv.out, own, runtime.GOMAXPROCS(0)))
		}),
	}
}

func envCommand(inv *invocation) *ffcli.Command {
	fs := newFlagSet("env", &inv.help)
	check := fs.Bool("check", false, "report problems for benchmarking, unknown settings and remedies")
	asJSON := fs.Bool("json", false, "with -check: write JSON")
	return &ffcli.Command{
		Name: "env", ShortUsage: "xbench env [-check [-json]]", ShortHelp: "Describe this machine and check it for benchmarking.",
		LongHelp: `EXAMPLES
  xbench env           hardware, settings and pinning support
  xbench env -check    problems and remedies

EXIT CODES
  0    no problem found
  2    invalid arguments
  4    -check found a problem that makes measurements unreliable`,
		FlagSet: fs,
		Exec: noArguments(func(context.Context) error {
			top := inv.topology()
			pinErr := inv.tryPins(top.Order())
			defer setProcs(top)()
			clock := inv.clock()
			e := result.ReadEnv(top, clock)
			if *check {
				return checkFitness(inv, fitness.Machine{
					Root: os.DirFS("/"), Env: e, Topology: top, PinErr: pinErr, Pause: func() { inv.sleep(time.Second) },
				}, *asJSON)
			}
			if *asJSON {
				return usageError(errors.New("-json requires -check"))
			}
			return render.Env(inv.out, e, top.Order(), pinErr, clock)
		}),
	}
}

// checkFitness writes how fit the machine is. Its error says that it is not.
func checkFitness(inv *invocation, m fitness.Machine, asJSON bool) error {
	list := fitness.Check(m)
	var err error
	if asJSON {
		err = inv.jsonEncoder().Encode(list)
	} else {
		err = fitness.Write(inv.out, list)
	}
	if n := fitness.Count(list, fitness.Wrong); err == nil && n > 0 {
		err = fmt.Errorf("%d of %d checks found a problem that makes measurements unreliable", n, len(list))
	}
	if err != nil {
		return environmentError(err)
	}
	return nil
}

func versionCommand(inv *invocation) *ffcli.Command {
	return &ffcli.Command{
		Name: "version", ShortUsage: "xbench version", ShortHelp: "Show the version of xbench and of its file formats.",
		LongHelp: "EXAMPLES\n  xbench version",
		FlagSet:  newFlagSet("version", &inv.help),
		Exec: noArguments(func(context.Context) error {
			_, err := fmt.Fprintf(inv.out, "xbench %s, %s, result schema %d\n", build.Version(), runtime.Version(), result.Schema)
			return err
		}),
	}
}
