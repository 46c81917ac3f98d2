package variants

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/internal/parameter"
	"xidlab/variants/epoch"
	"xidlab/variants/sharded"
)

// Find returns the built-in variant with a name. The name may set parameters, as in "sharded/shards=4";
// xbench list shows them. They also hold for [Variant.Small] and [Variant.Roomy], but with sizes of at most 16.
func Find(name string) (Variant, error) {
	base, all := parameter.Base(name), slices.Concat(All, SessionsOnly)
	i := slices.IndexFunc(all, func(v Variant) bool { return v.Name == base })
	if i < 0 {
		return Variant{}, fmt.Errorf("there is no built-in variant %q", base)
	}
	specs := parameter.OfVariant(base, runtime.GOMAXPROCS(0))
	values, err := parameter.Parse(name, specs)
	if err != nil {
		return Variant{}, fmt.Errorf("variant %w", err)
	}
	v := all[i]
	if len(values) > 0 {
		v.Name, v.Family = values.Name(base, specs), cmp.Or(v.Family, base)
		v.Summary = strings.Replace(v.Name, "/", " with ", 1)
		tuners[base](&v, values)
	}
	return v, nil
}

// tuners apply the parameters of [parameter.OfVariant].
var tuners = map[string]func(*Variant, parameter.Values){
	"sharded": tuneSharded, "epoch": epochPlain.tune, "epoch-recycle": epochRecycle.tune, "epoch-tsc": epochTSC.tune,
}

func tuneSharded(v *Variant, p parameter.Values) {
	n := int(p["shards"])
	v.New = func() core.Manager { return sharded.NewShards(n) }
	v.small = func() core.Manager { return sharded.With(min(n, parameter.MostExplored), ssi.Small()) }
}

// epochSizes has the options of an epoch variant for New, Small and Roomy.
type epochSizes struct{ usual, small, roomy epoch.Options }

var (
	epochPlain = epochSizes{
		small: epoch.Options{Segment: 4, Block: 2, Cursors: 2, Serializable: ssi.Small()},
		roomy: epoch.Options{Segment: 64, Block: 8, Cursors: 2},
	}
	epochRecycle = epochSizes{
		usual: epoch.Options{Reclaim: epoch.Recycle},
		small: epoch.Options{Segment: 4, Block: 2, Cursors: 1, Fan: 2, Reclaim: epoch.Recycle,
			Serializable: ssi.Small()},
		roomy: epoch.Options{Segment: 64, Block: 8, Cursors: 2, Fan: 2, Reclaim: epoch.Recycle},
	}
	epochTSC = epochSizes{
		usual: epoch.Options{Clock: epoch.Hardware},
		small: epoch.Options{Segment: 4, Block: 2, Cursors: 2, Clock: epoch.Hardware, Serializable: ssi.Small()},
		roomy: epoch.Options{Segment: 64, Block: 8, Cursors: 2, Clock: epoch.Hardware},
	}
)

func (s epochSizes) tune(v *Variant, p parameter.Values) {
	with := func(o epoch.Options, most int) func() core.Manager {
		if block, ok := p["block"]; ok {
			o.Block = min(int(block), most)
		}
		if padding, ok := p["padding"]; ok {
			o.Unpadded = padding == 0
		}
		return func() core.Manager { return epoch.With(o) }
	}
	v.New = with(s.usual, math.MaxInt)
	v.small, v.roomy = with(s.small, parameter.MostExplored), with(s.roomy, parameter.MostExplored)
	if p["block"] == 1 {
		v.Price.Order = "real time"
	}
}
