package gate

import "slices"

const tookTurns = "contention was not measured: external load made its threads take turns; use a quieter machine"

// parallel reports whether b may run threads side by side. Only a trace rules that out.
func (e *Experiment) parallel(b Benchmark) bool {
	c, started := e.candidate(b), e.facts(b.Package).goroutines
	return b.CPUs > 1 && (started == nil || c.concurrent || c.untraced || started[function(b.Bench)].starts)
}

// tookTurns records the load of a sample, and reports whether it kept the threads of b from running side by side.
// Idle time comes in ticks of 10 ms, so the recent samples must show that too.
func (e *Experiment) tookTurns(b Benchmark, l load) bool {
	recent := &e.candidate(b).recent
	*recent = load{recent.available*3/4 + l.available, recent.external*3/4 + l.external, l.cpus}
	return e.parallel(b) && l.crowds(b.CPUs) && recent.crowds(b.CPUs)
}

// contended returns the valid blocks in which the threads ran side by side.
func contended(blocks []Block) []Block {
	return slices.DeleteFunc(valid(blocks), func(b Block) bool {
		return slices.ContainsFunc(b.Slices, func(s Slice) bool { return s.TookTurns })
	})
}

// contendedPass returns the verdict for blocks that pass as a whole. Threads that take turns never wait for each
// other's locks or cache lines, so the other blocks must pass by themselves.
func (r Rule) contendedPass(blocks []Block) Verdict {
	all, own := len(valid(blocks)), r.Tally(new(Report).clean(contended(blocks)))
	switch {
	case own.ForPass >= sufficient:
		return Pass
	case all >= r.Blocks, all >= ampleBlocks && all > (1+mostDropped)*own.N:
		return Inconclusive
	}
	return Undecided
}
