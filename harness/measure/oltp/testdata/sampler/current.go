package main

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/measure/oltp"
	"xidlab/harness/measure/oltp/internal/free"
)

// This file is built only in the working tree, because older commits lack its imports.
func init() {
	newFree = free.New
	lostUpdates = func(err error) bool {
		_, ok := errors.AsType[*oltp.SumError](err)
		return ok
	}
	onlySessions = func(m core.Manager) core.Manager {
		if _, ok := core.AsSessionsOnly(m); ok {
			return m
		}
		return core.SessionsOnly{Design: sessions{m, m.(core.Retainer)}}
	}
}

// sessions hides the plain calls of a manager, so the replay makes the same calls as for hekaton. The rows keep
// their xids, and no abort is pruned.
type sessions struct {
	manager  core.Manager
	retainer core.Retainer
}

func (s sessions) Open(func(x, stamp core.Xid)) core.Session { return core.Open(s.manager) }

func (s sessions) Horizon() core.Xid {
	horizon, _ := s.retainer.OldestRequired()
	return horizon
}
