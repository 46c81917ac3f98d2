package checkcmd

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"xidlab/harness/stress"
	"xidlab/harness/workload"
	"xidlab/internal/test/spectest"
	"xidlab/variants/rwmutex"
)

func TestWorkersFitTheRoom(t *testing.T) {
	modes := []stress.Mode{{Workers: 16}, {Workers: 16, Pressure: true}, {Workers: 64}}
	for _, c := range []struct {
		room                  int
		sessionsOnly, lowered bool
		want                  string
	}{
		{1, true, false, "[16 16 64]"},
		{2, true, true, "[2 2]"},
		{63, true, true, "[16 16 63]"},
		{64, true, false, "[16 16 64]"},
		{8, false, true, "[8 2 8 2]"},
		{159, false, false, "[16 15 16 15 64]"},
		{160, false, false, "[16 16 64]"},
		{math.MaxInt, false, false, "[16 16 64]"},
	} {
		fitted, lowered := fitModes(modes, c.room, c.sessionsOnly)
		var workers []int
		for _, m := range fitted {
			workers = append(workers, m.Workers)
		}
		if fmt.Sprint(workers) != c.want || lowered != c.lowered {
			t.Errorf("%+v: got %v, %v", c, workers, lowered)
		}
	}
}

func TestScriptRoom(t *testing.T) {
	for _, script := range stress.Scripts() {
		m := &spectest.Engine{Full: rwmutex.New(), Sessions: 3 * scriptRoom, Declared: true}
		if _, err := script.Start(m, 3, 1); errors.Is(err, workload.ErrUnsupported) {
			t.Error(err)
		}
	}
}
