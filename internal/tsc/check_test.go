package tsc

import (
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
)

// With one P, the threads of a pair alternate at their yields, whatever the load.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	m.Run()
}

// fakeMachine has one counter that advances with every reading, which each CPU sees
// through view. Its time limit never passes.
func fakeMachine(cpus int, view func(cpu int, now uint64) uint64) machine {
	var now atomic.Uint64
	m := machine{threads: 2, expired: func() bool { return false }}
	for cpu := range cpus {
		m.cpus = append(m.cpus, cpu)
	}
	m.runOn = func(cpu int, f func(read func() uint64)) error {
		f(func() uint64 { return view(cpu, 1<<40+now.Add(1)) })
		return nil
	}
	return m
}

func exact(_ int, now uint64) uint64 { return now }

func TestSynchronizedCountersNeedNoWait(t *testing.T) {
	for cpus := 1; cpus <= 3; cpus++ {
		if skew, err := fakeMachine(cpus, exact).check(); skew != 0 || err != nil {
			t.Errorf("%d CPUs: skew %d, error %v", cpus, skew, err)
		}
	}
}

func TestOneCPUNeedsOneThread(t *testing.T) {
	m := fakeMachine(1, exact)
	m.threads = 1
	if skew, err := m.check(); skew != 0 || err != nil {
		t.Errorf("skew %d, error %v", skew, err)
	}
}

func TestTiesNeedAWait(t *testing.T) {
	skew, err := fakeMachine(1, func(_ int, now uint64) uint64 { return now / 4 * 4 }).check()
	if skew == 0 || err != nil {
		t.Errorf("skew %d, error %v", skew, err)
	}
}

// The gaps bound an offset from both sides, however the threads are scheduled.
func TestGapsShowAnOffset(t *testing.T) {
	const offset = 1 << 20 // far above the latency of a fast round trip
	for ahead := range 2 {
		m := fakeMachine(2, func(cpu int, now uint64) uint64 {
			if cpu == ahead {
				return now + offset
			}
			return now
		})
		toAhead, fromAhead, err := m.measurePair([2]int{1 - ahead, ahead})
		if err != nil || toAhead <= offset || fromAhead >= 0 || fromAhead <= -offset {
			t.Errorf("CPU %d ahead: gaps %d and %d, error %v", ahead, toAhead, fromAhead, err)
		}
	}
}

func TestSkewOf(t *testing.T) {
	for _, c := range []struct {
		gaps []int64
		want uint64
	}{
		{[]int64{24, 24, 73, 269}, 0},
		{[]int64{24, 24, 0, 300}, 349},    // a tie between CPUs
		{[]int64{24, 24, -400, 600}, 649}, // an offset of 500 and a latency of 100
	} {
		if got, err := skewOf(c.gaps, 24); got != c.want || err != nil {
			t.Errorf("gaps %v: skew %d, error %v, want %d", c.gaps, got, err, c.want)
		}
	}
}

func TestRefusals(t *testing.T) {
	altered := func(change func(*machine)) machine {
		m := fakeMachine(2, exact)
		change(&m)
		return m
	}
	// after returns a time limit that passes with call n+1 of runOn.
	after := func(m *machine, n int32) func() bool {
		var calls atomic.Int32
		runOn := m.runOn
		m.runOn = func(cpu int, f func(func() uint64)) error { calls.Add(1); return runOn(cpu, f) }
		return func() bool { return calls.Load() > n }
	}
	for want, m := range map[string]machine{
		"went backwards":         fakeMachine(1, func(_ int, now uint64) uint64 { return now ^ 2 }),
		"does not advance":       fakeMachine(1, func(int, uint64) uint64 { return 7 }),
		"may differ by":          fakeMachine(3, func(cpu int, now uint64) uint64 { return now + uint64(cpu/2)<<20 }),
		"GOMAXPROCS=1":           altered(func(m *machine) { m.threads = 1 }),
		"CPU 0 was not measured": altered(func(m *machine) { m.expired = func() bool { return true } }),
		"and 1 was not measured": altered(func(m *machine) { m.expired = after(m, 2) }),
		"cannot pin": altered(func(m *machine) { // one thread of the pair, while the other waits
			var calls atomic.Int32
			runOn := m.runOn
			m.runOn = func(cpu int, f func(func() uint64)) error {
				if calls.Add(1) == 4 {
					return errors.New("cannot pin")
				}
				return runOn(cpu, f)
			}
		}),
	} {
		if _, err := m.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestTournament(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 7, 192} {
		rounds := tournament(fakeMachine(n, exact).cpus)
		met, total := map[[2]int]bool{}, 0
		for _, round := range rounds {
			busy := map[int]bool{}
			for _, p := range round {
				busy[p[0]], busy[p[1]] = true, true
				met[[2]int{min(p[0], p[1]), max(p[0], p[1])}] = true
			}
			if total += len(round); len(busy) != 2*len(round) {
				t.Errorf("%d CPUs: one occurs twice in %v", n, round)
			}
		}
		if want := n * (n - 1) / 2; len(met) != want || total != want || len(rounds) > n {
			t.Errorf("%d CPUs: %d pairs, %d different, in %d rounds", n, total, len(met), len(rounds))
		}
	}
}
