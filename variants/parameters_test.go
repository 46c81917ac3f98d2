package variants

import (
	"errors"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/internal/parameter"
	"xidlab/internal/test/testsize"
)

func found(t *testing.T, name string) Variant {
	t.Helper()
	v, err := Find(name)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// setting reads a parameter back from a new manager.
func setting(m core.Manager, key string) float64 {
	fields := reflect.ValueOf(m).Elem()
	switch key {
	case "shards":
		return float64(fields.FieldByName("shards").Len())
	case "block":
		return float64(fields.FieldByName("xids").FieldByName("blockMask").Uint() + 1)
	}
	return float64(min(fields.FieldByName("xids").FieldByName("cursors").Len(), 1))
}

func TestParametersReachTheManagers(t *testing.T) {
	for _, base := range All {
		specs := parameter.OfVariant(base.Name, runtime.GOMAXPROCS(0))
		for _, s := range specs {
			if got := setting(base.New(), s.Key); got != s.Default {
				t.Errorf("%s has %s=%v, but the listed default is %v", base.Name, s.Key, got, s.Default)
			}
			for _, want := range []float64{s.Min, s.Max} {
				v, small := found(t, parameter.Values{s.Key: want}.Name(base.Name, specs)),
					min(want, parameter.MostExplored)
				got := [3]float64{setting(v.New(), s.Key), setting(v.Small(), s.Key), setting(v.Roomy(), s.Key)}
				if got != [3]float64{want, small, small} {
					t.Errorf("%s: New, Small and Roomy have %v", v.Name, got)
				}
			}
		}
	}
}

//ci:skip sim -- Other tests run the suite on small sizes of these variants, which reach more code.
func TestManagersWithParameters(t *testing.T) {
	defer testsize.RelaxGC()()
	for _, name := range []string{"sharded/shards=64", "epoch/block=512/padding=false"} {
		level := strings.ReplaceAll(name, "/", ",") // with further levels, the patterns of //ci:skip would not match
		t.Run(level, func(t *testing.T) { coretest.RunSuite(t, found(t, name).New, true) })
	}
}

func TestFallbackKeepsParameters(t *testing.T) {
	v := found(t, "epoch-tsc/padding=false").Resolve(func() error { return errors.New("no counter") })
	if v.Name != "epoch-tsc-logical/padding=false" {
		t.Errorf("the name is %s", v.Name)
	}
}
