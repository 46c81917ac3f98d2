package measure

import (
	"slices"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/inspect"
)

func TestSweptKeys(t *testing.T) {
	for workloads, want := range map[string]string{
		"ycsb-a/work=0,20us": "work", "ycsb-a,ycsb-a/work=5us": "work", "ycsb-a/ops=1,4/work=0,1us": "ops,work",
		"ycsb-a,ycsb-a/ops=4": "", "ycsb-a/ops=1,ycsb-a/reads=9": "", "ycsb-a,ycsb-b": "", "txn-snapshot": "",
		"ycsb-a,tpc-b/work=1us": "work",
	} {
		keys := strings.Split(planOf(t, "-workload "+workloads).facts.Swept, ",")
		if slices.Sort(keys); strings.Join(keys, ",") != want {
			t.Errorf("%s sweeps %q, want %q", workloads, keys, want)
		}
	}
}

func TestOnlyAdaptedEnginesHaveTimestamps(t *testing.T) {
	var known evidence.Designs
	for _, v := range inspect.Own {
		known = append(known, evidence.Design{Variant: v.Name})
	}
	for _, d := range designsOf(known, inspect.Own) {
		if d.Facts.Timestamps != (d.Variant == "pipeline") || d.Facts.Adapted {
			t.Errorf("%s has the facts %+v", d.Variant, d.Facts)
		}
	}
}
