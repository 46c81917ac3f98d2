package command

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"xidlab/harness"
	"xidlab/harness/result"
	"xidlab/variants"
)

// variantName matches names that are safe in flags, file names and benchmark names.
var variantName = regexp.MustCompile(`^[\pL\d][\pL\d._-]*$`)

// validateVariants checks the list that the program passed in.
func validateVariants(list []variants.Variant) error {
	if len(list) == 0 {
		return errors.New("the list of variants is empty: pass at least one to cli.Main")
	}
	for i, v := range list {
		switch {
		case !variantName.MatchString(v.Name):
			return fmt.Errorf("variant name %q: want a letter or digit, then letters, digits, '-', '_' or '.'", v.Name)
		case v.Name == result.Reference:
			return fmt.Errorf("variant name %q is reserved for the reference measurements", v.Name)
		case hasVariant(list[:i], v.Name):
			return fmt.Errorf("variant %q is listed twice", v.Name)
		case v.New == nil:
			return fmt.Errorf("variant %q has no New function", v.Name)
		}
	}
	return nil
}

func hasVariant(list []variants.Variant, name string) bool {
	return slices.ContainsFunc(list, func(v variants.Variant) bool { return v.Name == name })
}

// builtIn reports whether v is one of xidlab's own variants, not merely named like one.
func builtIn(v variants.Variant) bool {
	return slices.ContainsFunc(variants.All, func(own variants.Variant) bool {
		return own.Name == v.Name && reflect.ValueOf(own.New).Pointer() == reflect.ValueOf(v.New).Pointer()
	})
}

// chosenVariants returns the variants that a -variant flag selects.
func (inv *invocation) chosenVariants(list string) ([]variants.Variant, error) {
	return choose("variant", list, inv.variants, func(v variants.Variant) string { return v.Name })
}

// measured converts variants for package harness.
func measured(list []variants.Variant) (converted []harness.Variant) {
	for _, v := range list {
		converted = append(converted, harness.Variant{Name: v.Name, Summary: v.Summary, New: v.New})
	}
	return converted
}
