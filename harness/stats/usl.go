package stats

import (
	"errors"
	"fmt"
	"math"

	"gonum.org/v1/gonum/optimize"
)

// A USL is a fit of the Universal Scalability Law (Gunther, Guerrilla Capacity
// Planning, 2007): with n threads the throughput is
//
//	X(n) = Lambda n / (1 + Sigma (n-1) + Kappa n (n-1))
type USL struct {
	Lambda float64 // throughput of one thread, in the unit of the throughputs
	Sigma  float64 // contention, from 0 to below 1: the serial fraction of the work
	Kappa  float64 // coherency, at least 0: the cost per pair of threads
	// Residual is the standard error of the residuals, in the unit of the
	// throughputs, with three parameters fitted.
	Residual float64
	Points   int // number of points fitted
}

// MinPoints is the minimum number of distinct thread counts for a fit: two more than the curve's three
// parameters.
const MinPoints = 5

// mostOff is by how much a curve may miss the points, as a share of their mean: of
// what rises faster than the threads, or falls off a cliff, there is a best fit too,
// but it says nothing. Noise of ten or fifteen percent is no reason to refuse.
const mostOff = 0.25

// The reasons why a fit can fail. Errors of [FitUSL] wrap one of these.
var (
	ErrFewPoints = errors.New("too few thread counts for a curve")
	ErrNoScaling = errors.New("the curve does not describe these points")
)

// At returns the fitted throughput of n threads.
func (u USL) At(n float64) float64 { return u.Lambda * n / denominator(n, u.Sigma, u.Kappa) }

// Peak returns the thread count with the highest throughput, and that throughput. If throughput
// rises with every added thread, it returns infinity and the throughput that the curve approaches.
func (u USL) Peak() (threads, throughput float64) {
	switch {
	case u.Kappa > 0:
		threads = max(math.Sqrt((1-u.Sigma)/u.Kappa), 1)
		return threads, u.At(threads)
	case u.Sigma > 0:
		return math.Inf(1), u.Lambda / u.Sigma
	}
	return math.Inf(1), math.Inf(1)
}

func denominator(n, sigma, kappa float64) float64 { return 1 + sigma*(n-1) + kappa*n*(n-1) }

// FitUSL fits the law to positive throughputs at thread counts of at least 1, by least squares under
// the constraints Sigma >= 0 and Kappa >= 0.
//
// It returns an error if there are fewer than [MinPoints] distinct thread counts, if the residuals
// exceed a quarter of the mean throughput, or if Sigma >= 1. Sigma >= 1 would put the peak below
// one thread; it occurs when throughput drops sharply from one thread to two, as with a contended
// cache line.
//
// Lambda is linear and is computed from Sigma and Kappa (variable projection, Golub and Pereyra 1973).
// These two are parameterized as squares and found by the Nelder-Mead method (1965) from several
// starting points. Each boundary is also searched, so that a parameter whose optimum is 0 is exactly
// 0.
func FitUSL(threads, throughput []float64) (USL, error) {
	different := map[float64]bool{}
	for i, n := range threads {
		if !(n >= 1) || !(throughput[i] > 0) || math.IsInf(n, 0) || math.IsInf(throughput[i], 0) {
			return USL{}, fmt.Errorf("%w: a throughput of %v with %v threads", ErrNoScaling, throughput[i], n)
		}
		different[n] = true
	}
	if len(different) < MinPoints {
		return USL{}, fmt.Errorf("%w: need at least %d, have %d", ErrFewPoints, MinPoints, len(different))
	}
	scale := 0.0 // of the errors, so that the search ends alike in any unit
	sum := 0.0
	for _, x := range throughput {
		sum += x
		scale += x * x
	}
	best := USL{}
	least := math.Inf(1)
	// From the corner to the plane: of equal fits the simpler one stays.
	for _, edge := range [][2]float64{{0, 0}, {1, 0}, {0, 1}, {1, 1}} {
		sigma, kappa := search(edge, func(sigma, kappa float64) float64 {
			_, sse := project(threads, throughput, sigma, kappa)
			return sse / scale
		})
		if lambda, sse := project(threads, throughput, sigma, kappa); sse < least-1e-12*scale {
			least = sse
			best = USL{Lambda: lambda, Sigma: sigma, Kappa: kappa, Points: len(threads)}
		}
	}
	best.Residual = math.Sqrt(least / float64(len(threads)-3))
	if best.Sigma >= 1 {
		return USL{}, fmt.Errorf("%w: sigma is %.2f, not below 1", ErrNoScaling, best.Sigma)
	}
	if off := best.Residual * float64(len(throughput)) / sum; !(off <= mostOff) {
		return USL{}, fmt.Errorf("%w: it is off by %.0f %% of the throughput", ErrNoScaling, 100*off)
	}
	return best, nil
}

// project returns the best lambda for the other two, and the sum of the squared
// errors.
func project(threads, throughput []float64, sigma, kappa float64) (lambda, sse float64) {
	xg, gg := 0.0, 0.0
	for i, n := range threads {
		g := n / denominator(n, sigma, kappa)
		xg += throughput[i] * g
		gg += g * g
	}
	lambda = xg / gg
	for i, n := range threads {
		d := throughput[i] - lambda*n/denominator(n, sigma, kappa)
		sse += d * d
	}
	return lambda, sse
}

// search minimises f over sigma and kappa, each free and at least 0 if it is 1 in
// free, otherwise 0.
func search(free [2]float64, f func(sigma, kappa float64) float64) (sigma, kappa float64) {
	var of []int // which of the two each coordinate is
	for i, is := range free {
		if is == 1 {
			of = append(of, i)
		}
	}
	at := func(x []float64) (p [2]float64) {
		for i, k := range of {
			p[k] = x[i] * x[i]
		}
		return p
	}
	if len(of) == 0 {
		return 0, 0
	}
	problem := optimize.Problem{Func: func(x []float64) float64 { p := at(x); return f(p[0], p[1]) }}
	settings := &optimize.Settings{Converger: &optimize.FunctionConverge{Relative: 1e-13, Iterations: 200}, FuncEvaluations: 10_000}
	least := math.Inf(1)
	for _, start := range [][2]float64{{0.3, 0.03}, {0.05, 0.003}, {0.9, 0.2}} { // roots of sigma and kappa
		x := make([]float64, len(of))
		for i, k := range of {
			x[i] = start[k]
		}
		// Whatever ended the search, it has a best point; the others compete.
		if found, err := optimize.Minimize(problem, x, settings, &optimize.NelderMead{SimplexSize: 0.05}); err == nil && found.F < least {
			p := at(found.X)
			least, sigma, kappa = found.F, p[0], p[1]
		}
	}
	return sigma, kappa
}
