package explore_test

import (
	"context"
	"fmt"
	"log"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/explore"
	"xidlab/sim/sync"
)

// checkThenAct releases its lock between checking a status and acting on it.
type checkThenAct struct {
	core.Manager
	mu sync.Mutex
}

func (m *checkThenAct) Commit(x core.Xid) error {
	m.mu.Lock()
	status := m.Status(x)
	m.mu.Unlock()
	if status != core.Active {
		return core.FinishError("commit", x, status)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	_ = m.Manager.Commit(x)
	return nil
}

func ExampleRun() {
	open := func() core.Manager { return &checkThenAct{Manager: spec.New()} }
	p := explore.Program{Text: "x=Begin; Commit(x) || Commit(x)"}
	r, err := explore.Run(context.Background(), open, p, explore.Config{Strategy: explore.DPOR})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.Violation.Kind)
	// Output: not linearizable
}
