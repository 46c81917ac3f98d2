// Package inspect answers what the checks and the commands must know about a variant before they run it.
package inspect

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/lifecycle"
	"xidlab/internal/parameter"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
	"xidlab/variants"
)

// ValidName reports whether a variant's name, without its parameters, is safe in flags, file names and benchmark names.
var ValidName = regexp.MustCompile(`^[\pL\d][\pL\d._-]*$`).MatchString

// Own are the variants of xbench itself.
var Own = slices.Concat(variants.All, variants.SessionsOnly)

// BuiltIn reports whether v is one of xidlab's own variants, not merely named like one.
func BuiltIn(v variants.Variant) bool {
	return TunesBuiltIn(v.Name) || slices.ContainsFunc(Own, func(own variants.Variant) bool {
		return own.Name == v.Name && reflect.ValueOf(own.New).Pointer() == reflect.ValueOf(v.New).Pointer()
	})
}

// TunesBuiltIn reports whether the name sets parameters of a built-in variant. No other variant may have such a name.
func TunesBuiltIn(name string) bool {
	return len(parameter.Keys(name)) > 0 && parameter.OfVariant(parameter.Base(name), 1) != nil
}

// Try refuses a New that panics, or does not return a new manager each time. It describes mistyped methods.
func Try(v variants.Variant) (mistakes []string, err error) {
	closeManager := lifecycle.Close
	if sched.Instrumented() { // real goroutines would run into the searches
		defer sched.Control()()
		closeManager = func(m core.Manager) {
			if closer := lifecycle.Closer(m); closer != nil {
				sched.Sequential(closer)
			}
		}
	}
	defer func() {
		switch p := recover(); p.(type) {
		case nil, sched.Undecided: // the searches report it
		default:
			where := ""
			if own := stack.Current().Own(); len(own) > 0 {
				where = fmt.Sprint(" in ", own[0])
			}
			err = fmt.Errorf("variant %q: New fails with %q%s; it must return a manager without any setup", v.Name, fmt.Sprint(p), where)
		}
	}()
	first, second := v.New(), v.New()
	defer closeManager(first)
	defer closeManager(second)
	a, b := designOf(first), designOf(second)
	switch pointer := a.Kind() == reflect.Pointer; {
	case !a.IsValid() || pointer && a.IsNil():
		return nil, fmt.Errorf("variant %q: New returns nil; it must return a manager", v.Name)
	case pointer && a.Type().Elem().Size() > 0 && a.Equal(b):
		return nil, fmt.Errorf("variant %q: New returns the same manager twice; it must return an empty one each time",
			v.Name)
	}
	if e := calllog.Of(first); e.HasXids() && e.Style == calllog.SnapshotInBegin && core.MaxOpen(first) < 4 {
		return nil, fmt.Errorf("variant %q: its readers call Begin, so the checks need a MaxOpen of at least 8; "+
			"raise it, or give readers the methods Snapshot and Release", v.Name) // the adapter has halved it
	}
	if o, ok := first.(core.Opener); ok && !sched.Instrumented() { // the searches open their own sessions
		s := o.Open()
		if s == nil {
			return nil, fmt.Errorf("variant %q: Open returns nil; it must return a session", v.Name)
		}
		s.Close()
	}
	return mistypedMethods(a.Type()), nil
}

// designOf returns the value that a user's New has returned.
func designOf(m core.Manager) reflect.Value {
	if e := calllog.Of(m); e != nil {
		return e.Value
	}
	if only, ok := core.AsSessionsOnly(m); ok {
		return reflect.ValueOf(only.Design)
	}
	return reflect.ValueOf(m)
}

// BypassesSessions reports whether m has sessions that [core.Open] replaces by plain calls.
func BypassesSessions(m core.Manager) bool {
	o, ok := m.(core.Opener)
	if !ok {
		return false
	}
	own, used := o.Open(), core.Open(m)
	defer own.Close()
	defer used.Close()
	return reflect.TypeOf(own) != reflect.TypeOf(used)
}
