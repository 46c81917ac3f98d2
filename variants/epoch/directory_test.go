package epoch

import (
	"testing"

	"xidlab/core"
)

// TestFrequentCallsKeepTheDirectory checks that calls which an engine may make in each transaction rarely copy it.
func TestFrequentCallsKeepTheDirectory(t *testing.T) {
	const calls = 20_000
	for name, call := range map[string]func(*Manager){
		"Pin and Unpin": func(m *Manager) {
			x := m.AllocateCommitted()
			_ = m.Pin(x)
			m.Unpin(x)
		},
		"a vacuum without aborts": func(m *Manager) {
			m.AllocateCommitted()
			h, _ := m.OldestRequired()
			m.PruneAborted(h)
		},
		"dense replay": func(m *Manager) { observe(t, m, m.PeekNext()) },
		"replay of every third xid, with snapshots": func(m *Manager) {
			observe(t, m, m.PeekNext()+2)
			m.Snapshot(core.None)
		},
	} {
		m, copies := With(Options{Segment: 1024}), 0
		for range calls {
			d := m.log.Current()
			if call(m); m.log.Current() != d {
				copies++
			}
		}
		if copies > calls/100 {
			t.Errorf("%s: %d of %d calls have replaced the directory", name, copies, calls)
		}
		wantSegments(t, m, 4, name)
	}
}

// TestSparseReplayMakesNoSegments checks that a few short records after each long one do not cost segments.
func TestSparseReplayMakesNoSegments(t *testing.T) {
	m := With(Options{Segment: 1024})
	for range 200 {
		observe(t, m, m.PeekNext())
	}
	for range 200 {
		observe(t, m, m.PeekNext()+200)
		for range 3 {
			observe(t, m, m.PeekNext())
		}
	}
	if n := counted(m)["segments-made"]; n > 5 {
		t.Errorf("%d segments were made", n)
	}
}

// TestRollingGuardsCompactRarely checks that rules which guards still need do not make every prune compact the log.
func TestRollingGuardsCompactRarely(t *testing.T) {
	const prunes = 2000
	m, sweeps := With(Options{Segment: 4096}), 0
	guards := make([]core.Guard, 4*m.log.Thresholds.Rules)
	for i := range prunes {
		guards[i%len(guards)].Release()
		guards[i%len(guards)] = m.Retain(core.None)
		rollback(t, m, m.Begin())
		before := len(m.log.Current().Prunes().Rules())
		if m.PruneAborted(m.PeekNext()); len(m.log.Current().Prunes().Rules()) < before {
			sweeps++
		}
	}
	if sweeps == 0 || sweeps > prunes/m.log.Thresholds.Rules {
		t.Errorf("%d of %d prunes have swept the log", sweeps, prunes)
	}
}
