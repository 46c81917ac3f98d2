package base

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/build"
	"xidlab/internal/inspect"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// Tuned reports whether the name of a variant sets parameters.
func Tuned(name string) bool { return len(parameter.Keys(name)) > 0 }

func namesOf(list []variants.Variant) (names []string) {
	for _, v := range list {
		names = append(names, v.Name)
	}
	return names
}

// VariantNames returns the names in a -variant flag; see [parameter.ExpandVariants].
func VariantNames(list string, known []string) ([]string, error) {
	return parameter.ExpandVariants(flagset.Split(list), known)
}

// WithParameters returns the variants that the names select, in the order of their designs in all.
func (inv *Invocation) WithParameters(all []variants.Variant, names []string) (list []variants.Variant, err error) {
	for _, design := range all {
		for _, name := range names {
			if parameter.Base(name) != parameter.Base(design.Name) {
				continue
			}
			v := design // a name without parameters selects each setting of a design that has no default
			switch i := parameter.Match(name, namesOf(all)); {
			case i >= 0:
				v = all[i]
			case inspect.BuiltIn(design):
				if v, err = variants.Find(name); err != nil {
					return nil, err
				}
			case name != parameter.Base(name):
				return nil, fmt.Errorf("variant %q: %s takes no parameters here; pass a variant of that name to "+
					"cli.Main, or choose one from xbench list", name, parameter.Base(name))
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

// tuneDesigns gives the designs the parameters of a -variant flag, and adds those variants to inv.Variants.
func (inv *Invocation) tuneDesigns(designs []build.Design, list string) error {
	names, err := VariantNames(list, namesOf(inv.Variants))
	for _, name := range names {
		i := slices.IndexFunc(designs, func(d build.Design) bool { return strings.HasPrefix(name, d.Variant+"/") })
		if i < 0 {
			continue
		}
		if name, err = designs[i].Tune(name); err != nil {
			return err
		}
		if !inv.Has(name) {
			inv.Variants = append(slices.Clip(inv.Variants), variants.Variant{Name: name, Source: designs[i].Source})
		}
	}
	return err
}
