package workload

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/internal/test/spectest"
	"xidlab/internal/test/varianttest"
	"xidlab/variants"
)

func guarded(t *testing.T, parameters string) *Mix {
	t.Helper()
	mixes, err := Find(guardedFamily + parameters)
	if err != nil {
		t.Fatal(err)
	}
	return mixes[0]
}

func TestGuardedParameters(t *testing.T) {
	l := guarded(t, "/Active=1k/work=0.02ms")
	if l.Name() != "session-guarded/work=20us/active=1000" || l.Work() != 20*time.Microsecond {
		t.Errorf("%s has the work %v", l.Name(), l.Work())
	}
	for _, bad := range []string{"/", "/work=20", "/work=2ms", "/active=4097", "/ops=4"} {
		if _, err := Find(guardedFamily + bad); err == nil || !strings.Contains(err.Error(), "takes work=N") {
			t.Errorf("%s: %v", bad, err)
		}
	}
}

func TestGuardedRunsOnEveryVariant(t *testing.T) {
	for _, v := range varianttest.With[varianttest.Guarded](t, variants.All, variants.SessionsOnly) {
		for _, parameters := range []string{"/work=1us", "/active=3", "/work=1us/active=3"} {
			if _, err := drive(t, guarded(t, parameters), v.New(), 40, true); err != nil {
				t.Errorf("%s%s: %v", v.Name, parameters, err)
			}
		}
	}
}

func TestIdleTransactionsHaveGuards(t *testing.T) {
	m := &counting{Full: spectest.New()}
	r, err := guarded(t, "/work=1us/active=3").Start(m, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	if begins, retains := m.begins.Load(), m.retains.Load(); begins != 3 || retains != 3 || m.releases.Load() != 0 {
		t.Errorf("the setup made the calls %v", m.take())
	}
	m.take()
	if units := r.Worker(0).Step(nil); units != 1 || m.begins.Load() != 1 || m.retains.Load() != 1 ||
		m.commits.Load() != 1 || m.releases.Load() != 1 {
		t.Errorf("%d units made the calls %v", units, m.take())
	}
}

// A transaction has two stretches of work, whose lengths vary and add up to the parameter on average.
func TestWorkOfATransaction(t *testing.T) {
	started, err := guarded(t, "/work=8us").Start(spectest.New(), 2, 1)
	if err != nil {
		t.Fatal(err)
	}
	r := started.(*mixRun)
	if want := int(8e-6 * cpuwork.RoundsPerSecond()); r.rounds < want-1 || r.rounds > want+1 {
		t.Errorf("%d rounds, want %d", r.rounds, want)
	}
	w, twin := r.workers[0], *r.workers[0]
	if w.lengths == r.workers[1].lengths {
		t.Error("two workers draw the same lengths")
	}
	r.rounds, w.computed = 4, 3 // a longer run would reach the cycle of Compute
	if w.Step(nil); w.computed != cpuwork.Compute(3, twin.stretch()+twin.stretch()) {
		t.Errorf("a transaction has computed %d", w.computed)
	}
	const draws = 10_000
	r.rounds = 1000
	var lengths []int
	sum := 0
	for range draws {
		lengths = append(lengths, w.stretch())
		sum += lengths[len(lengths)-1]
	}
	if least, most, mean := slices.Min(lengths), slices.Max(lengths), sum/draws; least != 250 || most != 750 ||
		mean < 495 || mean > 505 {
		t.Errorf("the stretches have %d to %d rounds, and %d on average", least, most, mean)
	}
}

type roomFor struct {
	spectest.Full
	n int
}

func (m roomFor) MaxOpen() int { return m.n }

// fullAt panics instead of declaring its limit.
type fullAt struct{ spectest.Full }

func (m fullAt) Begin() core.Xid {
	if m.PeekNext() > 2 {
		panic("no slot")
	}
	return m.Full.Begin()
}

// commitsAtBegin shows every transaction to the snapshots at once.
type commitsAtBegin struct{ spectest.Full }

func (m commitsAtBegin) Begin() core.Xid       { return core.AllocateCommitted(m.Full) }
func (m commitsAtBegin) Commit(core.Xid) error { return nil }

type guardWithoutOwner struct{ spectest.Full }

func (m guardWithoutOwner) Retain(core.Xid) core.Guard { return m.Full.Retain(core.None) }

func TestGuardedNoticesFaults(t *testing.T) {
	l := guarded(t, "/work=1us/active=3")
	for room, supported := range map[int]bool{1: false, 4: false, 5: true} {
		if _, err := l.Start(roomFor{spectest.New(), room}, 2, 1); errors.Is(err, ErrUnsupported) == supported {
			t.Errorf("with room for %d: %v", room, err)
		}
	}
	if _, err := drive(t, guarded(t, "/work=1us"), roomFor{spectest.New(), 1}, 5, false); err != nil {
		t.Errorf("with one writer: %v", err)
	}
	if _, err := l.Start(struct{ core.Manager }{spectest.New()}, 2, 1); !errors.Is(err, ErrUnsupported) {
		t.Errorf("without guards: %v", err)
	}
	_, full := l.Start(fullAt{spectest.New()}, 2, 1)
	_, early := drive(t, l, commitsAtBegin{spectest.New()}, 5, false)
	_, blind := drive(t, l, guardWithoutOwner{spectest.New()}, 5, false)
	for want, err := range map[string]error{
		"with 2 transactions open": full, "which never finished": early, "does not include itself": blind,
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
