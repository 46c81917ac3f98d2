package inspect

import (
	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/lifecycle"
	"xidlab/variants"
)

// HasTimestamps reports whether v is an engine with commit timestamps and no xids.
func HasTimestamps(v variants.Variant) bool {
	e := EngineOf(v)
	return e != nil && !e.HasXids()
}

// EngineOf returns the engine that v adapts, or nil.
func EngineOf(v variants.Variant) *calllog.Engine {
	if v.New == nil {
		return nil
	}
	return lifecycle.Ask(v.New, calllog.Of)
}

// SessionsOnly reports whether v has no plain calls. It is false for a design of -with that is not compiled in.
func SessionsOnly(v variants.Variant) bool {
	return v.New != nil && lifecycle.Ask(v.New, func(m core.Manager) bool {
		_, only := core.AsSessionsOnly(m)
		return only
	})
}

// OneWriter reports whether v has room for only one open transaction.
func OneWriter(v variants.Variant) bool {
	return v.New != nil && lifecycle.Ask(v.New, core.MaxOpen) == 1
}
