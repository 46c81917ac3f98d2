package verdict

import (
	"slices"

	"xidlab/harness/result"
)

// Showing returns a copy of r with these variants as its [result.RunFacts.Shown].
func Showing(r *result.Run, variants []string) *result.Run {
	marked := *r
	marked.Facts.Shown = variants
	return &marked
}

// Hidden reports whether the outputs of r leave out the lines of a variant.
func Hidden(r *result.Run, variant string) bool {
	return r.Facts.Shown != nil && !slices.Contains(r.Facts.Shown, variant) && variant != result.Reference
}

// Selected returns r without its hidden variants. Only a figure from a single variant's samples may come from that
// part. A ratio or a choice must come from r, because the other variants decide which samples count.
func Selected(r *result.Run) *result.Run {
	part := *r.Without(Only(Variants(r), func(variant string) bool { return Hidden(r, variant) }))
	part.Checks = slices.DeleteFunc(slices.Clone(r.Checks), func(c result.Check) bool { return Hidden(r, c.Variant) })
	return &part
}
