package oltp

import (
	"runtime"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/oltp/floor"
	"xidlab/variants/epoch"
)

// The floor gives the store's own work only if the store does its usual work on it. The workers take turns here, so no
// update is lost. Above four CPUs, the floor has another clock.
func TestStoreHasItsUsualWorkOnTheFloor(t *testing.T) {
	procs := runtime.GOMAXPROCS(8)
	timed := floor.New
	managers := []core.Manager{timed(), timed(), timed()}
	runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(procs)
	for i, l := range All(MinRows + 1) {
		want, err := drive(l, epoch.New(), 16)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []core.Manager{floor.New(), managers[i]} {
			got, err := drive(l, m, 16)
			if err != nil || got[0].Value < want[0].Value/2 || got[0].Value > 2*want[0].Value+1 || got[1].Value == 0 {
				t.Errorf("%s: %v, %v; want about the conflicts and the vacuumed versions of %v", l.Name(), got, err, want)
			}
		}
	}
}
