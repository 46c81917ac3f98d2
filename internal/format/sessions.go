package format

// PlainCalls is what a variant with only sessions lacks, in the lists of skipped work.
const PlainCalls = "core.Manager"

// Commits is what a case lacks in the same lists if none of its transactions has succeeded.
const Commits = "a commit in each sample"

// SessionsOnly returns the sentence that says what variants with only sessions cannot do.
func SessionsOnly(variants []string) string {
	return Line(List(variants, "and")) + " cannot do Status, savepoints, unique keys, shared snapshots, pins, recovery or serializable transactions."
}
