package parameter

import "math/bits"

// MostExplored limits the sizes of the managers that the model checker searches. With much larger ones, a single
// call would exceed its limit of steps.
const MostExplored = 16

// OfVariant returns the parameters of a built-in variant, with their defaults for a value of GOMAXPROCS.
// They stand here because plots need them too, and import no manager.
func OfVariant(base string, procs int) []Spec {
	block := Spec{Key: "block", Kind: PowerOfTwo, Min: 1, Max: 4096, Default: 64,
		About: "xids in a block", Note: "; they are reserved at once"}
	padding := Spec{Key: "padding", Kind: Bool, Max: 1, Default: 1,
		About: "padded autocommit pool", Note: "; a cache line per cursor"}
	switch base {
	case "sharded":
		usual := min(1<<bits.Len(uint(max(procs, 1)-1)), 16)
		return []Spec{{Key: "shards", Kind: PowerOfTwo, Min: 1, Max: 1024, Default: float64(usual),
			About: "shards", Note: "; the default follows the number of CPUs, up to 16"}}
	case "epoch", "epoch-recycle":
		return []Spec{block, padding}
	case "epoch-tsc", "epoch-tsc-logical": // a fixed block would also change its other sizes
		return []Spec{padding}
	}
	return nil
}
