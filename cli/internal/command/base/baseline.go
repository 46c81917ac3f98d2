package base

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// DefineBaseline adds the flag -baseline. otherwise describes its default.
func DefineBaseline(fs *flag.FlagSet, name *string, otherwise string) {
	fs.StringVar(name, "baseline", "", "give all speed-ups over the variant `NAME`, such as the design\n\t"+
		"that you have today (default: "+otherwise+")")
}

// ListWith adds the baseline to a -variant flag, unless that is empty and so stands for all variants.
func ListWith(list, baseline string) string {
	if list == "" || baseline == "" {
		return list
	}
	return list + "," + baseline
}

// WithBaseline is like [ListWith], but also adds a baseline with parameters to all variants.
func (inv *Invocation) WithBaseline(list, baseline string) string {
	if list == "" && Tuned(baseline) {
		list = strings.Join(namesOf(inv.Variants), ",")
	}
	return ListWith(list, baseline)
}

// BaselineAmong returns the variant that a -baseline flag names, or "" if the flag is empty.
func BaselineAmong(name string, chosen []variants.Variant) (string, error) {
	return findBaseline(name, namesOf(chosen))
}

func findBaseline(name string, variants []string) (string, error) {
	if name == "" {
		return "", nil
	}
	if stored, err := StoredName(name, variants); err == nil && slices.Contains(variants, stored) {
		return stored, nil
	}
	return "", fmt.Errorf("-baseline %q: name exactly one of %s, or measure it with xbench run -variant",
		name, format.Line(strings.Join(variants, ", ")))
}

// SetBaseline applies a -baseline flag to stored runs, of which one at least must have that variant.
func SetBaseline(name string, runs ...*measured.Run) (err error) {
	var variants []string
	for _, r := range runs {
		r = r.Without(r.Failed())
		variants = slices.Concat(variants, r.Variants(), r.StoreRun().Variants())
	}
	slices.Sort(variants)
	if name, err = findBaseline(name, slices.Compact(variants)); name == "" {
		return err
	}
	for _, r := range runs {
		r.Facts.Baseline = name
	}
	return nil
}
