package host

import (
	"runtime"
	"slices"
	"sync"
	"testing"

	"xidlab/internal/test/testsize"
)

// newThread returns a function that asks a thread of its own for its CPUs.
func newThread(t *testing.T) (allowed func() []int) {
	ask, answer := make(chan struct{}), make(chan []int)
	t.Cleanup(func() { close(ask) })
	go func() {
		runtime.LockOSThread()
		for range ask {
			answer <- Allowed()
		}
	}()
	return func() []int { ask <- struct{}{}; return <-answer }
}

func TestConfineReachesEveryThread(t *testing.T) {
	threads := []func() []int{Allowed, newThread(t), newThread(t)}
	expect := func(when string, want []int) {
		for i, allowed := range threads {
			if got := allowed(); !slices.Equal(got, want) {
				t.Errorf("%s, thread %d may use %v, want %v", when, i, got, want)
			}
		}
	}
	all := Allowed()
	if _, err := confine(nil); err == nil {
		t.Error("no error without any CPU")
	}
	expect("after an error", all)
	undo, err := confine(all[len(all)-1:])
	if err != nil {
		t.Fatal(err)
	}
	threads = append(threads, newThread(t), newThread(t))
	expect("confined", all[len(all)-1:])
	undo()
	expect("afterwards", all)
}

// Each goroutine starts the next one, so the runtime creates threads while confine lists them.
func TestConfineReachesThreadsThatAreStarting(t *testing.T) {
	all := Allowed()
	for round := range testsize.Pick(100, 2000) {
		want, confined := all[round%len(all):][:1], make(chan struct{})
		var threads sync.WaitGroup
		var start func(more int)
		start = func(more int) {
			runtime.LockOSThread() // the thread ends with the goroutine, so the next round needs new ones
			if more > 0 {
				threads.Go(func() { start(more - 1) })
			}
			<-confined
			if got := Allowed(); !slices.Equal(got, want) {
				t.Errorf("in round %d, a thread may use %v, want %v", round, got, want)
			}
		}
		threads.Go(func() { start(16) })
		for range round % 500 { // varies how far they have got
			runtime.Gosched()
		}
		undo, err := confine(want)
		close(confined)
		if threads.Wait(); err != nil {
			t.Fatal(err)
		}
		undo()
	}
}
