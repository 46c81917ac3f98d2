package gate

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"path"
	"strings"

	"golang.org/x/exp/trace"

	"xidlab/harness/gate/internal/benchsource"
)

// A goroutineUse is what an execution trace shows of a benchmark function and its sub-benchmarks.
type goroutineUse struct {
	starts      bool // it starts a goroutine; those of the runtime and of package testing do not count
	runParallel bool
	waits       bool // for a sync.WaitGroup
}

const runParallelFunc, waitFunc = "testing.(*B).RunParallel", "sync.(*WaitGroup).Wait"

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
		use := found[owner]
		for frame := range event.Stack().Frames() {
			use.runParallel = use.runParallel || frame.Func == runParallelFunc
			use.waits = use.waits || frame.Func == waitFunc
		}
		if from == trace.GoNotExist {
			owners[change.Resource.Goroutine()] = owner
			for start := range change.Stack.Frames() {
				if !strings.HasPrefix(start.Func, "runtime.") && !strings.HasPrefix(start.Func, "testing.") {
					use.starts = true
				}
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

// traceHas reports whether a stack in an execution trace has the function. Every version of
// the format stores function names as plain text.
func traceHas(file, function string) (bool, error) {
	f, err := os.Open(file)
	if err != nil {
		return false, err
	}
	defer f.Close()
	const chunk = 64 << 10
	for r := bufio.NewReaderSize(f, chunk); ; {
		data, err := r.Peek(chunk)
		if found := bytes.Contains(data, []byte(function)); found || err == io.EOF {
			return found, nil
		}
		if err != nil {
			return false, err
		}
		_, _ = r.Discard(chunk - len(function)) // these bytes are buffered
	}
}
