package base

import (
	"slices"

	"xidlab/variants"
)

// Resolved returns the variants as they run on this machine: see [variants.Variant.Resolve].
// A command that runs them on real threads must call it before it describes them.
func (inv *Invocation) Resolved(list []variants.Variant) (all []variants.Variant) {
	for _, v := range list {
		v = v.Resolve(inv.HardwareClock)
		if v.Fallback != "" && !HasVariant(inv.Fallbacks, v.Name) {
			inv.Fallbacks = append(inv.Fallbacks, v)
			inv.Note(DesignsOf(inv.Fallbacks).Notes([]string{v.Name})...)
		}
		all = append(all, v)
	}
	return all
}

// Known returns all variants that results of this command may name.
func (inv *Invocation) Known() []variants.Variant {
	return slices.Concat(inv.Variants, inv.Tuned, inv.Fallbacks)
}
