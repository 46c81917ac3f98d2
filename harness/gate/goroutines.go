package gate

import (
	"bufio"
	"io"
	"os"
	"path"
	"strings"

	"golang.org/x/exp/trace"

	"xidlab/harness/gate/internal/benchsource"
)

const goroutinesOnOneCPU = "contention was not measured: its function starts goroutines, but had one CPU; add -cpu 1,2"

// findGoroutines reads the first execution trace of a package, which covers all its benchmarks.
func (e *Experiment) findGoroutines(pkg, file string) {
	f := e.facts(pkg)
	if f.goroutines != nil {
		return
	}
	f.goroutines = map[string]bool{}
	if err := goroutineStarters(file, f.goroutines); err != nil {
		e.note("cannot tell which benchmarks start goroutines (" + err.Error() + "); -cpu 1,2 measures contention in all")
	}
}

// goroutineStarters adds the benchmark functions that start a goroutine, directly or in a
// sub-benchmark. Those of the runtime and of package testing do not count.
func goroutineStarters(file string, found map[string]bool) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	events, err := trace.NewReader(bufio.NewReader(f))
	if err != nil {
		return err
	}
	owners := map[trace.GoID]string{}
	for {
		event, err := events.ReadEvent()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if event.Kind() != trace.EventStateTransition || event.StateTransition().Resource.Kind != trace.ResourceGoroutine {
			continue
		}
		change := event.StateTransition()
		if from, _ := change.Goroutine(); from != trace.GoNotExist {
			continue
		}
		owner := owners[event.Goroutine()]
		if owner == "" {
			owner = outermostBenchmark(event.Stack())
		}
		owners[change.Resource.Goroutine()] = owner
		for start := range change.Stack.Frames() {
			if owner != "" && !strings.HasPrefix(start.Func, "runtime.") && !strings.HasPrefix(start.Func, "testing.") {
				found[owner] = true
			}
		}
	}
}

func outermostBenchmark(stack trace.Stack) (function string) {
	for frame := range stack.Frames() {
		if parts := strings.Split(path.Base(frame.Func), "."); len(parts) > 1 && benchsource.IsBenchmark(parts[1]) {
			function = parts[1]
		}
	}
	return function
}
