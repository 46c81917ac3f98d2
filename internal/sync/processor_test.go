//go:build !sim

package sync

import (
	"runtime"
	"testing"
)

// With one P, every goroutine has place 0, which a hash of its stack would not give.
func TestProcessorIsTheP(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	places := make(chan int)
	for range 16 {
		go func() { places <- Processor(1 << 10) }()
	}
	for range 16 {
		if place := <-places; place != 0 {
			t.Errorf("place %d on the only P", place)
		}
	}
}
