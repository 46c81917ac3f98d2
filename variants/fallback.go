package variants

import (
	"xidlab/internal/parameter"
	"xidlab/variants/epoch"
)

// CheckHardwareClock returns an error if this process cannot use [epoch.Hardware].
func CheckHardwareClock() error {
	return epoch.With(epoch.Options{Clock: epoch.Hardware}).Fallback()
}

// NeedsHardwareClock reports whether v is meant to run on the time stamp counter.
func (v Variant) NeedsHardwareClock() bool { return v.hardwareClock }

// Resolve returns v as it runs on this machine. If v needs the hardware clock, it calls
// check, which is [CheckHardwareClock] outside tests. If that fails, v's managers use the
// logical clock, and the result is renamed so that its measurements are not mistaken for
// v's.
func (v Variant) Resolve(check func() error) Variant {
	if !v.hardwareClock {
		return v
	}
	if err := check(); err != nil {
		v.Summary = v.Name + " on the logical clock, because " + err.Error()
		base := parameter.Base(v.Name)
		v.Name, v.Fallback, v.hardwareClock = base+"-logical"+v.Name[len(base):], err.Error(), false
		v.Price.Snapshot, v.Price.Memory, v.Price.If = "as epoch", "as epoch", ""
	}
	return v
}
