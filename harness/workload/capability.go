package workload

import "xidlab/core"

// A Proxy stands for a manager whose set of optional interfaces its own type cannot mirror.
type Proxy interface {
	// Proxied returns the manager, and a wrapper of it that has methods for any such set.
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
