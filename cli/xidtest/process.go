package xidtest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/stack"
)

const reportName = "report"

// start runs exe as the child, with the temporary folder temp. It returns no report if that process has given no verdict.
func (c *call) start(ctx context.Context, exe, temp string, variables ...string) (report string, err error) {
	file, log := filepath.Join(temp, reportName), filepath.Join(temp, "log")
	cmd := exec.CommandContext(ctx, exe, childArguments("-test.run="+c.pattern(), logFlag+log)...)
	cmd.Dir, cmd.WaitDelay, cmd.SysProcAttr = folder, time.Second, ownGroup()
	cmd.Env = slices.Concat(environment, variables, []string{callVariable + "=" + c.String(), "TMPDIR=" + temp,
		"GOTMPDIR=" + temp, reportVariable + "=" + file, rerunVariable + "=" + c.rerun(),
		"GORACE=" + os.Getenv("GORACE") + " halt_on_error=1"})
	if _, err := cmd.StdinPipe(); err != nil { // the child ends if this process does
		return "", err
	}
	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return "", err
	}
	endGroup(cmd.Process.Pid) // it has the servers that the child's TestMain could not stop
	repeatReads(log)
	text, unreached := os.ReadFile(file)
	output := strings.TrimSpace(format.Printable(stack.Condensed(printed)))
	excerpt := strings.Join(format.Shorten(strings.Split(output, "\n"), 60, ""), "\n")
	switch {
	case cmd.ProcessState.ExitCode() == exit.Race:
		return checkerFrames.ReplaceAllString(output, "") + "\nFAIL: the race detector found a data race", err
	case len(text) > 0 && cmd.ProcessState.Success():
		return string(text), nil
	case len(text) > 0:
		return string(text), err
	case unreached != nil:
		return "", errors.New("a second process of this test did not reach the call: let TestMain and the test run " +
			"twice at once, also with the tag sim, and give subtests fixed names. That process printed:\n" + excerpt)
	}
	err = fmt.Errorf("FAIL: the engine ended the process or failed the test (%v)", cmd.ProcessState)
	return excerpt + "\n" + err.Error(), err
}

// checkerFrames matches the hundreds of frames in a report of the race detector that are not the engine's.
var checkerFrames = regexp.MustCompile(
	`(?m)^  (xidlab/(cli|core|harness|internal)/|(reflect|runtime|testing)\.).*\n {6}.*\n`)

// childArguments returns those of this process, and then more flags. The user's own flags stay as they were typed.
// Those of package testing get their defaults again, except for two. The default of -fuzztime is no valid value, and
// that flag does nothing without -fuzz.
func childArguments(more ...string) []string {
	var reset []string
	flag.Visit(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "test.") && !slices.Contains([]string{"short", "timeout", "fuzztime"}, f.Name[len("test."):]) {
			reset = append(reset, "-"+f.Name+"="+f.DefValue)
		}
	})
	end := max(len(arguments)-flag.NArg(), 0)
	if end > 0 && arguments[end-1] == "--" {
		end--
	}
	return slices.Concat(arguments[:end], reset, more, arguments[end:])
}
