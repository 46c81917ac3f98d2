//go:build !sim

package epoch

import "testing"

func TestPlacesFollowCPUs(t *testing.T) {
	for cpus, want := range map[int]int{1: 16, 4: 16, 6: 32, 64: 256, 192: 1024} {
		if got := placesFor(cpus); got != want {
			t.Errorf("%d places for %d CPUs, want %d", got, cpus, want)
		}
	}
}
