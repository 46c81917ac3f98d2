// Package optional has the methods that every adapter passes on to its engine, if the engine has them.
package optional

import (
	"io"
	"reflect"

	"xidlab/core"
)

// Methods is embedded in an adapter.
type Methods struct {
	lagger  core.Lagger
	limiter core.Limiter
	close   func() error

	engine     reflect.Value
	unvacuumed bool
}

// WithoutVacuum is Of for an engine whose horizon never moves. That horizon counts as lagging, so no check expects
// an exact one.
func WithoutVacuum[Engine comparable](e Engine) Methods {
	m := Of(e)
	m.unvacuumed = true
	return m
}

// LacksVacuum tells the checks that the horizon need not advance.
func (m *Methods) LacksVacuum() bool { return m.unvacuumed }

// Adapted lets xbench examine what a package's New has returned.
func (m *Methods) Adapted() reflect.Value { return m.engine }

// Owner returns what has the optional methods. That is e, unless xidtest has wrapped an engine in it.
func Owner[Engine comparable](e Engine) any {
	if wrapper, ok := any(e).(interface{ XidtestEngine() reflect.Value }); ok {
		return wrapper.XidtestEngine().Interface()
	}
	return e
}

// Of finds the methods of an engine.
func Of[Engine comparable](e Engine) (m Methods) {
	m.engine = reflect.ValueOf(Owner(e))
	m.lagger, _ = Owner(e).(core.Lagger)
	m.limiter, _ = Owner(e).(core.Limiter)
	switch c := Owner(e).(type) {
	case io.Closer:
		m.close = c.Close
	case interface{ Close() }:
		m.close = func() error { c.Close(); return nil }
	}
	return m
}

func (m *Methods) HorizonLags() bool {
	return m.LacksVacuum() || m.lagger != nil && m.lagger.HorizonLags()
}

func (m *Methods) MaxOpen() int {
	if m.limiter == nil {
		return 0
	}
	return m.limiter.MaxOpen()
}

func (m *Methods) Close() error {
	if m.close == nil {
		return nil
	}
	return m.close()
}
