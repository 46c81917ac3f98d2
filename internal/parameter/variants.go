package parameter

import "math/bits"

// MostExplored limits the sizes of the managers that the model checker searches. With much larger ones, a single
// call would exceed its limit of steps.
const MostExplored = 16

// OfVariant returns the parameters of a built-in variant, with their defaults for a value of GOMAXPROCS.
// They stand here because plots need them too, and import no manager. Stored results name only the parameters
// that were set, so a change of a default would also move the points of old results.
func OfVariant(base string, procs int) []Spec {
	block := Spec{"block", PowerOfTwo, 1, 4096, 64, "xids in a block; they are reserved at once"}
	padding := Spec{"padding", Bool, 0, 1, 1, "padded autocommit pool; a cache line per cursor"}
	switch base {
	case "sharded":
		usual := 1 << bits.Len(uint(max(procs, 1)-1))
		return []Spec{{"shards", PowerOfTwo, 1, 1024, float64(usual), "shards; the default follows the number of CPUs"}}
	case "epoch", "epoch-recycle":
		return []Spec{block, padding}
	case "epoch-tsc", "epoch-tsc-logical": // a fixed block would also change its other sizes
		return []Spec{padding}
	}
	return nil
}
