package explore

import "xidlab/internal/sched"

// A Config says how to search. Its zero value is a complete search by [DPOR]. The main
// fields are Strategy, Bound, Seed and MaxExecutions (0 for no limit).
type Config = sched.Config

// DPOR is the strategy with one execution for each order of dependent accesses.
const DPOR = sched.DPOR
