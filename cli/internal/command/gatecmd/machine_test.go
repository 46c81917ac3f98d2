package gatecmd

import (
	"io"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/limits"
	"xidlab/internal/pin"
)

func TestHybridProcessorAndQuota(t *testing.T) {
	inv := commandtest.Invocation(io.Discard, io.Discard)
	inv.Topology = func() pin.Topology {
		cpus := []pin.CPU{{ID: 0}, {ID: 1, Core: 1}, {ID: 2, Core: 2}, {ID: 3, Core: 3}}
		return pin.Topology{CPUs: cpus, CoreTypes: [][]int{{0, 1}, {2, 3}}}
	}
	for _, c := range []struct {
		args, note string
		quota      float64
		cpus       []int
	}{
		{"", "", 2, []int{2, 3, 0, 1}},
		{"", "benchmarks on 2 CPUs are throttled", 1.5, []int{2, 3, 0, 1}},
		{"-cpu 1,3", "over 2 CPUs mix fast and slow cores", 0, []int{2, 3, 0, 1}},
		{"-pinned=false", "unpinned benchmarks may mix", 0, nil},
	} {
		inv.Limits = func() limits.Limits { return limits.Limits{CPUs: c.quota} }
		f, fs := new(gateFlags), flagset.New("gate")
		f.define(fs)
		if err := fs.Parse(strings.Fields("-base main -pkg . " + c.args)); err != nil {
			t.Fatal(err)
		}
		o, notes, err := f.options(t.Context(), inv, fs)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(o.CPUs, c.cpus) || len(notes) != min(len(c.note), 1) {
			t.Errorf("%+v: CPUs %v, notes %q", c, o.CPUs, notes)
		}
		commandtest.Contains(t, strings.Join(notes, " "), c.note)
	}
}
