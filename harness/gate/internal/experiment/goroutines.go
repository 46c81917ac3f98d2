package experiment

import (
	"bufio"
	"io"
	"os"
	"regexp"

	"golang.org/x/exp/trace"
)

var (
	// waiting matches the functions in which one goroutine waits for another.
	waiting = regexp.MustCompile(`^(runtime\.(chan|selectgo)|sync\.\(\*(WaitGroup|Cond)\))`)
	// machinery matches the functions whose goroutines and waits do not count.
	machinery = regexp.MustCompile(`^(runtime[./]|testing\.)`)
)

// readGoroutines reads an execution trace of c alone. It is concurrent if a goroutine starts, or if the benchmark
// function waits for one, which may have started earlier.
func (c *candidate) readGoroutines(file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	events, err := trace.NewReader(bufio.NewReader(f))
	if err != nil {
		return err
	}
	for !c.runParallel {
		event, err := events.ReadEvent()
		if err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		if event.Kind() != trace.EventStateTransition || event.StateTransition().Resource.Kind != trace.ResourceGoroutine {
			continue
		}
		change := event.StateTransition()
		from, to := change.Goroutine()
		if from == trace.GoNotExist {
			for start := range change.Stack.Frames() {
				c.concurrent = c.concurrent || !machinery.MatchString(start.Func)
			}
		} else if to != trace.GoWaiting {
			continue
		}
		waits, callee := false, ""
		for frame := range event.Stack().Frames() {
			c.runParallel = c.runParallel || frame.Func == "testing.(*B).RunParallel"
			c.concurrent = c.concurrent || c.runParallel || waits && frame.Func == "testing.(*B).runN"
			waits = waits || !c.concurrent && waiting.MatchString(callee) && !machinery.MatchString(frame.Func)
			callee = frame.Func
		}
	}
	return nil
}
