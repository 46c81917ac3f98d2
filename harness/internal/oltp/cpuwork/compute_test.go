//go:build !predict

package cpuwork

import (
	"testing"
	"time"
)

func TestCalibration(t *testing.T) {
	for about, clock := range map[string]func(exact time.Duration, trial int) time.Duration{
		"exact":     func(d time.Duration, _ int) time.Duration { return d },
		"preempted": func(d time.Duration, n int) time.Duration { return d + time.Duration(n%3/2)*time.Second },
		"coarse":    func(d time.Duration, _ int) time.Duration { return d.Truncate(time.Millisecond) },
	} {
		trial := 0
		got := calibrate(func(rounds int) time.Duration { trial++; return clock(time.Duration(2*rounds), trial) })
		if got < 0.49e9 || got > 0.53e9 {
			t.Errorf("%s: %.3g rounds per second, want 5e8", about, got)
		}
	}
}
