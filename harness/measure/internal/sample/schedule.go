package sample

import (
	"slices"
	"time"

	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

const (
	// targetWindow is short, so that the samples of a pair see the same machine.
	// Windows differ from it only when the number of rounds cannot follow the budget.
	targetWindow         = 10 * time.Millisecond
	minWindow, maxWindow = 5 * time.Millisecond, 250 * time.Millisecond

	minSlices, maxSlices = 3, 100
	// With rankingRounds, package verdict can rank ten variants on each workload.
	// Windows shrink before the rounds fall below it.
	rankingRounds = 18
	// From ampleRounds on, the rows of other modes get an interval too.
	ampleRounds = 40
)

// A priority decides how many samples the rows of a group get.
type priority int

const (
	headline   priority = iota // headline mode, fewest and most threads
	supporting                 // its other thread counts, and the reference rows
	otherMode
)

// A task is the schedule's record of one group.
type task struct {
	group
	priority priority
	crowded  bool          // more threads than CPUs
	extras   []kind        // latency and response samples still to take
	taken    int           // throughput samples of each row
	overhead time.Duration // expected per sample, beside ramp and window
}

// A schedule divides the budget among the samples. A headline row gets one sample
// in each round; the fewer samples of other rows are spread over the rounds. The
// schedule sees only elapsed time, never a result, so stopping biases no interval.
type schedule struct {
	cfg    *Config
	tasks  []*task
	end    time.Time
	rounds int
	base   time.Duration // window of a throughput sample
	done   int           // samples
}

func newSchedule(cfg *Config, groups []group, now time.Time) *schedule {
	s := &schedule{cfg: cfg, end: now.Add(cfg.Budget)}
	for _, g := range groups {
		c := g[0]
		threads := c.row.Threads
		t := &task{group: g, priority: supporting, crowded: len(cfg.CPUs) > 0 && threads > len(cfg.CPUs), overhead: c.expectedOverhead()}
		switch {
		case c.manager == nil:
		case c.mode != cfg.Headline():
			t.priority = otherMode
		case fixedWorkers(c.load) > 0 || threads == slices.Min(cfg.Threads) || threads == slices.Max(cfg.Threads):
			t.priority = headline
		}
		if g.sampled(cfg) {
			switch {
			case c.precise:
				t.extras = cfg.extras(cfg.ResponseSamples)
			case cfg.covers(cfg.Modes[0], c.mode):
				t.extras = cfg.extras(responseRounds)
			default:
				t.extras = cfg.extras(0)
			}
		}
		t.taken = c.rounds
		for _, c := range g {
			t.taken = min(t.taken, c.rounds) // after a resume, a row without samples is tried again
		}
		s.tasks = append(s.tasks, t)
	}
	s.plan(now)
	return s
}

// expectedOverhead stands in until a sample of the row has been timed.
func (c *cell) expectedOverhead() time.Duration {
	const perThread, perGoroutine, perRow = 200 * time.Microsecond, 30 * time.Microsecond, 170 * time.Nanosecond
	overhead := 2*time.Millisecond + time.Duration(c.row.Threads)*perThread
	if l, ok := c.load.(interface{ Rows() int }); ok {
		overhead = 2*time.Millisecond + time.Duration(c.row.Threads)*perGoroutine + time.Duration(l.Rows())*perRow
	}
	if c.mode.GC != GCBallast {
		overhead += 8 * time.Millisecond
	}
	return overhead
}

// Headline returns the mode that gets most of the budget.
func (c *Config) Headline() Mode {
	return slices.MaxFunc(c.Modes, func(a, b Mode) int {
		return measured.ModeRank(a.Pinned != c.unpinned, string(a.GC)) - measured.ModeRank(b.Pinned != c.unpinned, string(b.GC))
	})
}

// extras lists the samples that follow the rounds, in order. Each rate gets so many responses.
func (c *Config) extras(responses int) []kind {
	kinds := []kind{{sample: sampleEvery}}
	if c.Paced {
		kinds[0].sample = 1
	}
	for i := 0; i < responses && len(c.Rates) > 0; i++ {
		for _, rate := range append([]float64{closed}, c.Rates...) {
			kinds = append(kinds, kind{respond: true, rate: rate})
		}
	}
	if c.Into != nil {
		return slices.DeleteFunc(kinds, func(k kind) bool { return k.rate == closed })
	}
	return kinds
}

// bounds returns the fewest and the most rounds.
func (s *schedule) bounds() (least, most int) {
	switch {
	case s.cfg.Slices > 0:
		return s.cfg.Slices, s.cfg.Slices
	case s.cfg.Paced:
		return minSlices, minSlices
	case s.cfg.MinRounds > 0:
		return s.cfg.MinRounds, maxSlices
	}
	return stats.Need(stats.DefaultConfidence), maxSlices
}

// wanted returns how many throughput samples each row of t gets in all.
func (s *schedule) wanted(t *task) int {
	least, most := s.bounds()
	switch {
	case least == most, t.priority == headline:
		return s.rounds
	case t.priority == supporting:
		return max(s.rounds/4, stats.Need(stats.DefaultConfidence))
	case s.rounds >= ampleRounds:
		return stats.Need(stats.DefaultConfidence)
	}
	return minSlices
}

// due reports whether t gets a sample in a round. All do in the first. If the
// number of rounds shrinks, rows catch up in rounds beyond it.
func (s *schedule) due(t *task, round int) bool {
	wanted := s.wanted(t)
	return t.taken < wanted && t.taken*s.rounds <= round*wanted
}

// unfinished reports whether any throughput sample is missing.
func (s *schedule) unfinished() bool {
	return slices.ContainsFunc(s.tasks, func(t *task) bool { return t.taken < s.wanted(t) })
}

// plan fits the number of rounds, or else the window, to the time that is left.
func (s *schedule) plan(now time.Time) {
	fits := func() bool {
		return s.left() <= s.end.Sub(now)
	}
	least, most := s.bounds()
	for _, t := range s.tasks {
		if t.priority == headline {
			least = max(least, t.taken) // completes a round that was interrupted
		}
	}
	s.base, s.rounds = targetWindow, max(least, most)
	if s.cfg.Into != nil {
		s.base = minWindow // these samples are long already, so more of them help most
	}
	for s.rounds > max(least, rankingRounds) && !fits() {
		s.rounds--
	}
	if s.rounds < most && fits() {
		return
	}
	s.base = max(s.cfg.Budget, minWindow)
	for s.base > minWindow && !fits() {
		s.base = max(s.base*19/20, minWindow)
	}
	for s.rounds > least && !fits() {
		s.rounds--
	}
}

// window returns the length of t's samples of a kind.
func (s *schedule) window(t *task, k kind) time.Duration {
	weight := time.Duration(1)
	_, long := t.group[0].load.(interface{ LongSamples() })
	switch {
	case s.cfg.Paced && t.group[0].manager != nil:
		return s.base // reaches as far into the trace as the budget allows
	case k.respond || t.crowded || long:
		weight = 8 // spans several time slices of the Go scheduler
	case k.sample > 0 && t.priority == headline:
		weight = 4 // enough calls for the tail
	}
	window := min(weight*min(s.base, maxWindow), maxWindow)
	if k.sample == 0 {
		window = max(window, hold(t.group[0].load))
	}
	// After the window, each worker ends its step. The rates of the workers add up to too much if that takes as long.
	if l, ok := t.group[0].load.(interface{ Work() time.Duration }); ok && t.crowded {
		window = max(window, 4*l.Work()*time.Duration(t.group[0].row.Threads)/time.Duration(len(s.cfg.CPUs)))
	}
	if long && t.crowded { // likewise for the steps of the store itself
		further := time.Duration(t.group[0].row.Threads - usualWorkers)
		window = max(window, further*turnsOfWorker/time.Duration(len(s.cfg.CPUs)))
	}
	return window
}

// A usual window is long enough for usualWorkers on the store. Each further worker gets time for about ten steps.
const usualWorkers, turnsOfWorker = 256, 500 * time.Microsecond

// ramp goes before the window. It must be long enough for caches and branch
// predictors, and for workers that wake late.
func ramp(window time.Duration) time.Duration {
	return min(max(window/8, time.Millisecond), maxWindow/8)
}

// did records that one sample of each row of t took so long together.
func (s *schedule) did(t *task, k kind, took time.Duration) {
	s.done += len(t.group)
	if k.special() {
		t.extras = t.extras[1:]
		return
	}
	window := s.window(t, k)
	t.taken++
	t.overhead = (t.overhead + max(took/time.Duration(len(t.group))-window-ramp(window), 0)) / 2
}

// left returns the expected duration of the samples still to take.
func (s *schedule) left() (duration time.Duration) {
	for _, t := range s.tasks {
		add := func(n int, k kind) {
			window := s.window(t, k)
			duration += time.Duration(n*len(t.group)) * (t.overhead + ramp(window) + window)
		}
		add(max(s.wanted(t)-t.taken, 0), kind{})
		for _, k := range t.extras {
			add(1, k)
		}
	}
	return duration
}

// FullBudget returns the smallest [Config.Budget] with which the benchmark cases of the headline
// mode are expected to get their maximum number of samples. A larger budget makes each sample
// longer.
func FullBudget(cfg Config) time.Duration {
	s := newSchedule(&cfg, plan(&cfg), time.Time{})
	_, s.rounds = s.bounds()
	s.base = targetWindow
	return s.left()
}

// LeastBudget returns how long the fewest and shortest samples of cfg are expected to take. [Measure] exceeds a
// smaller [Config.Budget].
func LeastBudget(cfg Config) time.Duration {
	cfg.Budget = 0
	return newSchedule(&cfg, plan(&cfg), time.Time{}).left()
}
