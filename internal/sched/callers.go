package sched

import (
	"fmt"
	"path"
	"runtime"
	"strings"

	"xidlab/internal/stack"
)

// managerFrames returns the calls of the manager's code that lead to the current access, innermost first.
func managerFrames() (found []runtime.Frame) {
	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		switch pkg := packageOf(f); {
		case pkg == "xidlab/harness/explore", pkg == "xidlab/core":
			return found
		case pkg != "xidlab/internal/sched" && !isSupport(&f):
			found = append(found, f)
		}
	}
	return found
}

func packageOf(f runtime.Frame) string {
	dir, name := path.Split(f.Function)
	name, _, _ = strings.Cut(name, ".")
	return dir + name
}

func via(f runtime.Frame) string { return fmt.Sprintf(" via %s:%d", path.Base(f.File), f.Line) }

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

// viaManager names the line at which the manager's package has called another one, or returns "".
func viaManager() string {
	frames := managerFrames()
	for i, f := range frames {
		if packageOf(f) == packageOf(frames[len(frames)-1]) {
			if i > 0 {
				return via(f)
			}
			break
		}
	}
	return ""
}
