package core_test

import (
	"errors"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// An opener hands out sessions of the specification. They name owner as their manager, unless it is nil.
type opener struct {
	*spec.Manager
	owner  core.Manager
	opened core.Session // the latest
}

type namedSession struct {
	core.Session
	owner core.Manager
}

func (s *namedSession) Manager() core.Manager { return s.owner }

func (m *opener) Open() core.Session {
	if m.opened = core.Open(m.Manager); m.owner != nil {
		m.opened = &namedSession{m.opened, m.owner}
	}
	return m.opened
}

// A commitLogger overrides Commit, and inherits Open.
type commitLogger struct {
	*opener
	commits []core.Xid
}

func (m *commitLogger) Commit(x core.Xid) error {
	m.commits = append(m.commits, x)
	return m.opener.Commit(x)
}

func TestOpenUsesAnOpener(t *testing.T) {
	anonymous, named := &opener{Manager: spec.New()}, &opener{Manager: spec.New()}
	named.owner = named
	for _, m := range []*opener{anonymous, named} {
		s := core.Open(m)
		if _, err := s.Begin(); s != m.opened || err != nil {
			t.Errorf("got a %T whose Begin returns %v, want the manager's own open %T", s, err, m.opened)
		}
	}
}

func TestOpenDoesNotBypassAnEmbeddingType(t *testing.T) {
	inner := &opener{Manager: spec.New()}
	inner.owner = inner
	m := &commitLogger{opener: inner}
	s := core.Open(m)
	x, err := s.Begin()
	if err := errors.Join(err, s.Commit()); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(m.commits, []core.Xid{x}) {
		t.Errorf("the overriding Commit saw %v, want xid %d", m.commits, x)
	}
	if _, err := inner.opened.Begin(); !errors.Is(err, core.ErrClosed) {
		t.Errorf("Begin of the discarded session returned %v, want %v", err, core.ErrClosed)
	}
}

// A byValue cannot be compared with ==.
type byValue struct {
	core.Manager
	_ []int
}

func (m byValue) Open() core.Session { return &namedSession{core.Open(m.Manager), m} }

func TestOpenAcceptsAnIncomparableManager(t *testing.T) {
	if _, own := core.Open(byValue{Manager: spec.New()}).(*namedSession); !own {
		t.Error("Open does not return the manager's own session")
	}
}

func TestCommitWithoutATransactionSaysSo(t *testing.T) {
	const want = "commit without a transaction: not active; call Begin first"
	if err := core.Open(spec.New()).Commit(); !errors.Is(err, core.ErrNotActive) || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// The conformance suite checks the rest of the fallback session, on the specification.
func TestFallbackSessionHoldsAGuard(t *testing.T) {
	m := spec.New()
	s := core.Open(m)
	if _, err := s.Retain(); err != nil {
		t.Fatal(err)
	}
	hidden := m.AllocateCommitted()
	if h, _ := m.OldestRequired(); h != hidden {
		t.Errorf("the horizon is %d under the guard, want %d", h, hidden)
	}
	s.Close()
	if h, held := m.OldestRequired(); held {
		t.Errorf("the horizon stays at %d after Close", h)
	}
}

func TestFallbackSessionWithoutARetainer(t *testing.T) {
	inner := spec.New()
	s := core.Open(struct{ core.Manager }{inner})
	own, beginErr := s.Begin()
	snapshot, retainErr := s.Retain()
	later := inner.AllocateCommitted()
	if err := errors.Join(beginErr, retainErr, s.Commit()); err != nil {
		t.Fatal(err)
	}
	if !snapshot.Includes(own) || snapshot.Includes(later) {
		t.Errorf("the snapshot must include its owner %d, and not the later xid %d", own, later)
	}
	if h, held := inner.OldestRequired(); held {
		t.Errorf("an unregistered snapshot holds the horizon at %d", h)
	}
	if _, err := s.Retain(); !errors.Is(err, core.ErrBusy) {
		t.Errorf("a second Retain returned %v, want %v", err, core.ErrBusy)
	}
	if first, second := s.Release(), s.Release(); first != nil || !errors.Is(second, core.ErrNoGuard) {
		t.Errorf("two calls of Release returned %v and %v, want nil and %v", first, second, core.ErrNoGuard)
	}
}
