// Package promoted has generic methods that its types promote from unexported fields.
package promoted

// A Counter promotes a generic method from a field that other packages cannot name.
type Counter struct{ count }

type count struct{ N int }

func (c *count) Add[T int | uint](n T, done chan<- T) { c.N += int(n); done <- n }

// A Handle promotes that method from a pointer.
type Handle struct{ *count }

func NewHandle() Handle { return Handle{new(count)} }
