package coretest

import (
	"slices"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants/rwmutex"
)

// A readerTable has 100 slots for guards, and no way to say so.
type readerTable struct {
	core.Manager
	core.Retainer
	used atomic.Int64
}

type readerSlot struct {
	table *readerTable
	guard core.Guard
}

func (r *readerTable) slot(g core.Guard) core.Guard {
	if r.used.Add(1) > 100 {
		panic("no reader slot is free")
	}
	return core.NewGuard(g.Snapshot, &readerSlot{r, g}, 0)
}

func (r *readerTable) Retain(x core.Xid) core.Guard { return r.slot(r.Retainer.Retain(x)) }

func (r *readerTable) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	g, err := r.Retainer.RetainSnapshot(s)
	if err != nil {
		return g, err
	}
	return r.slot(g), nil
}

func (s *readerSlot) Release(uint64) bool {
	released := s.guard.Release()
	if released {
		s.table.used.Add(-1)
	}
	return released
}

func TestSuiteFitsInAReaderTable(t *testing.T) {
	open := func() core.Manager {
		m := rwmutex.New()
		return &readerTable{Manager: m, Retainer: m}
	}
	if found := runProgram(open, slices.Repeat([]op{{code: opRetain}}, 101)); found != nil {
		t.Error(found)
	}
	RunSuite(t, open, !testsize.Long())
}
