package gatecmd

//ci:skip-package race

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/exit"
	"xidlab/internal/host"
	"xidlab/internal/pin"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

func parse(t *testing.T, inv *base.Invocation, args string) *gateFlags {
	t.Helper()
	f, fs := new(gateFlags), flagset.New("gate")
	f.define(fs)
	if err := cmp.Or(fs.Parse(strings.Fields("-base HEAD "+args)), f.complete(t.Context(), inv, fs)); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestFlagsReachTheConfig(t *testing.T) {
	f := parse(t, commandtest.Invocation(nil, nil), "-quick -cpu 1,2 -variant epoch -workload txn,scan -allow-removed -skip X "+
		"-tags a,b -setup make -accept X/a,b -accept= -better q=lower,MB/s=higher -test-flags -short -test-flags -size=1")
	got := fmt.Sprintln(f.Budget, f.Layouts, f.Long, f.AllocTolerance, f.Threads, len(f.Variants), f.Named, f.Workloads,
		f.AllowRemoved, f.Skip, f.Tags, f.Setup, f.Accept, f.HigherIsBetter, f.TestArgs, f.Remedy)
	if got != "25s 4 1s 0.01 [1 2] 1 true [txn scan] true X a,b make [X/a,b] map[MB/s:true q:false] [-test.short -size=1] run xbench check\n" {
		t.Error(got)
	}
}

// An engine with generated code is verified only after -setup.
func TestSetupDefersTheVerification(t *testing.T) {
	testsize.Compiles(t)
	const args = "-with xidlab/example/starter"
	want, got := parse(t, commandtest.Invocation(nil, nil), args), parse(t, commandtest.Invocation(nil, nil), args+" -setup true")
	if err := got.Verify(t.Context()); err != nil || !reflect.DeepEqual(got.Designs, want.Designs) {
		t.Errorf("%v: the designs are %+v, want %+v", err, got.Designs, want.Designs)
	}
	got = parse(t, commandtest.Invocation(nil, nil), "-with xidlab/internal/format -setup true")
	testtext.Contains(t, fmt.Sprint(got.Verify(t.Context())), "has no New")
}

// Where pinning is not permitted, a note says so. That is an error if it was asked for.
func TestUnpinned(t *testing.T) {
	inv := commandtest.Invocation(nil, nil)
	inv.TryPins = func([]int) error { return errors.New("no permission") }
	for pinned, code := range map[string]int{"": exit.OK, "-pinned=true": exit.Environment, "-pinned=false": exit.OK} {
		if cpus, notes, err := parse(t, inv, pinned).Pin(2); exit.Code(err) != code || cpus != nil || (len(notes) == 1) != (pinned == "") {
			t.Errorf("%q: CPUs %v, notes %q, %v", pinned, cpus, notes, err)
		}
	}
}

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
		inv.Limits = func() host.Limits { return host.Limits{CPUs: c.quota} }
		f := parse(t, inv, c.args)
		cpus, notes, err := f.Pin(slices.Max(append(f.Threads, 2)))
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(cpus, c.cpus) || len(notes) != min(len(c.note), 1) {
			t.Errorf("%+v: CPUs %v, notes %q", c, cpus, notes)
		}
		testtext.Contains(t, strings.Join(notes, " "), c.note)
	}
}
