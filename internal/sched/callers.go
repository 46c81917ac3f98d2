package sched

import (
	"fmt"
	"path"
	"runtime"
	"strings"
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

// viaCaller names the caller of the current function, or returns "". A channel operation is often
// in a helper whose own line says little.
func viaCaller() string {
	if frames := managerFrames(); len(frames) > 1 {
		return via(frames[1])
	}
	return ""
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
