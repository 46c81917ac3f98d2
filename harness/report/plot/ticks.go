package plot

import (
	"math"
	"strconv"

	"xidlab/internal/format"

	gonum "gonum.org/v1/plot"
)

// linearTicks divides an axis from 0 into 4 to 8 round steps.
type linearTicks struct{ text func(float64) string }

func (l linearTicks) Ticks(lo, hi float64) []gonum.Tick {
	step := niceStep((hi - lo) / 8)
	var ticks []gonum.Tick
	for i := math.Ceil(lo / step); i*step <= hi*(1+1e-9); i++ {
		ticks = append(ticks, gonum.Tick{Value: i * step, Label: l.text(i * step)})
	}
	return ticks
}

// niceStep rounds up to 1, 2 or 5 times a power of ten.
func niceStep(x float64) float64 {
	if !(x > 0) {
		return 1
	}
	decade := math.Pow(10, math.Floor(math.Log10(x)))
	for _, m := range []float64{1, 2, 5} {
		if x <= m*decade*(1+1e-9) {
			return m * decade
		}
	}
	return 10 * decade
}

// logTicks labels a logarithmic axis: powers of ten, or 1-2-5 where there are few of
// those, every second or third power where there are many.
type logTicks struct{ text func(float64) string }

// denseDecades is the range below which 2 and 5 are labelled too.
const denseDecades = 2.2

func (l logTicks) Ticks(lo, hi float64) []gonum.Tick {
	decades := math.Log10(hi / lo)
	dense, step := decades < denseDecades, int(decades/7)+1
	var ticks []gonum.Tick
	for e := int(math.Floor(math.Log10(lo))); e <= int(math.Ceil(math.Log10(hi))); e++ {
		for m := 1; m <= 9; m++ {
			v := float64(m) * math.Pow10(e)
			if v < lo*(1-1e-9) || v > hi*(1+1e-9) {
				continue
			}
			label := ""
			if m == 1 && e%step == 0 || dense && (m == 2 || m == 5) {
				label = l.text(v)
			}
			ticks = append(ticks, gonum.Tick{Value: v, Label: label})
		}
	}
	return ticks
}

// duration writes nanoseconds with the unit that makes them short.
func duration(ns float64) string {
	x, unit := format.Duration(ns)
	return format.Significant(x, 3) + " " + unit
}

// apartTicks are those of a logarithmic axis with a place apart for 0.
type apartTicks struct {
	logTicks
	zero float64
}

func (a apartTicks) Ticks(lo, hi float64) []gonum.Tick {
	ticks := []gonum.Tick{{Value: a.zero, Label: "0"}}
	for _, t := range a.logTicks.Ticks(lo, hi) {
		if t.Value > a.zero*2 {
			ticks = append(ticks, t)
		}
	}
	return ticks
}

// plain writes a figure with about three digits, and no exponent.
func plain(x float64) string {
	switch a := math.Abs(x); {
	case a == 0:
		return "0"
	case a >= 1e12:
		return strconv.FormatFloat(x, 'g', 3, 64)
	case a >= 100:
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return format.Significant(x, 3)
}
