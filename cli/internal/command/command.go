// Package command parses the xbench command line and runs its subcommands.
package command

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/harness/workload"
	"xidlab/variants"
)

// An invocation is one run of the command.
type invocation struct {
	system
	variants  []variants.Variant
	tuned     []variants.Variant // the chosen variants with parameters
	fallbacks []variants.Variant // those of variants that run under another name: see resolved
	stock     bool               // this program is xbench itself, so it can be built again
	args      []string           // without the program name
	out, log  io.Writer          // results go to out, everything else to log
	help      bytes.Buffer       // what package flag would print

	gateReported bool   // see withdrawGateReports
	verdict      string // the last line of the output, which follows that of an error; or ""
}

// Main runs this process's command line on the variants and returns the exit code.
func Main(list []variants.Variant) int {
	inv := &invocation{system: realSystem(), variants: list, stock: mainPackage() == stockPackage, args: os.Args[1:], out: os.Stdout, log: os.Stderr}
	return inv.main()
}

// main is execute with the duties of a process: worker mode and signals.
func (inv *invocation) main() int {
	if isChild() && os.Getenv(logVariable) == "3" {
		defer runtime.KeepAlive(os.Stderr) // or else its finalizer closes descriptor 2
		os.Stderr = os.NewFile(3, "stderr")
		inv.log = os.Stderr
	}
	if isChild() {
		os.Stdout = os.Stderr // a manager's prints must not corrupt JSON on inv.out
	}
	inv.serveIfWorker()
	interrupts := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as nohup has it
		interrupts = append(interrupts, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), interrupts...)
	// A second ^C ends the program at once. But go tool forwards the first, which then arrives twice.
	context.AfterFunc(ctx, func() { time.AfterFunc(200*time.Millisecond, stop) })
	if isChild() {
		code, err := asChild(func() int { return inv.execute(ctx) })
		if err != nil {
			fmt.Fprintln(inv.log, "xbench:", err)
			return exitEnvironment
		}
		return code
	}
	return inv.execute(ctx)
}

// execute runs the command and returns its exit code. On an error it writes one
// line to stderr that says what is wrong, and what to do if that is not obvious.
func (inv *invocation) execute(ctx context.Context) int {
	if err := validateVariants(inv.variants); err != nil {
		fmt.Fprintln(inv.log, "xbench:", err)
		return exitUsage
	}
	args, out := inv.args, &output{w: inv.out}
	inv.out = out
	root := &ffcli.Command{
		Name:       "xbench",
		ShortUsage: "xbench <command> [flags]",
		ShortHelp:  "Measure and compare MVCC snapshot managers.",
		LongHelp: `EXAMPLES
  xbench run                      all variants, with a scorecard and a report, in under five minutes
  xbench run -quick               a short, less precise run
  xbench run -variant epoch -workload txn,mixed
  xbench run -with ./mine         also measure the manager that New in ./mine returns
  xbench COMMAND -h               help for a command

EXIT CODES
  0    success
  1    a finding, such as a contract violation or a slowdown
  2    invalid arguments or input file
  3    inconclusive
  4    a problem with this machine, such as an unwritable folder
  130  interrupted

The help of each command says what its codes mean.`,
		FlagSet: newFlagSet("xbench", &inv.help),
	}
	root.Subcommands = []*ffcli.Command{
		listCommand(inv), envCommand(inv), runCommand(inv), predictCommand(inv), gateCommand(inv),
		exploreCommand(inv), mutantsCommand(inv), checkCommand(inv),
		importCommand(inv), plotCommand(inv), reportCommand(inv), compareCommand(inv), versionCommand(inv),
	}
	root.Subcommands = append(root.Subcommands, helpCommand(inv, root))
	root.Exec = func(_ context.Context, args []string) error {
		var names []string
		for _, c := range root.Subcommands {
			names = append(names, c.Name)
		}
		if len(args) == 0 {
			return usageError(fmt.Errorf("no command: try run, or one of %s", strings.Join(names, ", ")))
		}
		return usageError(workload.CheckName("command", args[0], names))
	}
	at := "xbench"
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		at += " " + args[0]
	}
	err := root.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
	case err != nil:
		err = flagError(root, args, err)
	default:
		err = root.Run(ctx)
	}
	if errors.Is(err, flag.ErrHelp) { // perhaps after a file
		_, err = inv.help.WriteTo(inv.out)
	}
	if err == nil {
		inv.writeVerdict()
	}
	if !errors.Is(err, out.err) {
		err = join(err, out.err)
	}
	if err == nil {
		return exitOK
	}
	if at == "xbench gate" && !inv.gateReported {
		err = join(err, withdrawGateReports(args, oneLine(err)))
	}
	if !errors.Is(err, errReported) {
		fmt.Fprintf(inv.log, "%s: %v\n", at, oneLine(err))
	}
	inv.writeVerdict()
	return exitCode(err)
}

func helpCommand(inv *invocation, root *ffcli.Command) *ffcli.Command {
	return &ffcli.Command{
		Name: "help", ShortUsage: "xbench help [command]", ShortHelp: "Show help for a command.",
		FlagSet: newFlagSet("help", &inv.help),
		Exec: func(_ context.Context, args []string) error {
			if len(args) > 0 {
				var names []string
				for _, c := range root.Subcommands {
					names = append(names, c.Name)
					if c.Name == args[0] {
						usage := c.UsageFunc
						if usage == nil {
							usage = ffcli.DefaultUsageFunc
						}
						_, err := io.WriteString(inv.out, usage(c))
						return err
					}
				}
				return usageError(workload.CheckName("command", args[0], names))
			}
			_, err := io.WriteString(inv.out, ffcli.DefaultUsageFunc(root))
			return err
		},
	}
}
