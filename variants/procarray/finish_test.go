//go:build !sim

package procarray

import (
	"runtime"
	"strings"
	"testing"
)

// TestGroupMembersSleep: a member that polled instead would wait for a CPU behind every
// runnable goroutine, again and again.
func TestGroupMembersSleep(t *testing.T) {
	const members = 3
	m, done := New(), make(chan error)
	for range members {
		m.Begin()
	}
	m.procArrayLock.Lock()
	for _, x := range m.active(m.PeekNext()) {
		go func() { done <- m.Commit(x) }()
	}
	for buffer := make([]byte, 1<<20); ; runtime.Gosched() {
		asleep := 0
		for stack := range strings.SplitSeq(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
			if strings.Contains(stack, ".groupClear(") && strings.Contains(stack, "runtime.Gosched(") {
				t.Fatalf("a member yields:\n%s", stack)
			}
			if strings.Contains(stack, ".groupClear(") && strings.Contains(stack, " [sync.") {
				asleep++
			}
		}
		if asleep == members {
			break
		}
	}
	m.procArrayLock.Unlock()
	for range members {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}
