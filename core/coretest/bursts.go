package coretest

import (
	"math/rand/v2"
	"slices"
)

// motifs are short sequences that fill or drain one of a manager's structures when they are repeated.
var motifs = [][]byte{
	{opBegin}, {opCommit}, {opRollback}, {opAllocate}, {opBegin, opRollback}, {opBegin, opBegin, opGroup},
	{opRetain, opAllocate}, {opRelease}, {opRelease, opAllocate}, {opRetainSnapshot, opRelease},
	{opAllocate, opPin}, {opBegin, opRollback, opPin}, {opUnpin},
	{opBegin, opRollback, opPrune}, {opBegin, opRollback, opRetain, opPrune}, {opBegin, opRollback, opRetain, opPrune, opRelease},
	{opObserve, opSnapshot},
}

// generateBursts returns a program that consists of bursts, each of which repeats one motif. Such a
// program crosses size thresholds in both directions, which a random walk of the same length rarely does.
func generateBursts(seed uint64) []op {
	r := rand.New(rand.NewPCG(seed, 0xb0457))
	prog := []op{{code: opSnapshot}}
	for len(prog) < longestProgram {
		motif := slices.Clone(motifs[r.IntN(len(motifs))])
		if r.IntN(2) == 0 {
			motif = append(motif, byte(r.IntN(opAudit)))
		}
		// Each operation of the motif picks the same element every time, the next one, or any.
		first, step := make([]byte, len(motif)), make([]int, len(motif))
		for i := range motif {
			first[i], step[i] = [...]byte{0, 1, 2, 128}[r.IntN(4)], r.IntN(3)
		}
		for round := range 1 + r.IntN(40) {
			for i, code := range motif {
				o := op{code, first[i] + byte(round*step[i]), byte(r.Uint32()), byte(r.Uint32())}
				if step[i] == 2 {
					o.a = byte(r.Uint32())
				}
				prog = append(prog, o)
			}
		}
		if r.IntN(3) == 0 {
			prog = append(prog, op{code: opAudit})
		}
	}
	return prog[:longestProgram]
}
