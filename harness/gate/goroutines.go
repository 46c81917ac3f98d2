package gate

import (
	"bufio"
	"io"
	"os"
	"path"
	"regexp"
	"strings"

	"golang.org/x/exp/trace"

	"xidlab/harness/gate/internal/benchsource"
)

// A goroutineUse is what an execution trace shows of a benchmark function and its sub-benchmarks.
type goroutineUse struct {
	concurrent  bool // it starts a goroutine, or waits for one that may have started earlier
	runParallel bool
}

const runParallelFunc = "testing.(*B).RunParallel"

// waiting matches the functions in which one goroutine waits for another.
var waiting = regexp.MustCompile(`^(runtime\.(chan|selectgo)|sync\.\(\*(WaitGroup|Cond)\))`)

// isMachinery reports whether a function belongs to the runtime or to package testing, whose goroutines do not count.
func isMachinery(function string) bool {
	return strings.HasPrefix(function, "runtime.") || strings.HasPrefix(function, "testing.")
}

// readGoroutines adds what a trace shows of each benchmark function.
func readGoroutines(file string, found map[string]goroutineUse) error {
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
		from, to := change.Goroutine()
		if from != trace.GoNotExist && to != trace.GoWaiting {
			continue
		}
		owner := owners[event.Goroutine()]
		if owner == "" {
			owner = outermostBenchmark(event.Stack())
		}
		use, callee := found[owner], ""
		for frame := range event.Stack().Frames() {
			use.runParallel = use.runParallel || frame.Func == runParallelFunc
			use.concurrent = use.concurrent || use.runParallel || !isMachinery(frame.Func) && waiting.MatchString(callee)
			callee = frame.Func
		}
		if from == trace.GoNotExist {
			owners[change.Resource.Goroutine()] = owner
			for start := range change.Stack.Frames() {
				use.concurrent = use.concurrent || !isMachinery(start.Func)
			}
		}
		if owner != "" {
			found[owner] = use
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
