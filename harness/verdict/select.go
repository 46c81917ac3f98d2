package verdict

import (
	"slices"

	"xidlab/internal/measured"
)

// Showing returns a copy of r with these variants as its [measured.RunFacts.Shown].
func Showing(r *measured.Run, variants []string) *measured.Run {
	marked := *r
	marked.Facts.Shown = variants
	return &marked
}

// Hidden reports whether the outputs of r leave out the lines of a variant.
func Hidden(r *measured.Run, variant string) bool {
	return r.Facts.Shown != nil && !slices.Contains(r.Facts.Shown, variant) && variant != measured.Reference
}

// Selected returns r without its hidden variants. Only a figure from a single variant's samples may come from that
// part. A ratio or a choice must come from r, because the other variants decide which samples count.
func Selected(r *measured.Run) *measured.Run {
	part := *r.Without(Only(Variants(r), func(variant string) bool { return Hidden(r, variant) }))
	part.Checks = slices.DeleteFunc(slices.Clone(r.Checks), func(c measured.Check) bool { return Hidden(r, c.Variant) })
	return &part
}
