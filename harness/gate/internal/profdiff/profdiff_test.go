package profdiff

//ci:skip-package race

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"xidlab/harness/gate/internal/benchsource"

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
	return Side{Profile: p, Locate: func(file string) string { return strings.Repeat("p.go", strings.Count(file, "/p.")) }}
}

func TestGrown(t *testing.T) {
	before := side(map[string]int64{"m/p.Put m/p.Benchmark": 200, "m/p.Noisy": 100, "m/p.Gone": 50})
	after := side(map[string]int64{
		"m/v2/p.Put[a/b.T] m/p.Benchmark": 200, "runtime.mallocgc fmt.Sprint m/v2/p.Put m/p.Benchmark": 80,
		"m/p.Noisy": 115, "m/p.Rare": 8, "runtime.scanobject runtime.gcBgMarkWorker": 30,
	})
	want := []Growth{{"p.Put", "fmt.Sprint", "p.go", 12, 200, 280, "", false}, {"runtime.gcBgMarkWorker", "", "", 11, 0, 30, "", false}}
	if got := Grown(before, after, "cpu"); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	if got := Grown(after, side(nil), "cpu"); len(got) > 0 {
		t.Errorf("an empty profile: %+v", got)
	}
}

func TestRenamedFunctionAndChangedCaller(t *testing.T) {
	const loop = "(x int) int { for range 9 { x = x*31 + 7 }; return x }\n"
	var trees [2]fs.FS
	for i, source := range []string{
		"func mix" + loop + "func via() { mix(1) }\nfunc Encode() { via() }\nfunc Benchmark() { Encode() }",
		"func stir" + loop + "func via() { stir(1) }\nfunc Encode() { via(); via() }\nfunc Benchmark() { Encode(); println() }",
	} {
		trees[i] = fstest.MapFS{"p.go": {Data: []byte("package p" + strings.Repeat("\n", 9) + source)}}
	}
	functions := benchsource.PairFunctions(trees, []string{"."})
	before := side(map[string]int64{"m/p.mix m/p.via m/p.Encode m/p.Benchmark": 100})
	after := side(map[string]int64{"m/p.stir m/p.via m/p.Encode m/p.Benchmark": 200})
	before.Functions, after.Functions = functions[0], functions[1]
	want := []Growth{{"p.Encode", "p.stir", "p.go", 12, 100, 200, "", false}, {"p.stir", "", "p.go", 10, 100, 200, "p.mix", true}}
	if got := Grown(before, after, "cpu"); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	after.Profile.Sample[0].Value[0] = 100
	if got := Grown(before, after, "cpu"); len(got) > 0 {
		t.Errorf("only the name differs: %+v", got)
	}
}

func TestShortName(t *testing.T) {
	for symbol, want := range map[string]string{
		"github.com/go-chi/chi/v5.(*Mux).ServeHTTP":         "chi/v5.(*Mux).ServeHTTP",
		"github.com/go-chi/chi/v5_test.BenchmarkMux":        "chi/v5_test.BenchmarkMux",
		"github.com/go-chi/chi/v5/middleware.Logger":        "middleware.Logger",
		"github.com/nats-io/nats%2ego/v12.Map[a/v2.T].F":    "nats.go/v12.Map.F",
		"a/m.(*T[go.shape.int]).M[go.shape.[]a/b.C]":        "m.(*T).M",
		"a/m.T[go.shape.[]int].Größe_2[go.shape.int].func1": "m.T.Größe_2.func1",
		"gopkg.in/yaml%2ev3.Unmarshal":                      "yaml.v3.Unmarshal",
		"k8s.io/api/core/v1.(*Pod).Size":                    "v1.(*Pod).Size",
		"example.com/v2ray.Dial":                            "v2ray.Dial",
		"math/rand/v2.Int":                                  "rand/v2.Int",
		"runtime.mallocgc":                                  "runtime.mallocgc",
	} {
		if got := ShortName(symbol); got != want {
			t.Errorf("%s is shortened to %s, want %s", symbol, got, want)
		}
	}
}
