package pipeline_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"xidlab/variants/pipeline"
)

var errChanged = errors.New("the row has changed")

// A counter is a store with one row. It has no log and no vacuum.
type counter struct {
	engine   *pipeline.Engine
	accepted uint64 // the last commit that a step has accepted for the row; only steps use it, so it needs no lock

	mu       sync.Mutex
	versions map[uint64]int // by timestamp
}

func (c *counter) valueAt(ts uint64) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	visible := slices.DeleteFunc(slices.Collect(maps.Keys(c.versions)), func(v uint64) bool { return v > ts })
	return c.versions[slices.Max(visible)]
}

func (c *counter) increment() error {
	readTS := c.engine.StartRead()
	defer c.engine.EndRead(readTS)
	value := c.valueAt(readTS) + 1
	step := func(ts uint64) error {
		if c.accepted > readTS { // versions may still lack that commit
			return errChanged
		}
		c.accepted = ts
		return nil
	}
	return c.engine.CommitOrdered(step, func(ts uint64) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.versions[ts] = value
	})
}

func ExampleEngine_CommitOrdered() {
	const recovered = 7 // the store has restarted, and its row was last written at this timestamp
	engine := pipeline.With(pipeline.Options{Recovered: recovered})
	c := &counter{engine: engine, versions: map[uint64]int{recovered: 100}}
	var workers sync.WaitGroup
	for range 50 {
		workers.Go(func() {
			for errors.Is(c.increment(), errChanged) { // the next try sees the commit that has won
			}
		})
	}
	workers.Wait()
	ts := c.engine.StartRead()
	defer c.engine.EndRead(ts)
	fmt.Println(c.valueAt(ts))
	// Output: 150
}
