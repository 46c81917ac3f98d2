package pin

import (
	"math"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

// TestCalibration runs on a fake system clock, with a 3 GHz counter whose reads take
// 10 ns. Now and then a read is preempted.
func TestCalibration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		origin, reads := time.Now(), 0
		system := func() time.Duration { return time.Since(origin) }
		read := func() int64 {
			time.Sleep(10 * time.Nanosecond)
			if reads++; reads%1000 == 2 {
				time.Sleep(time.Second)
			}
			return 3 * int64(system())
		}
		if got := newTSC(read, system).Nanoseconds(3e9); math.Abs(got-1e9) > 1 {
			t.Errorf("the ticks of a second are %v ns", got)
		}
		if got := readOverhead(read); got != 30 {
			t.Errorf("a read costs %d ticks, want 30", got)
		}
	})
}

// TestClock: an interval of a real clock lies between two intervals of the system's
// clock, one inside it and one around it. A delay only widens these bounds.
func TestClock(t *testing.T) {
	for _, c := range []Clock{newMonotonic(), NewClock()} {
		outer, start, inner := startStopwatch(), c.Now(), startStopwatch()
		for i, last := 0, start; i < 100_000; i++ {
			now := c.Now()
			if now < last {
				t.Fatalf("%s went from %d back to %d", c.Name(), last, now)
			}
			last = now
		}
		least, got, most := inner.elapsed(), c.Nanoseconds(c.Now()-start), outer.elapsed()
		if got < 0.99*float64(least) || got > 1.01*float64(most) {
			t.Errorf("%s measured %.0f ns, want %v to %v", c.Name(), got, least, most)
		}
		if n := testing.AllocsPerRun(100, func() { c.Now() }); n != 0 {
			t.Errorf("%s: a read allocates %v times", c.Name(), n)
		}
		if o := c.Nanoseconds(c.Overhead()); o < 0 || o > 1e6 {
			t.Errorf("%s: a read costs %v ns", c.Name(), o)
		}
	}
}

func TestClockChoice(t *testing.T) {
	const file = "devices/system/clocksource/clocksource0/available_clocksource"
	for _, c := range []struct {
		available string
		want      bool
	}{
		{"tsc kvm-clock acpi_pm", true},
		{"", false},
		{"kvm-clock tsc-early acpi_pm", false}, // the kernel has struck tsc out
	} {
		sys := fstest.MapFS{file: {Data: []byte(c.available + "\n")}}
		if got := kernelTrustsTSC("linux", sys); got != c.want {
			t.Errorf("with %q: trusted %v, want %v", c.available, got, c.want)
		}
	}
	for goos, want := range map[string]bool{"linux": false, "darwin": true} {
		if got := kernelTrustsTSC(goos, fstest.MapFS{}); got != want {
			t.Errorf("%s without sysfs: trusted %v, want %v", goos, got, want)
		}
	}
}

func BenchmarkClock(b *testing.B) {
	for _, c := range []Clock{newMonotonic(), NewClock()} {
		b.Run(c.Name(), func(b *testing.B) {
			for b.Loop() {
				c.Now()
			}
		})
	}
}
