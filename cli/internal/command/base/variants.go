package base

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// variantParameters matches what may follow such a name.
var variantParameters = regexp.MustCompile(`^(/\pL[\pL\d_]*=[\pL\d._]+)*$`)

// ValidateVariants checks the list that the program passed in.
func ValidateVariants(list []variants.Variant) error {
	if len(list) == 0 {
		return errors.New("the list of variants is empty: pass at least one to cli.Main")
	}
	for i, v := range list {
		switch name := parameter.Base(v.Name); {
		case !inspect.ValidName(name) || !variantParameters.MatchString(v.Name[len(name):]):
			return fmt.Errorf("variant name %q: want a letter or digit, then letters, digits, '-', '_' or '.', "+
				"and then any parameters such as /slots=16", v.Name)
		case inspect.TunesBuiltIn(v.Name):
			return fmt.Errorf("variant name %q is reserved for the built-in %s: choose another", v.Name, name)
		case v.Name == measured.Reference:
			return fmt.Errorf("variant name %q is reserved for the reference measurements", v.Name)
		case HasVariant(list[:i], v.Name):
			return fmt.Errorf("variant %q is listed twice", v.Name)
		case v.New == nil:
			return fmt.Errorf("variant %q has no New function", v.Name)
		}
	}
	return nil
}

func HasVariant(list []variants.Variant, name string) bool {
	return slices.ContainsFunc(list, func(v variants.Variant) bool { return v.Name == name })
}

// WithoutNamesakes drops each built-in variant with only sessions whose name another variant has. These names are not
// reserved, since a program may have used one before xidlab did.
func WithoutNamesakes(list []variants.Variant) []variants.Variant {
	others := slices.DeleteFunc(slices.Clone(list), inspect.BuiltIn)
	return slices.DeleteFunc(slices.Clone(list), func(v variants.Variant) bool {
		return inspect.BuiltIn(v) && HasVariant(variants.SessionsOnly, v.Name) && HasVariant(others, v.Name)
	})
}

// ChosenVariants returns the variants that a -variant flag selects.
func (inv *Invocation) ChosenVariants(list string) ([]variants.Variant, error) {
	names, err := VariantNames(list, namesOf(inv.Variants))
	if err != nil {
		return nil, err
	}
	var bases []string
	for _, v := range inv.Variants {
		bases = append(bases, parameter.Base(v.Name))
	}
	bases = slices.Compact(bases)
	for _, name := range names {
		err = cmp.Or(err, format.CheckName("variant", cmp.Or(parameter.Base(name), name), bases))
	}
	chosen := slices.Clone(inv.Variants)
	switch {
	case err != nil && inv.Stock && len(inv.Variants) == len(inspect.Own):
		return nil, fmt.Errorf("%w (-with PACKAGE adds your own)", err)
	case err != nil:
		return nil, err
	case list != "":
		chosen, err = inv.WithParameters(chosen, names)
	}
	for i, v := range chosen {
		if v.New != nil && !inspect.BuiltIn(v) {
			mistakes, err := inspect.Try(v)
			if design := parameter.Base(v.Name); i == 0 || design != parameter.Base(chosen[i-1].Name) {
				for _, mistake := range mistakes {
					inv.Note(design + " " + mistake)
				}
			}
			if err != nil {
				if len(inv.Args) > 0 && (inv.Args[0] == "check" || inv.Args[0] == "explore") {
					inv.Verdict = exit.Verdict(errors.New("the New of "+v.Name+" gives no usable manager"), "")
				}
				return nil, err
			}
		}
	}
	return chosen, err
}

// DefaultVariants returns the -variant flag that xbench run assumes: the main designs and the user's. An engine with
// commit timestamps also gets the built-in design of its class. A program whose list lacks a main design gets it whole.
func (inv *Invocation) DefaultVariants() string {
	wanted := verdict.MainDesigns
	if slices.ContainsFunc(wanted, func(name string) bool { return !HasVariant(inv.Variants, name) }) {
		wanted = namesOf(inv.Variants)
	}
	for _, v := range inv.Variants {
		if !inspect.BuiltIn(v) {
			wanted = append(slices.Clip(wanted), v.Name)
			if _, err := inspect.Try(v); err == nil && inspect.HasTimestamps(v) { // ChosenVariants reports an error
				wanted = append(wanted, "pipeline")
			}
		}
	}
	other := func(name string) bool { return !slices.Contains(wanted, name) }
	return strings.Join(slices.DeleteFunc(namesOf(inv.Variants), other), ",")
}

// DesignsOf describes variants for result files.
func DesignsOf(list []variants.Variant) (designs evidence.Designs) {
	for _, v := range list {
		designs = append(designs, evidence.Design{Variant: v.Name, Summary: v.Summary, Models: v.Models, Source: v.Source, Uninstrumented: v.Uninstrumented, Fallback: v.Fallback})
	}
	return designs
}

// LabelModels prints which subjects of -variant or -mutant are models of databases,
// and which ran on the logical clock instead of the hardware clock.
func (inv *Invocation) LabelModels(variant, mutant string) {
	var names []string
	chosen, _ := VariantNames(variant, namesOf(inv.Variants)) // the command has reported any error
	for _, v := range inv.Variants {
		if variant+mutant == "" || slices.Contains(chosen, v.Name) || strings.Contains(mutant, v.Name) {
			names = append(names, v.Name)
		}
	}
	for _, v := range inv.Fallbacks {
		names = append(names, v.Name)
	}
	for _, sentence := range DesignsOf(inv.Known()).Notes(names) {
		fmt.Fprint(inv.Out, format.Paragraph("", 2, sentence))
	}
}

func (inv *Invocation) Has(variant string) bool { return HasVariant(inv.Known(), variant) }
