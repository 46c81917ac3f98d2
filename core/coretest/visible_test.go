package coretest

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// A batched is the specification with a batch path that decides each row by a rule.
type batched struct {
	*spec.Manager
	rule rowRule
}

type rowRule func(core.Snapshot, core.Version) bool

func (m batched) Snapshot(self core.Xid) core.Snapshot {
	view, owner, low, high, at := m.Manager.Snapshot(self).Parts()
	return core.NewSnapshot(&batchView{view, m.rule}, owner, low, high, at)
}

type batchView struct {
	core.View
	rule rowRule
}

func (v *batchView) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	for i, row := range rows {
		visible[i] = v.rule(s, row)
	}
	return len(rows)
}

func TestWrongBatchesAreFound(t *testing.T) {
	for name, rule := range map[string]rowRule{
		"":                    func(s core.Snapshot, r core.Version) bool { return core.Visible(s, r.Xmin, r.Xmax) },
		"ignores the deleter": func(s core.Snapshot, r core.Version) bool { return s.Includes(r.Xmin) },
		"ignores the owner": func(s core.Snapshot, r core.Version) bool {
			return core.Visible(s.WithOwner(core.None), r.Xmin, r.Xmax)
		},
		"drops high bits": func(s core.Snapshot, r core.Version) bool { return core.Visible(s, r.Xmin&core.MaxXid, r.Xmax) },
		"keeps a rolled-back owner": func(s core.Snapshot, r core.Version) bool {
			_, owner, _, _, _ := s.Parts()
			return r == core.Version{Xmin: owner} || core.Visible(s, r.Xmin, r.Xmax)
		},
	} {
		found := record(name, check{run: everyKindOfRow}, func() core.Manager { return batched{spec.New(), rule} }).failures
		if wrong := name != ""; wrong != (len(found) > 0) || wrong && !strings.Contains(found[0].Text, "VisibleBatch") {
			t.Errorf("batch %q: found %v", name, found)
		}
	}
}

type tooOldView struct{ core.View }

func (tooOldView) Lookup(core.Xid, uint64) (bool, error) { return false, core.ErrTooOld }

func TestBatchMustReportTooOld(t *testing.T) {
	rows := pageOf([]core.Xid{1, 5, 9})
	if err := checkPage(core.NewSnapshot(tooOldView{}, core.None, 2, 8, 0), rows); err != nil {
		t.Error(err)
	}
	guesses := &batchView{tooOldView{}, func(s core.Snapshot, r core.Version) bool {
		yes, _ := caught(func() bool { return core.Visible(s, r.Xmin, r.Xmax) })
		return yes
	}}
	if checkPage(core.NewSnapshot(guesses, core.None, 2, 8, 0), rows) == nil {
		t.Error("a batch that swallows ErrTooOld passes")
	}
}
