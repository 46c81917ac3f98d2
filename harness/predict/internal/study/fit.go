package study

import (
	"context"
	"fmt"
	"math"
	"strconv"
)

// A lossFunc returns the loss of the current parameters. It may stop early, with a partial sum,
// once that has reached limit.
type lossFunc func(limit float64) float64

// search is minimize for a loss with local minima. It starts from the best of all assignments
// of the values to the parameters.
func search(ctx context.Context, params []*float64, values []float64, loss lossFunc) {
	assign := func(n int) {
		for _, p := range params {
			*p, n = values[n%len(values)], n/len(values)
		}
	}
	best, least := 0, math.Inf(1)
	for n := range int(math.Pow(float64(len(values)), float64(len(params)))) {
		if assign(n); ctx.Err() == nil {
			if l := loss(least); l < least {
				best, least = n, l
			}
		}
	}
	assign(best)
	minimize(ctx, params, 1.04, loss)
}

// minimize changes positive parameters to lower a loss. It is a compass search on their
// logarithms, which needs no gradient and tolerates the steps in a simulation's results.
// It ends with a call of loss on the best parameters.
func minimize(ctx context.Context, params []*float64, finest float64, loss lossFunc) {
	best := loss(math.Inf(1))
	tried := map[string]bool{pointKey(params): true} // none of these can lower best again
	for step := math.Sqrt2; step >= finest && ctx.Err() == nil; {
		improved := false
		for _, p := range params {
			for _, factor := range []float64{step, 1 / step} {
				old := *p
				*p = significant(min(max(old*factor, minParameter), maxParameter))
				if key := pointKey(params); !tried[key] {
					tried[key] = true
					if l := loss(best); l < best {
						best, improved = l, true
						break
					}
				}
				*p = old
			}
		}
		if !improved {
			step = math.Sqrt(step)
		}
	}
	loss(math.Inf(1))
}

// The range of a fitted time, in nanoseconds.
const minParameter, maxParameter = 0.001, 1e6

// significant rounds to three digits, so that a fitted profile is short and repeats exactly.
func significant(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64) // it was just formatted
	return rounded
}

func pointKey(params []*float64) (key string) {
	for _, p := range params {
		key += fmt.Sprintln(*p)
	}
	return key
}

// misfit is the squared logarithm of a ratio.
func misfit(a, b float64) float64 {
	d := math.Log(a / b)
	return d * d
}
