package stats

import "math"

// Lag1 returns the lag-1 autocorrelation of a series, from -1 to 1. It is about 0 if consecutive
// values are independent, and near 1 if the machine drifts slowly relative to the sampling interval.
// It is NaN for fewer than three values, or if all are equal.
//
// For n independent values, it lies within 2/sqrt(n) of 0 with probability 95 % (Bartlett 1946).
func Lag1(series []float64) float64 {
	if len(series) < 3 {
		return math.NaN()
	}
	mean := 0.0
	for _, x := range series {
		mean += x / float64(len(series))
	}
	own, next := 0.0, 0.0
	for i, x := range series {
		own += (x - mean) * (x - mean)
		if i > 0 {
			next += (x - mean) * (series[i-1] - mean)
		}
	}
	return next / own // 0/0 if all are equal
}

// Logs returns the natural logarithms of positive values. Sample times are skewed, and ratios are not
// symmetric; their logarithms are better behaved.
func Logs(values []float64) []float64 {
	logs := make([]float64, len(values))
	for i, x := range values {
		logs[i] = math.Log(x)
	}
	return logs
}
