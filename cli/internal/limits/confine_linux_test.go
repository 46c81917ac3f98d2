package limits

import (
	"runtime"
	"slices"
	"testing"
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
	if _, err := Confine(nil); err == nil {
		t.Error("no error without any CPU")
	}
	expect("after an error", all)
	undo, err := Confine(all[len(all)-1:])
	if err != nil {
		t.Fatal(err)
	}
	threads = append(threads, newThread(t), newThread(t))
	expect("confined", all[len(all)-1:])
	undo()
	expect("afterwards", all)
}
