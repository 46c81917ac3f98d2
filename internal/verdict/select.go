package verdict

import (
	"slices"

	"xidlab/harness/result"
)

// Showing returns a copy of r with these variants as its [result.RunFacts.Shown].
func Showing(r *result.Run, variants []string) *result.Run {
	marked, facts := *r, r.About()
	marked.Facts, facts.Shown = &facts, variants
	return &marked
}

// Hidden reports whether the outputs of r leave out the lines of a variant.
func Hidden(r *result.Run, variant string) bool {
	return r.Facts != nil && r.Facts.Shown != nil && !slices.Contains(r.Facts.Shown, variant) &&
		variant != result.Reference
}

// Selected returns r without its hidden variants. Only a figure from a single variant's samples may come from that
// part. A ratio or a choice must come from r, because the other variants decide which samples count.
func Selected(r *result.Run) *result.Run {
	part := *r.Without(Only(Variants(r), func(variant string) bool { return Hidden(r, variant) }))
	part.Checks = slices.DeleteFunc(slices.Clone(r.Checks), func(c result.Check) bool { return Hidden(r, c.Variant) })
	return &part
}

// LagInDoubt reports whether a variant's lag is from an older release that may have counted gaps between its xids.
// The endurance runs of those releases counted transactions for a variant with only sessions. Their lags are also far
// longer than the blocks of xids that epoch reserves.
func LagInDoubt(r *result.Run, variant string, endurance bool) bool {
	d := r.Designs.Of(variant)
	unknownXids := d.Source != "" && !d.SessionsOnly
	knownGaps := d.SessionsOnly || r.AboutVariant(variant).Family == "epoch"
	return !r.About().CountsLag && (unknownXids || knownGaps && !endurance)
}
