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
