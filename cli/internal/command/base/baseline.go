package base

import (
	"flag"

	"xidlab/internal/inspect"
	"xidlab/variants"
)

// DefineBaseline adds the flag -baseline. otherwise describes its default.
func DefineBaseline(fs *flag.FlagSet, name *string, otherwise string) {
	fs.StringVar(name, "baseline", "", "give all speed-ups over the variant `NAME`, such as the design\n\t"+
		"that you have today (default: "+otherwise+")")
}

// ListWith adds the baseline to a -variant flag, unless that is empty and so stands for the default.
func ListWith(list, baseline string) string {
	if list == "" || baseline == "" {
		return list
	}
	return list + "," + baseline
}

// BaselineAmong returns the variant that a -baseline flag names, or "" if the flag is empty.
func BaselineAmong(name string, chosen []variants.Variant) (string, error) {
	return inspect.Baseline(name, namesOf(chosen))
}
