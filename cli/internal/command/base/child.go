package base

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"

	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/lifecycle"
	"xidlab/internal/stack"
)

// parentVariable marks an xbench that another one built and started. Its value is the
// shell command that runs the parent.
const parentVariable = "XBENCH_PARENT"

// crashSuffix, after the name of a child's executable, names the copy of its crash report.
const crashSuffix = ".crash"

// doneSuffix likewise names a file that the child writes when its command has returned.
const doneSuffix = ".done"

// LogVariable tells a child that file descriptor 3 is its log. Descriptor 2 then leads to a stack.CrashFilter.
const LogVariable = "XBENCH_LOG_FILE"

// ErrReported is an error that the child has already printed.
var ErrReported = errors.New("reported by the child process")

func IsChild() bool { return os.Getenv(parentVariable) != "" && build.JustBuilt() }

// runChild runs the command line with exe, and passes its exit code on.
func (inv *Invocation) runChild(ctx context.Context, exe string, designs []build.Design) error {
	cmd := exec.CommandContext(ctx, exe, inv.Args...)
	cmd.Env = append(os.Environ(), parentVariable+"="+SelfCommand())
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, inv.Out, inv.Log
	if out, ok := inv.Out.(*Output); ok {
		cmd.Stdout = out.W // a file is inherited, so the child sees its write errors
	}
	filter := &stack.CrashFilter{To: inv.Log}
	if log, ok := inv.Log.(*os.File); ok && (inv.Args[0] == "check" || inv.Args[0] == "run") &&
		runtime.GOOS != "windows" {
		cmd.Stderr, cmd.ExtraFiles, cmd.Env = filter, []*os.File{log}, append(cmd.Env, LogVariable+"=3")
	}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	err := cmd.Run()
	crash, unstarted := os.ReadFile(exe + crashSuffix)
	_, unfinished := os.Stat(exe + doneSuffix)
	notes := readNotes(exe)
	_ = os.Remove(exe + notesSuffix) // most children write none
	if inv.Args[0] == "check" {
		fmt.Fprint(inv.Out, notes.unprinted())
	} else {
		fmt.Fprint(inv.Log, notes.unprinted()) // standard output may be meant for JSON
	}
	if len(crash) > 0 {
		err := crashError(string(crash), designs)
		if c, ok := errors.AsType[*managerCrash](err); ok {
			c.notes = notes
		}
		filter.Flush(exit.Code(err) == exit.Failed)
		return err
	}
	filter.Flush(false)
	switch code := cmd.ProcessState.ExitCode(); {
	case code < 0 && ctx.Err() != nil:
		return exit.WithCode(exit.Interrupted, errors.New("interrupted"))
	case code < 0 && strings.Contains(err.Error(), syscall.SIGPIPE.String()):
		return exit.EnvironmentError(errors.New("the output was closed before the command ended: redirect it to a file"))
	case code < 0:
		return exit.EnvironmentError(fmt.Errorf("the xbench built for this command failed: %w; check the memory limit, and that TMPDIR permits executables", err))
	case unstarted != nil:
		return exit.UsageError(errors.New("the program ended before main: fix the initialization of the packages in -with"))
	case code == exit.Race:
		return exit.WithCode(exit.Failed, errors.New("the race detector found a data race (report above)"))
	case unfinished != nil:
		return exit.WithCode(exit.Failed, fmt.Errorf("a manager ended the process with exit code %d: let it panic or return an error instead of calling os.Exit or log.Fatal", code))
	case code != exit.OK:
		return exit.WithCode(code, ErrReported)
	}
	return nil
}

// AsChild is the child's side of runChild. It returns the exit code of run.
func AsChild(run func() int) (int, error) {
	lifecycle.EndWithParent()
	// After ^C the parent's SIGTERM follows, which must not count as a second ^C.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
	file, err := os.Create(os.Args[0] + crashSuffix)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	if err := debug.SetCrashOutput(file, debug.CrashOptions{}); err != nil {
		return 0, err
	}
	code := run()
	return code, os.WriteFile(os.Args[0]+doneSuffix, nil, 0o666)
}
