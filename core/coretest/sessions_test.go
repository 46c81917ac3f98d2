package coretest

import (
	"errors"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

// A wrappingOpener is a correct manager whose sessions are those of the fallback, changed by wrap.
type wrappingOpener struct {
	*rwmutex.Manager
	wrap func(sound) core.Session
}

// A sound session is correct. The wrong ones embed it.
type sound struct {
	core.Session
	m *rwmutex.Manager
}

func (m wrappingOpener) Open() core.Session { return m.wrap(sound{core.Open(m.Manager), m.Manager}) }

type (
	closeCommits    struct{ sound }
	closeKeepsGuard struct{ sound }
	commitReleases  struct{ sound }
	releaseIsQuiet  struct{ sound }
	beginAborts     struct{ sound }
	retainReplaces  struct{ sound }
	unregistered    struct{ sound }
	ownerless       struct{ sound }
	lazyRelease     struct{ sound }
	staysBusy       struct {
		sound
		busy bool
	}
	cachesSnapshot struct {
		sound
		last core.Snapshot
	}
)

func (s closeCommits) Close()    { _ = s.Commit(); s.sound.Close() }
func (s closeKeepsGuard) Close() { s.m.Retain(core.None); s.sound.Close() }

func (s commitReleases) Commit() error { _ = s.Release(); return s.sound.Commit() }

func (s releaseIsQuiet) Release() error { _ = s.sound.Release(); return nil }

func (s beginAborts) Begin() (core.Xid, error) { _ = s.Rollback(); return s.sound.Begin() }

func (s retainReplaces) Retain() (core.Snapshot, error) { _ = s.Release(); return s.sound.Retain() }

func (s unregistered) Retain() (core.Snapshot, error) {
	snapshot, err := s.sound.Retain()
	return snapshot, errors.Join(err, s.sound.Release())
}
func (unregistered) Release() error { return nil }

func (s ownerless) Retain() (core.Snapshot, error) {
	snapshot, err := s.sound.Retain()
	return snapshot.WithOwner(core.None), err
}

func (lazyRelease) Release() error { return nil }
func (s lazyRelease) Retain() (core.Snapshot, error) {
	_ = s.sound.Release()
	return s.sound.Retain()
}

// staysBusy does not notice that a plain call has finished its transaction.
func (s *staysBusy) Begin() (core.Xid, error) {
	if s.busy {
		return core.None, core.ErrBusy
	}
	s.busy = true
	return s.sound.Begin()
}
func (s *staysBusy) Commit() error   { s.busy = false; return s.sound.Commit() }
func (s *staysBusy) Rollback() error { s.busy = false; return s.sound.Rollback() }

// cachesSnapshot overlooks commits and prunes while no xid is allocated.
func (s *cachesSnapshot) Retain() (core.Snapshot, error) {
	snapshot, err := s.sound.Retain()
	if err == nil && snapshot.Bound() != s.last.Bound() {
		s.last = snapshot
	}
	return s.last, err
}

func fails(checks []check, wrap func(sound) core.Session) bool {
	open := func() core.Manager { return wrappingOpener{rwmutex.New(), wrap} }
	return slices.ContainsFunc(checks, func(c check) bool { return len(record(c.name, c, open).failures) > 0 })
}

func TestWrongOpenersFail(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		wrap   func(sound) core.Session
		routed bool // random programs find the mistake too
	}{
		{func(s sound) core.Session { return closeCommits{s} }, false},
		{func(s sound) core.Session { return releaseIsQuiet{s} }, false},
		{func(s sound) core.Session { return closeKeepsGuard{s} }, true},
		{func(s sound) core.Session { return commitReleases{s} }, true},
		{func(s sound) core.Session { return beginAborts{s} }, true},
		{func(s sound) core.Session { return retainReplaces{s} }, true},
		{func(s sound) core.Session { return unregistered{s} }, true},
		{func(s sound) core.Session { return ownerless{s} }, true},
		{func(s sound) core.Session { return lazyRelease{s} }, true},
		{func(s sound) core.Session { return &staysBusy{sound: s} }, true},
		{func(s sound) core.Session { return &cachesSnapshot{sound: s} }, true},
	} {
		if !fails(sessions, c.wrap) {
			t.Errorf("%T passes the layer Sessions", c.wrap(sound{}))
		}
		if c.routed && !fails(routed(matching), c.wrap) {
			t.Errorf("%T passes the random programs", c.wrap(sound{}))
		}
	}
	if !fails(routed(stresses), func(s sound) core.Session { return unregistered{s} }) {
		t.Error("an unregistered guard passes the stress")
	}
}

//ci:skip sim,race -- The tests of the variants run the same layers.
func TestOnlyAnOpenerGetsTheRoutedLayers(t *testing.T) {
	open := func() core.Manager { return wrappingOpener{rwmutex.New(), func(s sound) core.Session { return s }} }
	_, plain := suiteFor(newLockedSpec, false)
	_, suite := suiteFor(open, false)
	const waiter = 1 // It is the layer that the Wait of rwmutex adds.
	if len(plain) != len(layers) || len(suite) != len(layers)+waiter+len(routedLayers) {
		t.Fatalf("%d layers without Open, and %d with it", len(plain), len(suite))
	}
	for _, layer := range suite[len(layers)+waiter:] {
		for _, c := range layer.checks {
			for _, f := range record(layer.name+"/"+c.name, c, open).failures {
				t.Error(f)
			}
		}
	}
}
