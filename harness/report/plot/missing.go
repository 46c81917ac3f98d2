package plot

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
)

// missing explains why none of the charts has a name.
func missing(charts []*Chart, name string) error {
	kind, subject, _ := strings.Cut(name, "-")
	var kinds, similar []string
	for _, k := range Kinds() {
		kinds = append(kinds, k.Name)
	}
	if !slices.Contains(kinds, kind) {
		return fmt.Errorf("unknown kind of plot %q; choose from %s", name, strings.Join(kinds, ", "))
	}
	for _, c := range charts {
		if name == c.Name+"-log" || name == c.Name+"-linear" {
			return fmt.Errorf("there is no plot %s, because %s allows no other scale", name, c.Name)
		} else if c.Kind == kind {
			similar = append(similar, c.Name)
		}
	}
	subject = strings.TrimSuffix(strings.TrimSuffix(subject, "-log"), "-linear")
	remedy := strings.ReplaceAll(wanting[kind], "WORKLOAD", cmp.Or(subject, "txn"))
	if key, _, _ := strings.Cut(subject, "-"); slices.Contains(similar, "sweep-"+key) {
		remedy = "a speed-up needs two variants, and -rival also a parameter of a workload"
		if key == "ops" {
			remedy = "the speed-ups against ops are length-baseline and length-rival"
		}
	} else if kind == "endurance" && similar != nil {
		remedy = "choose another name"
	} else if kind == "sweep" {
		remedy += sweepFlags(subject)
	}
	if len(similar) > 0 {
		remedy += "; the run has " + strings.Join(similar, ", ")
	}
	return errors.New(format.Line("no data for a plot of " + name + ": " + remedy))
}

// wanting has the command that measures each kind.
var wanting = map[string]string{
	Review:       "measure two variants or more with xbench run, without named workloads",
	"throughput": "measure it with xbench run -workload WORKLOAD",
	"cost":       "measure it with xbench run -workload txn-snapshot",
	"latency":    "measure it with xbench run -workload WORKLOAD (on the store, use -rate 200k and the kind response)",
	"response":   "measure them with xbench run -rate 200k -workload WORKLOAD",
	"trace":      "replay one with xbench run -trace FILE",
	"why":        "measure them with xbench run -explain -workload WORKLOAD",
	"horizon":    "measure it with xbench run -workload retain",
	"memory":     "measure it with xbench run -workload txn-snapshot -gc off,ballast",
	"corun":      "on Linux, measure it with xbench run -workload txn -threads 2",
	"costs":      "measure them with xbench run -costs",
	"overview":   "measure two variants or more with xbench run -workload txn",
	"scaling":    "measure it with xbench run, on three CPUs or more",
	"store":      "measure two variants or more with xbench run -store",
	"length":     "measure two variants or more with xbench run -workload ycsb-a/ops=1,ycsb-a/ops=16",
	"sweep":      "measure several values of a parameter, as with xbench run -duration 20s ",
	"reader":     "measure it with xbench run -workload ycsb-a,ycsb-a/hold=3s",
	"endurance":  "measure it with xbench run -endure 5s",
	"scorecard":  "measure two variants or more with xbench run, without a sweep over the store",
}

// sweepFlags returns flags that measure two values of a parameter, or of reads if there is no such parameter.
func sweepFlags(subject string) string {
	key, _, _ := strings.Cut(subject, "-")
	if key == active {
		return "-workload txn-snapshot"
	}
	for _, owner := range []struct {
		flags, name string
		specs       []parameter.Spec
	}{
		{"-workload txn -variant", "sharded", parameter.OfVariant("sharded", 1)},
		{"-workload autocommit -variant", "epoch", parameter.OfVariant("epoch", 1)},
		{"-variant rwmutex,epoch -workload", "ycsb-a", oltp.All(oltp.DefaultRows)[0].Parameters()},
	} {
		for _, s := range owner.specs {
			if s.Key == key {
				with := func(x float64) string { return parameter.Values{key: x}.Name(owner.name, owner.specs) }
				if key == "rows" {
					s.Max = s.Default // the largest table needs gigabytes
				}
				return owner.flags + " " + with(s.Min) + "," + with(s.Max)
			}
		}
	}
	return sweepFlags("reads")
}
