// Package command parses the xbench command line, and runs the command from its package below this one.
// The tests here drive whole command lines.
package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/comparecmd"
	"xidlab/cli/internal/command/explorecmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/command/gatecmd"
	"xidlab/cli/internal/command/importcmd"
	"xidlab/cli/internal/command/listcmd"
	"xidlab/cli/internal/command/plotcmd"
	"xidlab/cli/internal/command/predictcmd"
	"xidlab/cli/internal/command/reportcmd"
	"xidlab/cli/internal/command/runcmd"
	"xidlab/internal/exit"
	"xidlab/internal/foreign"
	"xidlab/variants"
)

// Main runs this process's command line on the variants and returns the exit code.
func Main(list []variants.Variant) int {
	inv := &base.Invocation{
		System: base.RealSystem(), Variants: list, Stock: base.MainPackage() == base.StockPackage,
		Args: os.Args[1:], Out: os.Stdout, Log: os.Stderr,
	}
	return process(inv)
}

// process is Execute with the duties of a process: worker mode and signals.
func process(inv *base.Invocation) int {
	if base.IsChild() && os.Getenv(base.LogVariable) == "3" {
		defer runtime.KeepAlive(os.Stderr) // or else its finalizer closes descriptor 2
		os.Stderr = os.NewFile(3, "stderr")
		inv.Log = os.Stderr
	}
	if base.IsChild() {
		os.Stdout = os.Stderr // a manager's prints must not corrupt JSON on inv.Out
	}
	explorecmd.ServeIfWorker(inv)
	interrupts := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as nohup has it
		interrupts = append(interrupts, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), interrupts...)
	watched, ended := &watchedContext{Context: ctx}, make(chan int, 2)
	context.AfterFunc(ctx, func() {
		// A second ^C ends the program at once. But go tool forwards the first, which then arrives twice.
		time.Sleep(200 * time.Millisecond)
		if stop(); !watched.seen.Load() {
			fmt.Fprintln(inv.Log, "xbench: interrupted")
			ended <- exit.Interrupted
		}
	})
	run := func() int {
		go func() { ended <- Execute(watched, inv) }()
		return <-ended
	}
	if base.IsChild() {
		code, err := base.AsChild(run)
		if err != nil {
			fmt.Fprintln(inv.Log, "xbench:", err)
			return exit.Environment
		}
		return code
	}
	return run()
}

// A watchedContext records whether a command has ever looked at it. If so, the command ends by itself after a signal,
// and keeps its results. Any other command only reads and computes, so the process does not wait for it.
type watchedContext struct {
	context.Context
	seen atomic.Bool
}

func (c *watchedContext) Done() <-chan struct{} { c.seen.Store(true); return c.Context.Done() }
func (c *watchedContext) Err() error            { c.seen.Store(true); return c.Context.Err() }

// Execute runs the command and returns its exit code. On an error it writes one
// line to stderr that says what is wrong, and what to do if that is not obvious.
func Execute(ctx context.Context, inv *base.Invocation) int {
	inv.Variants = base.WithoutNamesakes(inv.Variants)
	if err := base.ValidateVariants(inv.Variants); err != nil {
		fmt.Fprintln(inv.Log, "xbench:", err)
		return exit.Usage
	}
	args, out := inv.Args, &base.Output{W: inv.Out}
	inv.Out = out
	if len(args) > 0 && (args[0] == "--version" || args[0] == "-version") {
		args = append([]string{"version"}, args[1:]...)
	}
	root := &flagset.Command{
		Name:       "xbench",
		ShortUsage: "xbench <command> [flags]",
		ShortHelp:  "Measure and compare MVCC snapshot managers.",
		LongHelp: `EXAMPLES
  xbench run                      one lock, shards and epochs: a verdict and five slides in a minute
  xbench run -variant all         every design
  xbench run -quick               a short, less precise run
  xbench run -variant epoch -workload txn,mixed
  xbench run -with ./mine         also measure the manager that New in ./mine returns
  xbench COMMAND -h               help for a command
  xbench --version                the same as xbench version

A flag that takes a list may be repeated: -variant a -variant b means -variant a,b.

EXIT CODES
  0    success
  1    a finding, such as a contract violation or a slowdown
  2    invalid arguments or input file
  3    inconclusive
  4    a problem with this machine, such as an unwritable folder
  130  interrupted

The help of each command says what its codes mean.`,
		FlagSet: flagset.New("xbench"),
	}
	root.Subcommands = append(commands(inv), helpCommand(inv, root))
	at := "xbench"
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		at += " " + args[0]
	}
	help, err := root.Run(ctx, args)
	fmt.Fprint(inv.Out, help)
	if err == nil {
		inv.WriteVerdict()
	}
	if !errors.Is(err, out.Err) {
		err = exit.Join(err, out.Err)
	}
	if err == nil {
		return exit.OK
	}
	if at == "xbench gate" && !inv.GateReported {
		err = exit.Join(err, gatecmd.WithdrawReports(args, exit.OneLine(err)))
	}
	if !errors.Is(err, base.ErrReported) {
		foreign.NewLog(inv.Log).PrintLast(at+": "+exit.OneLine(err), err)
	}
	inv.WriteVerdict()
	return exit.Code(err)
}

func commands(inv *base.Invocation) []*flagset.Command {
	return []*flagset.Command{
		listcmd.Command(inv), listcmd.EnvCommand(inv), runcmd.Command(inv), predictcmd.Command(inv),
		gatecmd.Command(inv), explorecmd.Command(inv), explorecmd.MutantsCommand(inv), checkcmd.Command(inv),
		importcmd.Command(inv), plotcmd.Command(inv), reportcmd.Command(inv), comparecmd.Command(inv),
		listcmd.VersionCommand(inv),
	}
}

func helpCommand(inv *base.Invocation, root *flagset.Command) *flagset.Command {
	return &flagset.Command{
		Name: "help", ShortUsage: "xbench help [command]", ShortHelp: "Show help for a command.",
		FlagSet: flagset.New("help"),
		Exec: func(_ context.Context, args []string) error {
			c, err := root, error(nil)
			if len(args) > 0 {
				c, err = root.Find(args[0])
			}
			if err == nil {
				_, err = io.WriteString(inv.Out, c.Help())
			}
			return err
		},
	}
}
