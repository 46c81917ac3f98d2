package xidtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"xidlab/internal/build"
	"xidlab/internal/foreign"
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

const checkCall, exploreCall = "Check", "Explore"

func (c *call) String() string { return c.command + " " + c.Name() }

// A test may change these. The child starts with the original ones, and does the same.
var (
	folder, _   = os.Getwd()
	environment = os.Environ()
	arguments   = slices.Clone(os.Args[1:])
)

// builtWith returns the import path of the tested package, and the build tags.
func builtWith() (pkg, tags string) {
	info, _ := debug.ReadBuildInfo()
	info = cmp.Or(info, new(debug.BuildInfo))
	if i := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "-tags" }); i >= 0 {
		tags = info.Settings[i].Value
	}
	return strings.TrimSuffix(info.Path, ".test"), tags
}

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
	var report, artifacts string
	if keep := flag.Lookup("test.artifacts"); keep != nil && keep.Value.String() == "true" { // or else they would be removed
		artifacts = c.ArtifactDir()
	}
	temp := c.TempDir()
	stop := c.showProgress(filepath.Join(temp, reportName+progressFile))
	self, err := os.Executable()
	if c.command == exploreCall {
		report, err = c.rebuild(ctx, temp)
	} else if err == nil {
		report, err = c.start(ctx, self, temp, artifactsVariable+"="+artifacts)
	}
	found, _ := os.ReadFile(filepath.Join(temp, reportName+foundFile)) // the child empties it after its report
	switch stop(); {
	case err == nil:
		c.Log(report)
	case ctx.Err() != nil:
		c.Error(string(found) + "NO VERDICT: the -timeout of go test was nearly over: raise it, do less with -short, " +
			"or turn off any wait in the engine's commits")
	case report != "":
		c.Error("\n" + string(found) + report)
	default:
		foreign.NewLog(c.Output()).PrintErrors(err)
		c.Error("NO VERDICT:", err)
	}
}

var progressEvery = 10 * time.Second

// showProgress logs what the child has written to a file, under -v and until stop returns.
func (c *call) showProgress(file string) (stop func()) {
	ctx, cancel := context.WithCancel(c.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for began := time.Now(); testing.Verbose(); {
			select {
			case <-ctx.Done():
				return
			case <-time.After(progressEvery):
			}
			text, _ := os.ReadFile(file) // it is missing until the child runs
			fmt.Fprintf(c.Output(), "%v: %s\n", time.Since(began).Round(time.Second), cmp.Or(string(text), "building and starting"))
		}
	})
	return func() { cancel(); wg.Wait() }
}

// rebuild runs the child with the model checker's instrumentation.
func (c *call) rebuild(ctx context.Context, temp string) (report string, err error) {
	_, tags := builtWith()
	m, err := build.Open(ctx, folder, "sim,"+tags, environment...)
	if err != nil {
		return "", err
	}
	defer m.Close()
	if err := watchSources(ctx, m); err != nil {
		return "", err
	}
	exe, err := m.Tests(ctx)
	if err != nil {
		return "", err
	}
	return c.start(ctx, exe, temp)
}

// pattern selects the test for -run.
func (c *call) pattern() string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(c.Name()), "/", "$/^") + "$"
}

// rerun returns the shell command that runs only this test, with the same tags and the user's own flags.
func (c *call) rerun() string {
	pkg, tags := builtWith()
	words := []string{"go", "test", pkg, "-run", c.pattern()}
	if tags != "" {
		words = append(words, "-tags", tags)
	}
	isTesting := func(arg string) bool { return strings.HasPrefix(arg, "-test.") }
	return format.Command(append(words, slices.DeleteFunc(slices.Clone(arguments), isTesting)...))
}
