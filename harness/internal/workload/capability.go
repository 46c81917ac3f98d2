package workload

import "xidlab/core"

// A Proxy is a wrapper around a manager. A type assertion on the wrapper does not tell which
// optional interfaces the manager implements; use [Capability] instead.
type Proxy interface {
	// Proxied returns the wrapped manager, and a wrapper that has the methods of all optional interfaces.
	Proxied() (manager, wrapper core.Manager)
}

// Capability is like the type assertion m.(T). If m is a [Proxy], it reports whether the wrapped
// manager implements T.
func Capability[T any](m core.Manager) (T, bool) {
	if p, ok := m.(Proxy); ok {
		manager, wrapper := p.Proxied()
		if _, offered := manager.(T); offered {
			m = wrapper
		}
	}
	c, ok := m.(T)
	return c, ok
}
