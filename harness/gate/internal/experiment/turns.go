package experiment

import "slices"

const tookTurns = "contention was not measured: external load made its threads take turns; use a quieter machine"

// tookTurns records the load of a sample, and reports whether it kept the threads of b from running side by side.
// Idle time comes in ticks of 10 ms, so the recent samples must show that too. Every benchmark on several CPUs counts,
// because its goroutines may have started before it.
func (e *Experiment) tookTurns(b Benchmark, l load) bool {
	recent := &e.candidate(b).recent
	*recent = load{recent.available*3/4 + l.available, recent.external*3/4 + l.external, l.cpus}
	return b.CPUs > 1 && l.crowds(b.CPUs) && recent.crowds(b.CPUs)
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

// contendedCheck corrects what long blocks have made of a finding, if the threads took turns in some of them. They
// can then dispute a FAIL, but neither give nor confirm a PASS.
func contendedCheck(f finding, long []Block) finding {
	switch {
	case f.verdict != Pass || len(contended(long)) == len(valid(long)):
	case f.status == LongDecided:
		return finding{verdict: Inconclusive, status: LongDisputed, reason: tookTurns}
	default:
		f.status = LongUnchecked
	}
	return f
}
