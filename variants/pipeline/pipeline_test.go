package pipeline

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
)

func commit(e *Engine) { e.Commit(func(uint64) {}) }

// words returns the size of all tables, which is also what a scan reads.
func words(e *Engine) (n int) {
	for i := range e.readers {
		for _, t := range *e.readers[i].tables.Load() {
			n += len(t.words)
		}
	}
	return n
}

// Random calls must match a list of readers, also where the 48 bits of a word wrap around.
func TestAgainstListOfReaders(t *testing.T) {
	for seed := range uint64(8) {
		rng := rand.New(rand.NewPCG(seed, 0))
		latest := []uint64{0, 1<<47 - 100, 1<<48 - 100, 1<<62 - 100}[seed/2]
		e := With([]Options{{Recovered: latest}, {Shards: 2, Bucket: 1, Share: 2, Recovered: latest}}[seed%2])
		var open []uint64
		for step := range 2000 {
			switch call, rising := rng.IntN(10), step/250%2 == 0; {
			case call < 3:
				latest++
				commit(e)
			case call < 5 || call < 8 && rising:
				if open = append(open, e.StartRead()); open[len(open)-1] != latest {
					t.Fatalf("seed %d: a reader has %d after the commit %d", seed, open[len(open)-1], latest)
				}
			case call < 9 && len(open) > 0:
				i := rng.IntN(len(open))
				e.EndRead(open[i])
				open = slices.Delete(open, i, i+1)
			default:
				listed, from := e.ListReaders()
				if !slices.Equal(listed, slices.Compact(slices.Clone(open))) || from != latest ||
					e.Discardable() != append(listed, latest)[0] {
					t.Fatalf("seed %d: it lists %v from %d and discards %d; want %v from %d",
						seed, listed, from, e.Discardable(), open, latest)
				}
			}
		}
	}
}

// There is no limit on readers. Their tables stay in proportion, and go after them, also beside an old reader.
func TestBurstOfReaders(t *testing.T) {
	const readers, wordsForEach = 70_000, 32 // more than one word can count
	for _, commitsBetween := range []int{0, 1, 16} {
		e := With(Options{Shards: 1})
		atRest, old := words(e), e.StartRead()
		var open []uint64
		for range readers {
			for range commitsBetween {
				commit(e)
			}
			open = append(open, e.StartRead())
		}
		if n := words(e); n > wordsForEach*len(slices.Compact(slices.Clone(open))) {
			t.Errorf("%d commits between readers: the tables have %d words", commitsBetween, n)
		}
		for _, ts := range open {
			e.EndRead(ts)
		}
		e.Discardable()
		if ts, n := e.Discardable(), words(e); ts != old || n > 2*atRest {
			t.Errorf("%d commits between readers: it discards %d, and keeps %d words", commitsBetween, ts, n)
		}
	}
}

// A steady number of readers neither grows nor shrinks the tables, and so allocates nothing.
func TestSteadyReadersAllocateNothing(t *testing.T) {
	for _, readers := range []int{1, 8, 200} {
		e, open := With(Options{Shards: 1}), make([]uint64, readers)
		for i := range open {
			open[i] = e.StartRead()
		}
		round := func() {
			for i := range 1000 {
				commit(e)
				e.EndRead(open[i%readers])
				open[i%readers] = e.StartRead()
			}
			e.Discardable()
		}
		round()
		if n := testing.AllocsPerRun(10, round); n != 0 || len(*e.readers[0].tables.Load()) != 1 {
			t.Errorf("%d readers: %v allocations in a round, and %d words", readers, n, words(e))
		}
	}
}

// Commits behind a slow one stay invisible, delay no reader, and leave nothing behind.
func TestSlowCommit(t *testing.T) {
	const later = 20
	e := New()
	var applied, returned sync.WaitGroup
	applied.Add(later)
	e.Commit(func(uint64) {
		for range later {
			returned.Go(func() { e.Commit(func(uint64) { applied.Done() }) })
		}
		applied.Wait()
		if ts := e.StartRead(); ts != 0 {
			t.Errorf("a reader has %d before the first commit has ended", ts)
		}
	})
	returned.Wait()
	e.mu.Lock()
	defer e.mu.Unlock()
	if ts, left := e.StartRead(), len(*e.asleep.Read()); ts != later+1 || left != 0 || e.sleepers.Load() != 0 {
		t.Errorf("a reader has %d; %d commits are asleep, and %d are counted", ts, left, e.sleepers.Load())
	}
}

func TestEndReadWithoutReader(t *testing.T) {
	e := New()
	e.EndRead(e.StartRead())
	defer func() {
		if text, _ := recover().(string); !strings.Contains(text, "call it once") {
			t.Errorf("a second EndRead panics with %q", text)
		}
	}()
	e.EndRead(0)
}
