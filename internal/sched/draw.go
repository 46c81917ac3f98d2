package sched

import "math/rand/v2"

// DrawRange is the range of the low bits of [Draw].
const DrawRange = 1 << 10

const chosenDraws = 2 // of each thread

// Draw stands for 64 random bits. The high bits differ from call to call, as tokens need.
// The low bits count the thread's calls, and the search adds 0 or 1 to the first two, so
// threads pick both equal and different shards. The search is not complete.
func Draw() uint64 {
	if !Controlled() {
		return rand.Uint64()
	}
	thread, count, offset := MaxThreads, &controlled.draws, 0
	if x := tick(); x != nil {
		x.idle++
		if thread, count = x.cur.id, &x.cur.draws; *count < chosenDraws {
			offset = Choose(2)
		}
		if x.cur.background {
			thread += MaxThreads
		}
	}
	low := uint64(*count+offset) % DrawRange
	*count++
	return rand.NewPCG(uint64(thread), uint64(*count)).Uint64()*DrawRange + low
}

// Descending returns the direction in which the caller iterates over maps. The search tries
// both for each thread.
func Descending() bool {
	x := tick()
	if x == nil {
		return true
	}
	if x.cur.direction == 0 {
		x.cur.direction = 1 + Choose(2)
	}
	return x.cur.direction == 2
}
