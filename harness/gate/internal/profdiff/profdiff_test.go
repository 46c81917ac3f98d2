package profdiff

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/pprof/profile"
)

// side has samples by stack, innermost function first. Package p is the repository's.
func side(samples map[string]int64) Side {
	p := &profile.Profile{Period: 1, SampleType: []*profile.ValueType{{Type: "cpu"}}}
	for stack, n := range samples {
		at := &profile.Location{}
		for depth, name := range strings.Fields(stack) {
			at.Line = append(at.Line, profile.Line{Function: &profile.Function{Name: name, Filename: name}, Line: int64(10 + depth)})
		}
		p.Sample = append(p.Sample, &profile.Sample{Location: []*profile.Location{at}, Value: []int64{n}})
	}
	return Side{p, func(file string) string { return strings.Repeat("p.go", strings.Count(file, "/p.")) }}
}

func TestGrown(t *testing.T) {
	before := side(map[string]int64{"m/p.Put m/p.Benchmark": 200, "m/p.Noisy": 100, "m/p.Gone": 50})
	after := side(map[string]int64{
		"m/v2/p.Put[a/b.T] m/p.Benchmark": 200, "runtime.mallocgc fmt.Sprint m/v2/p.Put m/p.Benchmark": 80,
		"m/p.Noisy": 115, "m/p.Rare": 8, "runtime.scanobject runtime.gcBgMarkWorker": 30,
	})
	want := []Growth{{"p.Put", "fmt.Sprint", "p.go", 12, 200, 280}, {"runtime.gcBgMarkWorker", "", "", 11, 0, 30}}
	if got := Grown(before, after, "cpu"); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	if got := Grown(after, side(nil), "cpu"); len(got) > 0 {
		t.Errorf("an empty profile: %+v", got)
	}
}
