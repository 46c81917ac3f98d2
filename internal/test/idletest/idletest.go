// Package idletest checks that a program has left nothing behind in its manager.
package idletest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
)

// Check requires that m has no transaction, guard or pin, that its horizon catches up, and that its log becomes
// compact. m is a built-in manager that nothing else uses. Check prunes it, and runs further transactions on it.
func Check(m core.Manager) error {
	if only, ok := core.AsSessionsOnly(m); ok {
		return horizonPassesCommit(only.Design)
	}
	if x, ok := m.OldestActive(); ok {
		return fmt.Errorf("xid %d is still active", x)
	}
	// A guard shows itself only after a commit.
	if err := m.Commit(m.Begin()); err != nil {
		return err
	}
	end := m.PeekNext()
	if x, held := m.(core.Retainer).OldestRequired(); held || x != end {
		return fmt.Errorf("the horizon stays at %d, below the bound %d", x, end)
	}
	m.(core.Pruner).PruneAborted(end)
	return cmp.Or(Pruned(m), compacts(m, end))
}

// Pruned requires that m remembers no abort.
func Pruned(m core.Manager) error {
	if c, ok := m.(core.Checkpointer); ok {
		_, excluded := c.CheckpointExcluded()
		if i := slices.IndexFunc(excluded, func(x core.Xid) bool { return core.IsAborted(m, x) }); i >= 0 {
			return fmt.Errorf("the abort of xid %d is not pruned", excluded[i])
		}
	}
	return nil
}

func horizonPassesCommit(m core.SessionManager) error {
	var mark core.Xid
	s := m.Open(func(_, stamp core.Xid) { mark = stamp })
	defer s.Close()
	mark, err := s.Begin()
	if err = errors.Join(err, s.Commit()); err == nil && m.Horizon() <= mark {
		err = fmt.Errorf("the horizon stays at %d, and does not pass the mark %d", m.Horizon(), mark)
	}
	return err
}

// mostCommits fill eight of the largest segments that a variant's parameters can give.
const mostCommits = 1 << 21

// compacts waits for the log to drop the xids below end. Each new segment of a log pays for a bounded part of that.
func compacts(m core.Manager, end core.Xid) (err error) {
	e, ok := m.(core.Explainer)
	for commits := 8; ok && commits <= mostCommits; commits *= 2 {
		if err = within(e.Counters(), uint64(m.PeekNext()-end)); err == nil {
			break
		}
		for range commits {
			if err := m.Commit(m.Begin()); err != nil {
				return err
			}
		}
	}
	return err
}

func within(counters []core.Counter, laterXids uint64) error {
	limits := map[string]uint64{
		"active": 0, "aborted": 0, "prunes-waiting": 0, "ssi-registered": 0,
		"segments-held": 4, "frames-held": 0, "outcomes-held": 0, "settled-lag": laterXids,
	}
	for _, c := range counters {
		if most, ok := limits[c.Name]; ok && c.Value > most {
			return fmt.Errorf("%s stays at %d, want at most %d", c.Name, c.Value, most)
		}
	}
	return nil
}
