// Package lifecycle closes managers, and ends the processes that run them.
package lifecycle

import (
	"io"
	"reflect"
	"sync"
	"time"

	"xidlab/core"
)

// Closer returns m's method Close, which may return an error, or nil if it has none.
func Closer(m core.Manager) func() {
	switch c := m.(type) {
	case io.Closer:
		return func() { _ = c.Close() }
	case interface{ Close() }:
		return c.Close
	}
	return nil
}

const patience = 10 * time.Second

// blocking has the types whose Close has once taken longer than patience.
var blocking sync.Map

// Close closes m if it has a [Closer]. Close is not part of the contract, and a check may leave
// transactions open, which an engine may answer with an error, a panic or a wait. So none of
// these is a failure, and a type that has blocked once is not waited for again.
func Close(m core.Manager) {
	closer := Closer(m)
	if closer == nil {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = recover() }()
		closer()
	}()
	if _, blocks := blocking.Load(reflect.TypeOf(m)); blocks {
		return
	}
	select {
	case <-done:
	case <-time.After(patience):
		blocking.Store(reflect.TypeOf(m), true)
	}
}

// Ask returns what question says about a new manager, which it closes.
func Ask[T any](open func() core.Manager, question func(core.Manager) T) T {
	m := open()
	defer Close(m)
	return question(m)
}
