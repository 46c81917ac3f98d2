package tsc

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
)

// maxSkew is the largest skew that is accepted. A caller waits that many ticks per reading.
const maxSkew = 1 << 13

// A machine is what the check measures. Tests supply their own.
type machine struct {
	cpus    []int
	threads int // that can run at once

	// runOn calls f on the CPU, with a function that reads its counter. The calling
	// goroutine must end afterwards.
	runOn func(cpu int, f func(read func() uint64)) error

	expired func() bool // the time limit has passed
}

var checkOnce = sync.OnceValues(func() (uint64, error) {
	m, err := thisMachine()
	if err != nil {
		return 0, err
	}
	return m.check()
})

// check measures gaps: the later reading minus the earlier one, on each CPU and in both
// directions between all pairs. A gap is the counters' offset plus a latency.
func (m machine) check() (skew uint64, err error) {
	if len(m.cpus) > 1 && m.threads < 2 {
		return 0, errors.New("the skew between CPUs cannot be measured with GOMAXPROCS=1")
	}
	var resolution int64
	var gaps []int64
	for _, cpu := range m.cpus {
		gap, step, err := m.measureCPU(cpu)
		if err != nil {
			return 0, err
		}
		gaps, resolution = append(gaps, gap), max(resolution, step)
	}
	for _, round := range tournament(m.cpus) {
		for pairs := range slices.Chunk(round, m.threads/2) {
			found, err := m.measurePairs(pairs)
			if err != nil {
				return 0, err
			}
			gaps = append(gaps, found...)
		}
	}
	return skewOf(gaps, resolution)
}

// skewOf returns the skew, given the smallest gap of each CPU and each direction.
//
// If all gaps are positive, the latencies hide the offsets, and the skew is 0. That is
// evidence, not proof. Otherwise the skew is a bound on the offsets: none exceeds the
// smallest gap in its direction by more than the counters' resolution.
func skewOf(gaps []int64, resolution int64) (uint64, error) {
	if slices.Min(gaps) > 0 {
		return 0, nil
	}
	skew := uint64(slices.Max(gaps) + 2*resolution + 1)
	if skew > maxSkew {
		return 0, fmt.Errorf("the time stamp counters may differ by %d ticks; the limit is %d", skew, maxSkew)
	}
	return skew, nil
}

// measureCPU returns the smallest gap between successive readings on one CPU, and the
// smallest positive one.
func (m machine) measureCPU(cpu int) (gap, step int64, err error) {
	const readings = 1024
	if m.expired() {
		return 0, 0, fmt.Errorf("the time stamp counter of CPU %d was not measured in time: the machine is too busy", cpu)
	}
	gap, step = math.MaxInt64, math.MaxInt64
	var wg sync.WaitGroup
	wg.Go(func() {
		err = m.runOn(cpu, func(read func() uint64) {
			last := read()
			for range readings {
				now := read()
				d := int64(now - last)
				gap, last = min(gap, d), now
				if d > 0 {
					step = min(step, d)
				}
			}
		})
	})
	wg.Wait()
	switch {
	case err != nil:
	case gap < 0:
		err = fmt.Errorf("the time stamp counter of CPU %d went backwards", cpu)
	case step == math.MaxInt64:
		err = fmt.Errorf("the time stamp counter of CPU %d does not advance", cpu)
	}
	return gap, step, err
}

// measurePairs measures disjoint pairs at once, and returns two gaps for each.
func (m machine) measurePairs(pairs [][2]int) ([]int64, error) {
	gaps, errs := make([]int64, 2*len(pairs)), make([]error, len(pairs))
	var wg sync.WaitGroup
	for i, pair := range pairs {
		wg.Go(func() { gaps[2*i], gaps[2*i+1], errs[i] = m.measurePair(pair) })
	}
	wg.Wait()
	return gaps, cmp.Or(errs...)
}

// tournament returns all pairs of CPUs, in rounds in which no CPU occurs twice. An odd
// number of CPUs takes as many rounds; an even number one fewer.
func tournament(cpus []int) (rounds [][][2]int) {
	if len(cpus) < 2 {
		return nil
	}
	n := (len(cpus) - 1) | 1 // the circle method: these rotate, and the last of an even number stays
	for r := range n {
		var round [][2]int
		if n < len(cpus) {
			round = append(round, [2]int{cpus[r], cpus[n]})
		}
		for i := 1; i <= n/2; i++ {
			round = append(round, [2]int{cpus[(r+i)%n], cpus[(r+n-i)%n]})
		}
		rounds = append(rounds, round)
	}
	return rounds
}
