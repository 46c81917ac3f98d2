package command

import (
	"slices"

	"xidlab/variants"
)

// resolved returns the variants as they run on this machine: see [variants.Variant.Resolve].
// A command that runs them on real threads must call it before it describes them.
func (inv *invocation) resolved(list []variants.Variant) (all []variants.Variant) {
	for _, v := range list {
		v = v.Resolve(inv.hardwareClock)
		if v.Fallback != "" && !hasVariant(inv.fallbacks, v.Name) {
			inv.fallbacks = append(inv.fallbacks, v)
			inv.note(designsOf(inv.fallbacks).Notes([]string{v.Name})...)
		}
		all = append(all, v)
	}
	return all
}

// known returns all variants that results of this command may name.
func (inv *invocation) known() []variants.Variant {
	return slices.Concat(inv.variants, inv.tuned, inv.fallbacks)
}
