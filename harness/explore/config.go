package explore

import "xidlab/internal/sched"

type (
	// A Config says how to search. Its zero value is a complete search by [DPOR]. The main
	// fields are Strategy, Bound, Seed and MaxExecutions (0 for no limit).
	Config = sched.Config
	// A Strategy selects which schedules a search tries.
	Strategy = sched.Strategy
	// Stats counts the Executions of a search, and says whether it was Complete.
	Stats = sched.Stats
	// A Schedule holds the scheduler's decisions in one execution, such as which thread
	// runs next.
	Schedule = sched.Schedule
	// A Decision is an element of a Schedule.
	Decision = sched.Decision
	// An Event is a memory access in a [Report].
	Event = sched.Event
	// A Suspension stalls a Thread permanently, After a given number of accesses.
	Suspension = sched.Suspension
)

// The strategies.
const (
	DPOR   = sched.DPOR   // one execution for each order of dependent accesses
	DFS    = sched.DFS    // every schedule with at most Bound preemptions; negative for any number
	PCT    = sched.PCT    // random priorities, for bugs of depth Bound
	Random = sched.Random // a random thread at each access
)

// ParseSchedule reads the text of a Schedule, as in [Report.Schedule].
func ParseSchedule(text string) (Schedule, error) { return sched.ParseSchedule(text) }
