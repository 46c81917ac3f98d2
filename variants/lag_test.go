package variants

import (
	"strings"
	"testing"
	"testing/synctest"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/variants/rwmutex"
)

// A commitMark moves its horizon only in a commit. Its package makes it count as a built-in variant.
type commitMark struct {
	core.Manager
	core.Retainer
	commits int
	mark    core.Xid
}

func (*commitMark) HorizonLags() bool { return true }

func (m *commitMark) Commit(x core.Xid) error {
	if m.commits++; m.commits%2 == 0 {
		m.mark, _ = m.Retainer.OldestRequired()
	}
	return m.Manager.Commit(x)
}

func (m *commitMark) OldestRequired() (core.Xid, bool) { return m.mark, m.mark < m.PeekNext() }

func TestBuiltInLaggerMustAdvanceInEveryMix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first coretest.Failure
		for first = range coretest.Check(func() core.Manager {
			m := rwmutex.New()
			return &commitMark{Manager: m, Retainer: m, mark: 1}
		}) {
			break
		}
		if !strings.HasSuffix(first.Check, "beside transactions that all abort") {
			t.Errorf("the first failure is %v", first)
		}
	})
}
