package stats

import (
	"errors"
	"fmt"
	"math"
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
// The time per operation n/X(n) is linear in 1/Lambda, Sigma/Lambda and Kappa/Lambda. FitUSL solves a
// linear problem for each subset of these, so that a parameter whose optimum is 0 is exactly 0.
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
	for subset := 1; subset < 1<<3; subset++ { // of equal fits the simpler one stays
		if c, sse := fitTimes(threads, throughput, subset); min(c[0], c[1], c[2]) >= 0 && sse < least-1e-12*scale {
			least, best = sse, USL{Lambda: 1 / c[0], Sigma: c[1] / c[0], Kappa: c[2] / c[0], Points: len(threads)}
		}
	}
	best.Residual = math.Sqrt(least / float64(len(threads)-3))
	if math.IsInf(best.Lambda, 1) { // possible without a point at one thread
		return USL{}, fmt.Errorf("%w: the throughput falls too steeply", ErrNoScaling)
	}
	if best.Sigma >= 1 {
		return USL{}, fmt.Errorf("%w: sigma is %.2f, not below 1", ErrNoScaling, best.Sigma)
	}
	if off := best.Residual * float64(len(throughput)) / sum; !(off <= mostOff) {
		return USL{}, fmt.Errorf("%w: it is off by %.0f %% of the throughput", ErrNoScaling, 100*off)
	}
	return best, nil
}

// fitTimes fits n/X(n) = c[0] + c[1] (n-1) + c[2] n (n-1) with the coefficients whose bits are in subset. It
// returns the sum of the squared errors of X(n). The first round fits the measured times, weighted so that
// their errors count as errors of throughput. The others repeat that around the last fit (Gauss-Newton).
func fitTimes(threads, throughput []float64, subset int) (c [3]float64, sse float64) {
	times := make([]float64, len(threads))
	for i, n := range threads {
		times[i] = n / throughput[i]
	}
	for range 100 {
		var normal [3][4]float64 // the normal equations, each with its right side
		for i, n := range threads {
			slope := n / (times[i] * times[i])
			row := [4]float64{slope, slope * (n - 1), slope * n * (n - 1), 2*n/times[i] - throughput[i]}
			for j := range 3 {
				for k := range row {
					normal[j][k] += row[j] * row[k]
				}
			}
		}
		c, sse = solve(normal, subset), 0
		for i, n := range threads {
			times[i] = c[0] + c[1]*(n-1) + c[2]*n*(n-1)
			sse += math.Pow(throughput[i]-n/times[i], 2)
		}
	}
	return c, sse
}

// solve returns the unknowns in subset by Gauss-Jordan elimination. The others are 0.
func solve(equations [3][4]float64, subset int) (x [3]float64) {
	for j := range 3 {
		if subset>>j&1 == 0 {
			equations[j] = [4]float64{}
			equations[j][j] = 1
		}
		for i, row := range equations {
			for k := range row {
				if i != j {
					equations[i][k] -= row[j] / equations[j][j] * equations[j][k]
				}
			}
		}
	}
	for j, row := range equations {
		x[j] = row[3] / row[j]
	}
	return x
}
