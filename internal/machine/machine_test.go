package machine

//ci:skip-package race

import (
	"errors"
	"flag"
	"math"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/test/mutationtest"
)

// testProfile has two sockets of four cores.
func testProfile() evidence.Profile {
	return evidence.Profile{
		Name: "test", Levels: []evidence.CoreGroup{{Cores: 4, Transfer: 40}, {Cores: 8, Transfer: 200}},
		Hold: 1, Share: 20, Spin: 100, Signal: 1000, Wake: 20_000, Switch: 2000, Yield: 100, Counter: 25,
		Costs: evidence.Work{Op: 1, Call: 1, Atomic: 5, Line: 1, Alloc: 1, AllocLine: 1, Map: 1}, Band: 2,
	}
}

var testLimits = Limits{Time: 1e7, Events: 60_000, Memory: 1}

// A ledger is an Account with one entry.
type ledger struct{ transfers, stall float64 }

func (l *ledger) Charge(_ Place, transfers int, stall float64) {
	l.transfers += float64(transfers)
	l.stall += stall
}

func newPlace() Place { return Place{Line: new(Line), Account: new(ledger)} }

func run(t *testing.T, p evidence.Profile, cores int, step func(*Core)) Result {
	t.Helper()
	r, err := New(p, cores, 1).Run(testLimits, func(c *Core) int {
		step(c)
		return 1
	})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func near(t *testing.T, what string, got, want float64) {
	t.Helper()
	if !(math.Abs(got-want) <= 0.05*want) {
		t.Errorf("%s is %.4g, want %.4g", what, got, want)
	}
}

func TestPrivateLinesScale(t *testing.T) {
	places := make([]Place, 8)
	for i := range places {
		places[i] = newPlace()
	}
	r := run(t, testProfile(), len(places), func(c *Core) {
		c.Update(places[c.ID])
		c.Execute(3, 2)
	})
	near(t, "the time per op", r.Time/r.Units, 10.0/8)
	if want := (evidence.Work{Op: 3, Call: 2, Atomic: 1}); r.Work != want {
		t.Errorf("the work per op is %+v, want %+v", r.Work, want)
	}
}

func TestWritersQueue(t *testing.T) {
	p := newPlace()
	r := run(t, testProfile(), 4, func(c *Core) {
		c.Update(p)
		c.Delay(10)
	})
	account := p.Account.(*ledger)
	near(t, "the time per op", r.Time/r.Units, 40/2+5)
	near(t, "transfers per op", account.transfers/r.Units, 1)
	near(t, "the share of waiting", account.stall/(4*r.Time), 1-15.0/100)
}

func TestHoldBatchesATightLoop(t *testing.T) {
	profile, p := testProfile(), newPlace()
	profile.Hold = 100
	r := run(t, profile, 4, func(c *Core) { c.Update(p) })
	near(t, "ops per transfer", r.Units/p.Account.(*ledger).transfers, 100/5+0.5)
}

func TestSocketsAreFartherApart(t *testing.T) {
	for other, latency := range map[int]float64{1: 40, 4: 200} {
		p, next := newPlace(), 0
		r, _ := New(testProfile(), 8, 1).Run(testLimits, func(c *Core) int {
			if c.Delay(500); c.ID != next {
				return 0
			}
			c.Update(p)
			next = other - next
			return 1
		})
		near(t, "the stall", p.Account.(*ledger).stall/r.Units, latency)
	}
}

func TestReadersShareUntilAWrite(t *testing.T) {
	p := newPlace()
	r, _ := New(testProfile(), 4, 1).Run(testLimits, func(c *Core) int {
		if c.ID > 0 {
			c.Load(p, true)
			c.Delay(50)
			return 0
		}
		c.Delay(2000)
		c.Update(p)
		return 1
	})
	near(t, "transfers per write", p.Account.(*ledger).transfers/r.Units, 1+3)
}

func TestOnlyAnAtomicWaitsForAStore(t *testing.T) {
	for _, drain := range []bool{false, true} {
		p, own := newPlace(), []Place{newPlace(), newPlace()}
		r := run(t, testProfile(), 2, func(c *Core) {
			if c.Store(p); drain {
				c.Update(own[c.ID])
			}
			c.Delay(1000)
		})
		if stall := p.Account.(*ledger).stall / r.Units; drain != (stall > 20) || !drain && stall > 0 {
			t.Errorf("with an atomic %v, a store stalls for %.1f ns", drain, stall)
		}
	}
}

func TestScansArePrefetched(t *testing.T) {
	scan := func(stride uint64) (stall float64) {
		m := New(testProfile(), 2, 1)
		m.Run(Limits{1e4, 1e3, 1}, func(c *Core) int {
			from := c.now
			for i := range uint64(100) {
				l := &Line{Seq: 1 + i*stride}
				l.Own(m.cores[1-c.ID])
				c.Load(Place{Line: l}, false)
			}
			stall = (c.now - from) / 100
			return 1
		})
		return stall
	}
	near(t, "a random miss", scan(7), 40)
	near(t, "a sequential miss", scan(1), (2*40+98*40.0/prefetchDepth)/100)
}

func TestSpinningCountsAsWaiting(t *testing.T) {
	for _, spinning := range []bool{true, false} {
		p := newPlace()
		r := run(t, testProfile(), 2, func(c *Core) {
			if c.ID == 0 {
				c.Delay(5000)
				c.Update(p)
				return
			}
			if c.Load(p, true); !spinning {
				c.Progress()
			}
			c.Delay(10)
		})
		if share := p.Account.(*ledger).stall / r.Time; spinning && math.Abs(share-1) > 0.1 || !spinning && share > 0.1 {
			t.Errorf("spinning %v: core 1 waits for %.2f of the time", spinning, share)
		}
	}
}

func TestOnlyBackingOffCountsAsWaiting(t *testing.T) {
	for _, retries := range []bool{true, false} {
		p := newPlace()
		r := run(t, testProfile(), 1, func(c *Core) {
			c.Progress()
			c.Update(p)
			if c.Sleep(1000); retries {
				c.Update(p)
			}
		})
		if share := p.Account.(*ledger).stall / r.Time; retries != (share > 0.9) || !retries && share > 0 {
			t.Errorf("retries %v: waits for %.2f of the time", retries, share)
		}
	}
}

func TestDrift(t *testing.T) {
	r, _ := New(testProfile(), 1, 1).Run(Limits{8e6, 1e9, 1}, func(c *Core) int {
		if c.Delay(10); c.now < 5e6 {
			return 3
		}
		return 1
	})
	near(t, "the late rate", r.Late, 0.5)
}

// Steps that are long compared to the window count by their share in it.
func TestLongSteps(t *testing.T) {
	r, _ := New(testProfile(), 8, 1).Run(Limits{1e6, 1e9, 1}, func(c *Core) int {
		for range 3000 {
			c.Delay(100)
		}
		return 3
	})
	near(t, "the rate", r.Rate(), 8*1e4)
}

func TestMemoryLimitMarksTheResult(t *testing.T) {
	for bytes, want := range map[uintptr]bool{0: false, 1000: true} {
		m := New(testProfile(), 2, 1)
		r, _ := m.Run(Limits{1e7, 1e5, 1e6}, func(c *Core) int {
			m.Allocate(bytes)
			c.Delay(10)
			return 1
		})
		if r.Short != want {
			t.Errorf("%d bytes in a step: %+v", bytes, r)
		}
	}
}

func TestSeedDeterminesTheResult(t *testing.T) {
	result := func(seed uint64) Result {
		m := Mutex{At: newPlace()}
		r, _ := New(testProfile(), 8, seed).Run(testLimits, func(c *Core) int {
			m.Lock(c)
			m.Unlock(c)
			return 1
		})
		return r
	}
	if a, b, other := result(1), result(1), result(2); a != b || a == other {
		t.Errorf("seed 1 gives %+v and %+v, seed 2 %+v", a, b, other)
	}
}

func TestDeadlock(t *testing.T) {
	locks := []*Mutex{{At: newPlace()}, {At: newPlace()}}
	_, err := New(testProfile(), 2, 1).Run(testLimits, func(c *Core) int {
		locks[c.ID].Lock(c)
		c.Delay(2000)
		locks[1-c.ID].Lock(c)
		return 1
	})
	if !errors.Is(err, ErrDeadlock) {
		t.Errorf("got %v", err)
	}
}

func TestEndlessStep(t *testing.T) {
	m := New(testProfile(), 1, 1)
	_, err := m.Run(testLimits, func(c *Core) int {
		for {
			m.Count(1000)
			c.Delay(1)
		}
	})
	if !errors.Is(err, ErrStuck) {
		t.Errorf("got %v", err)
	}
}

func TestProfileCheck(t *testing.T) {
	for want, change := range map[string]func(*evidence.Profile){
		`"name"`:     func(p *evidence.Profile) { p.Name = "" },
		`"levels"`:   func(p *evidence.Profile) { p.Levels = nil },
		`4 "cores"`:  func(p *evidence.Profile) { p.Levels[1].Cores = 4 },
		"at most":    func(p *evidence.Profile) { p.Levels[1].Cores = evidence.MaxCores + 1 },
		`"transfer"`: func(p *evidence.Profile) { p.Levels[0].Transfer = math.NaN() },
		`"op" is 0`:  func(p *evidence.Profile) { p.Costs.Op = 0 },
		`"band"`:     func(p *evidence.Profile) { p.Band = 0.5 },
	} {
		p := testProfile()
		if change(&p); p.Check() == nil || !strings.Contains(p.Check().Error(), want) {
			t.Errorf("got %v, want %s", p.Check(), want)
		}
	}
}

var runMutants = flag.Bool("mutants", false, "build the mutants, and check that the tests kill them")

// Without -mutants, this only checks that the edits apply.
func TestMutants(t *testing.T) {
	if p := mutationtest.Mutate(t, ".", "machine.mutants"); *runMutants {
		p.Kill(t, "Test(Writers|Readers|OnlyAn|Long|Mutex|RWMutex|Woken).*")
	}
}
