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
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xidlab/cli/internal/build"
	"xidlab/cli/internal/command/base"
	"xidlab/internal/format"
)

// A call is one of Check or Explore.
//
// A child process does its work. The checks change GOMAXPROCS and the Go GC, and a faulty engine can crash its process
// or leave goroutines behind. The child runs the same test, and reaches the same call.
type call struct {
	*testing.T
	command string
}

const check, explore = "Check", "Explore"

func (c *call) String() string { return c.command + " " + c.Name() }

// A test may change its folder and its environment. The child starts with the original ones, and does the same.
var (
	folder, _   = os.Getwd()
	environment = slices.Clip(os.Environ())
)

var made sync.Map // has the calls of the tests that are running

// context ends shortly before go test would end the process without a word about the engine.
func (c *call) context() (context.Context, context.CancelFunc) {
	if deadline, ok := c.Deadline(); ok {
		return context.WithTimeout(c.Context(), time.Until(deadline)/20*19)
	}
	return context.WithCancel(c.Context())
}

// delegate runs the child, and reports its verdict.
func (c *call) delegate(ctx context.Context) {
	c.Helper()
	c.Cleanup(func() { made.Delete(*c) })
	if _, again := made.LoadOrStore(*c, true); again {
		c.Errorf("NO VERDICT: a test can call xidtest.%s only once: give each engine a subtest with t.Run", c.command)
		return
	}
	var report string
	self, err := os.Executable()
	if c.command == explore {
		report, err = c.rebuild(ctx)
	} else if err == nil {
		report, err = c.start(ctx, self, artifactsVariable+"="+c.ArtifactDir())
	}
	switch {
	case err == nil:
		c.Log(report)
	case ctx.Err() != nil:
		c.Error("NO VERDICT: the -timeout of go test was nearly over: raise it, or do less with -short")
	case report != "":
		c.Error("\n" + report)
	default:
		c.Error("NO VERDICT:", err)
	}
}

// rebuild runs the child with the model checker's instrumentation.
func (c *call) rebuild(ctx context.Context) (report string, err error) {
	tags := "sim"
	info, _ := debug.ReadBuildInfo()
	if i := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "-tags" }); i >= 0 {
		tags += "," + info.Settings[i].Value
	}
	m, err := build.Open(ctx, folder, tags, environment...)
	if err != nil {
		return "", err
	}
	defer m.Close()
	if err := c.watchSources(ctx, m); err != nil {
		return "", err
	}
	exe, unchecked, err := m.Tests(ctx)
	if err != nil {
		return "", err
	}
	return c.start(ctx, exe, uncheckedVariable+"="+strings.Join(unchecked, ", "))
}

// start runs exe as the child. It returns no report if there is no verdict from that process.
func (c *call) start(ctx context.Context, exe string, variables ...string) (report string, err error) {
	cmd, temp := exec.CommandContext(ctx, exe, "-test.run="+c.pattern()), c.TempDir()
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" || f.Name == "test.timeout" {
			cmd.Args = append(cmd.Args, "-"+f.Name+"="+f.Value.String())
		}
	})
	file := filepath.Join(temp, "report")
	cmd.Dir, cmd.WaitDelay = folder, time.Second
	cmd.Env = slices.Concat(environment, variables, []string{callVariable + "=" + c.String(), "TMPDIR=" + temp,
		reportVariable + "=" + file, "GORACE=" + os.Getenv("GORACE") + " halt_on_error=1"})
	printed, err := cmd.CombinedOutput()
	text, unreached := os.ReadFile(file)
	lines := strings.Split(strings.TrimSpace(format.Printable(base.Condensed(printed))), "\n")
	switch output := strings.Join(format.Shorten(lines, 60, ""), "\n"); {
	case len(text) > 0 && cmd.ProcessState.Success():
		return string(text), nil
	case len(text) > 0, cmd.ProcessState == nil:
		return string(text), err
	case unreached != nil:
		return "", errors.New("a second process of this test did not reach the call: let TestMain and the test run " +
			"twice at once, and give subtests fixed names. That process printed:\n" + output)
	default:
		err = fmt.Errorf("FAIL: the engine ended the process or failed the test (%v)", cmd.ProcessState)
		return output + "\n" + err.Error(), err
	}
}

// pattern selects the test for -run.
func (c *call) pattern() string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(c.Name()), "/", "$/^") + "$"
}

// kept returns the folder of the failing schedules.
func (c *call) kept() string {
	return filepath.Join("testdata", "xidtest", regexp.MustCompile(`[^\pL\d_/=-]`).ReplaceAllString(c.Name(), "_"))
}

// watchSources makes a cached pass depend on the files that only the child uses, such as those with the sim tag.
// The go command notes the folders that a test reads, but only if their names begin with that of the module.
func (c *call) watchSources(ctx context.Context, m *build.Module) error {
	dirs, err := m.Folders(ctx)
	physical, _ := filepath.EvalSymlinks(folder)
	for _, dir := range append(dirs, filepath.Join(physical, c.kept())) {
		if relative, err := filepath.Rel(physical, dir); err == nil {
			_, _ = os.ReadDir(folder + string(filepath.Separator) + relative) // the attempt counts
		}
	}
	return err
}
