package base

import (
	"fmt"
	"slices"

	"xidlab/internal/parameter"
	"xidlab/variants"
)

// Tuned reports whether the name of a variant sets parameters. Only a built-in variant can have such a name.
func Tuned(name string) bool { return len(parameter.Keys(name)) > 0 }

// WithParameters replaces each of the variants by those of the names that belong to it.
func (inv *Invocation) WithParameters(bases []variants.Variant, names []string) (list []variants.Variant, err error) {
	for _, base := range bases {
		for _, name := range names {
			v := base
			switch {
			case parameter.Base(name) != base.Name:
				continue
			case name == base.Name:
			case !BuiltIn(base):
				return nil, fmt.Errorf("variant %q: %s takes no parameters; give each setting a package of its own",
					name, base.Name)
			default:
				if v, err = variants.Find(name); err != nil {
					return nil, err
				}
			}
			if !inv.Has(v.Name) {
				inv.Tuned = append(inv.Tuned, v)
			}
			if !HasVariant(list, v.Name) {
				list = append(list, v)
			}
		}
	}
	return list, nil
}

// StoredName returns a variant's name as a run with these variants has it, with its parameters in their fixed order.
// A program that calls package harness can store any name.
func StoredName(name string, stored []string) (string, error) {
	if slices.Contains(stored, name) || !HasVariant(OwnVariants, parameter.Base(name)) {
		return name, nil
	}
	v, err := variants.Find(name)
	return v.Name, err
}
