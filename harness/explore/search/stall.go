//go:build sim

package search

import (
	"context"
	"fmt"

	"xidlab/harness/explore/internal/stall"
	"xidlab/internal/mutation/mutant"
)

// anyStalls looks for an operation that fails the stall check with the mutant's fault and
// passes without it. If the mutant names an operation, only that one counts.
func anyStalls(ctx context.Context, m *mutant.Mutant) (o outcome) {
	ops := stall.Operations(m.New())
	if op := m.Killer(mutant.Stall); op != "" {
		ops = []string{op}
	}
	for _, op := range ops {
		if ctx.Err() != nil {
			break
		}
		right, err := stall.Check(m.New, op, stall.Quick)
		if err != nil || right.Failed > 0 {
			continue
		}
		off := m.Switch()
		wrong, err := stall.Check(m.New, op, stall.Quick)
		off()
		if err != nil {
			return outcome{Error: err.Error()}
		}
		o.Stats.Executions += wrong.Passed + wrong.Blocked + wrong.Failed
		neverBlocks := len(right.Failures(true)) == 0
		if failures := wrong.Failures(neverBlocks); len(failures) > 0 {
			o.Blocked = fmt.Sprintf("%s stalled, %s: %s", op, failures[0].Kind, failures[0].State)
			break
		}
	}
	return o
}
