package sched

import (
	"fmt"
	"path"
	"runtime"
	"slices"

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

// OwnFiles has the rewritten files that are the user's own, and not those of a library.
var OwnFiles = map[string]bool{}

// ancestry returns the current stack, followed by those of the go statements that have led to it.
func ancestry() []uintptr {
	var pcs [64]uintptr
	var earlier []uintptr
	if x := running.Load(); x != nil && x.cur != nil {
		earlier = x.cur.ancestry
	} else if controlled.current != nil {
		earlier = controlled.current.ancestry
	}
	return slices.Concat(pcs[:runtime.Callers(2, pcs[:])], earlier)
}

// Refuse ends the search without a verdict. It adds the user's call that has led into the package of the caller.
func Refuse(why string) {
	if !Controlled() {
		return
	}
	for frames, more, in := runtime.CallersFrames(ancestry()), true, path.Dir(caller().file); more; {
		var f runtime.Frame
		if f, more = frames.Next(); OwnFiles[f.File] && path.Dir(f.File) != in {
			why, more = fmt.Sprintf("%s; your call in %s:%d leads there", why, path.Base(f.File), f.Line), false
		}
	}
	panic(Undecided(why + ": avoid the call, at least in builds with the sim tag, or test with xbench check"))
}
