package recorder

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/internal/workload"
)

func TestSessionCallsAreRecordedAsPlainCalls(t *testing.T) {
	r := New(spec.New(), new(Clock), 2, few)
	w := r.workers[0]
	s := core.Open(workload.For(r.Manager(), 0))
	_, _ = s.Begin()
	_, _ = s.Begin() // busy
	_, _ = s.Retain()
	_ = s.Commit()
	_ = s.Release()
	x, _ := s.Begin()
	_ = w.Rollback(x)
	_ = s.Commit()
	_, _ = s.Retain()
	_, _ = s.Begin()
	s.Close()

	early, late := w.Open(), w.Open()
	x, _ = early.Begin()
	_ = w.Commit(x)
	x, _ = late.Begin()
	compare(t, text(t, r.Take()), `
		0 1 2 Begin() = 1
		0 3 4 IsActive(1) = true
		0 5 6 Retain(1) = s1 owner 1 bound 2
		0 7 8 Commit(1) = ok
		0 9 10 Release(s1) = true
		0 11 12 Begin() = 2
		0 13 14 Rollback(2) = ok
		0 15 16 Commit(2) = not-active aborted
		0 17 18 Retain(2) = s3 bound 3
		0 19 20 Begin() = 3
		0 21 22 IsActive(2) = false
		0 23 24 Rollback(3) = ok
		2 23 24 Release(s3) = true
		0 25 26 Begin() = 4
		0 27 28 Commit(4) = ok
		0 29 30 Begin() = 5
	`)
	_ = w.Commit(x)
	early.Close()
	late.Close()
	compare(t, text(t, r.Take()), `
		0 31 32 Commit(5) = ok
		0 33 34 IsActive(4) = false
		0 35 36 IsActive(5) = false
	`)
	if err := r.Err(); err != nil {
		t.Error(err)
	}
}

func TestSessionWithoutARetainerTakesSnapshots(t *testing.T) {
	r := New(struct{ core.Manager }{spec.New()}, new(Clock), 2, few)
	s := core.Open(workload.For(r.Manager(), 0))
	_, _ = s.Retain()
	_ = s.Release()
	_, _ = s.Retain()
	s.Close()
	compare(t, text(t, r.Take()), `
		0 1 2 Snapshot(0) = s1 bound 1
		0 3 4 IsActive(0) = false
		0 5 6 Snapshot(0) = s3 bound 1
		0 7 8 IsActive(0) = false
	`)
}

// A lenient manager's sessions accept a Release without a guard.
type lenient struct{ *spec.Manager }

func (m lenient) Open() core.Session { return lenientSession{core.Open(m.Manager)} }

type lenientSession struct{ core.Session }

func (lenientSession) Release() error { return nil }

func TestWrongErrorOfASession(t *testing.T) {
	r := New(lenient{spec.New()}, new(Clock), 2, few)
	_ = core.Open(workload.For(r.Manager(), 0)).Release()
	if err := r.Err(); err == nil || !strings.Contains(err.Error(), "Release of a session returned <nil>, want the session has no guard") {
		t.Errorf("got %v", err)
	}
}
