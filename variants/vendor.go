//go:build vendoring

package variants

// Only the overlay of mutation.Variants imports the mutants. No build uses this file, but it makes go mod vendor
// keep them.
import _ "xidlab/variants/internal/mutants"
