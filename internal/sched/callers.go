package sched

import (
	"fmt"
	"path"

	"xidlab/internal/stack"
)

// callerOfHelper returns the function and line that have called the current function, or "" if that is the operation itself.
func (t *thread) callerOfHelper() string {
	frames := stack.Current().Own()
	if t.background && len(frames) > 0 {
		frames = frames[:len(frames)-1] // the go statement
	}
	if len(frames) < 2 {
		return ""
	}
	return frames[1].String()
}

// viaManager names the line at which the manager's package has called another one. Within one
// package it names the caller of a helper. Otherwise it returns "".
func viaManager() string {
	frames := stack.Current().Own()
	for i, f := range frames {
		if i > 0 && path.Dir(f.File) == path.Dir(frames[len(frames)-1].File) {
			return fmt.Sprintf(" via %s:%d", path.Base(f.File), f.Line)
		}
	}
	return ""
}
