//go:build sim

package clock

import (
	"fmt"
	"strings"
	"testing"

	"xidlab/internal/sched"
	"xidlab/internal/tsc"
)

// A larger base stands for a counter that has jumped back, as after a suspend.
func TestRegressionPanics(t *testing.T) {
	defer sched.Control()()
	skew, err := tsc.Check()
	if err != nil {
		t.Fatal(err)
	}
	for _, jump := range []uint64{50, 1 << 40} { // below a reader's CSN; below the base
		var c Clock
		c.UseHardware(skew)
		var pushed uint64
		for range 100 {
			pushed = c.LatestSnapshot()
		}
		c.hardware.base += jump
		func() {
			defer func() {
				if p := fmt.Sprint(recover()); !strings.Contains(p, "went backwards") {
					t.Errorf("back by %d: panic %s", jump, p)
				}
			}()
			c.ObtainAbove(pushed)
		}()
	}
}
