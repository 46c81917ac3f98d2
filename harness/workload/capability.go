package workload

import "xidlab/core"

// A Proxy wraps a manager, but its own type does not have the same set of optional interfaces. Use [Capability] to
// test for them.
type Proxy interface {
	// Proxied returns the wrapped manager, and a wrapper that has the methods of all optional interfaces.
	Proxied() (manager, wrapper core.Manager)
}

// Capability is the type assertion m.(T), except that it sees through a [Proxy].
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
