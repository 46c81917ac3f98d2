package base

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/harness/workload"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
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

// FindMixes is workload.Find, but its error lists the valid parameters if only those are wrong.
func FindMixes(name string, others []string) ([]*workload.Mix, error) {
	found, err := workload.Find(name, others...)
	base := parameter.Base(name)
	keys := parameter.Keys(name)
	if err == nil || len(keys) == 0 || slices.Equal(keys, []string{"active"}) && base == "txn-snapshot" {
		return found, err
	}
	family, err := workload.Find(base, others...)
	if err != nil {
		return nil, err
	}
	var valid []string
	for _, mix := range family {
		valid = append(valid, mix.Name())
	}
	return nil, fmt.Errorf("unknown workload %q: choose %s; only %s take the parameters of the store",
		name, cmp.Or(format.List(valid, "or"), base), format.List(oltp.Families(), "and"))
}
