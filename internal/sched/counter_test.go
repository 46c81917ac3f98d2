package sched

import (
	"maps"
	"slices"
	"testing"
)

// A reading after another thread's is smaller, equal or larger, as far as the skew allows.
func TestCounterHasTiesAndSkew(t *testing.T) {
	gaps := map[int64]bool{}
	for _, extra := range []int{0, 1} { // readings of a wait
		var first, second uint64
		var done bool
		program := func() []func() {
			var sent Bool
			return []func(){
				func() {
					first = ReadCounter()
					for range extra {
						ReadCounter()
					}
					sent.Store(true)
				},
				func() { done = sent.Load(); second = ReadCounter() },
			}
		}
		Explore(t.Context(), Config{}, program, func(x *Execution) bool {
			if f := x.Failure(); f != nil {
				t.Fatal(f)
			}
			if done {
				gaps[int64(second-first)] = true
			}
			return true
		})
	}
	if got, want := slices.Sorted(maps.Keys(gaps)), []int64{1 - CounterSkew, 0, 1, 2}; !slices.Equal(got, want) {
		t.Errorf("gaps %v, want %v", got, want)
	}
}

// A plain store may still be buffered after a later reading.
func TestCounterIsNoBarrier(t *testing.T) {
	var first, second, seen uint64
	overtaken := false
	Explore(t.Context(), Config{}, func() []func() {
		var x Uint64
		return []func(){
			func() { StorePlain(&x, 1); first = ReadCounter() },
			func() { second = ReadCounter(); seen = x.Load() },
		}
	}, func(x *Execution) bool {
		readings := slices.DeleteFunc(x.Events(), func(e Event) bool { return e.Kind != kindNames[sample] })
		overtaken = overtaken || readings[0].Thread == 0 && second > first && seen == 0
		return true
	})
	if !overtaken {
		t.Error("a reading always drains the store buffer")
	}
}
