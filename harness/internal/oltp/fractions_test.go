package oltp

import (
	"math"
	"slices"
	"testing"
)

func TestShareOfUpdates(t *testing.T) {
	for name, want := range map[string]float64{"ycsb-c": 0, "ycsb-a/reads=99.75": 0.25, "ycsb-a/reads=98": 2} {
		l, err := Find(name + "/skew=0")
		if err != nil {
			t.Fatal(err)
		}
		ops := l.draw()
		updates := slices.DeleteFunc(slices.Clone(ops), func(o operation) bool { return o.delta == 0 })
		if got := 100 * float64(len(updates)) / float64(len(ops)); math.Abs(got-want) > want/10 {
			t.Errorf("%s has %v %% updates", name, got)
		}
	}
}
