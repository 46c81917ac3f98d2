package experiment

import (
	"math"
	"time"
)

// A point is the duration of n iterations, in nanoseconds.
type point struct{ n, took float64 }

// iterationsFor extrapolates from two samples to the count that takes the goal. It discounts a
// cost that is paid once, and follows a power law if an iteration costs more as they add up.
func iterationsFor(goal time.Duration, p, q point) float64 {
	mean := q.took / q.n
	if q.n <= p.n || q.took >= float64(goal) {
		return float64(goal) / mean
	}
	if mean > 1.5*p.took/p.n {
		power := min(math.Log(q.took/p.took)/math.Log(q.n/p.n), 3)
		return q.n * math.Pow(float64(goal)/q.took, 1/power)
	}
	slope := min(max((q.took-p.took)/(q.n-p.n), mean/4), mean)
	return q.n + (float64(goal)-q.took)/slope
}

// Limits of a long sample, in multiples of its intended length.
const mostTimed, mostUntimed = 2, 4

// calibrateLong chooses one count for both sides, from the short samples and a pilot of each. It
// aims at the full length on the faster side, within the limits on the slower one.
func (b *Subject) calibrateLong(run [2]sampler) error {
	l, short := &b.Long, float64(b.Iterations)
	var nanos [2]float64
	for side, samples := range bySide(complete(b.First)) {
		var times []float64
		for _, s := range samples {
			times = append(times, s.Nanoseconds)
		}
		nanos[side] = median(times)
	}
	slowest := max(nanos[A], nanos[B])
	if l.Needless = slowest*short >= 0.75*float64(l.Length); l.Needless {
		return nil
	}
	if b.ByTime {
		l.Iterations, l.Cost = b.Iterations, b.Cost+2*sliceCount*l.Length // package testing raises the count in steps
		return nil
	}
	pilot := math.Floor(min(5*short, max(2*short, float64(l.Length)/slowest), mostIterations))
	untimed := max(float64(b.Cost)/sliceCount-short*(nanos[A]+nanos[B])/2, 0) // of a short sample
	var full, untimedEach [2]float64
	limit := float64(mostIterations)
	for side := range run {
		s, err := run[side](int(pilot))
		if err != nil {
			return sideError{Side(side), err}
		}
		p, q := point{short, nanos[side] * short}, point{pilot, s.Nanoseconds * pilot}
		full[side], limit = iterationsFor(l.Length, p, q), min(limit, iterationsFor(mostTimed*l.Length, p, q))
		if extra := float64(s.wall) - q.took - untimed; extra > untimed { // less may be noise, or the other side's set-up
			untimedEach[side] = extra / max(pilot-short, 1)
			limit = min(limit, float64(mostUntimed*l.Length)/untimedEach[side])
		}
	}
	n := max(min(max(full[A], full[B]), limit), short)
	l.Iterations, l.Cost = int(math.Ceil(n)), 0
	for side := range run {
		l.Cost += 2 * time.Duration(untimed+n*untimedEach[side]+float64(l.Length)*n/full[side])
	}
	return nil
}

// longCost returns the expected duration of a long block.
func (b *Subject) longCost() time.Duration {
	if b.Long.Iterations == 0 {
		return b.Cost + sliceCount*b.Long.Length
	}
	return b.Long.Cost
}
