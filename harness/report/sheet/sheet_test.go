package sheet

//ci:skip-package race

import (
	"bytes"
	"encoding/csv"
	"maps"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestEveryStageHasItsRows(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()...)
	r.Final, r.Clients = r.Store[:2], slices.Clone(r.Store[:1])
	times := measured.Latency{Quantiles: []measured.Quantile{{Q: 0.5, Nanoseconds: 7}, {Q: 0.99, Nanoseconds: 90}}}
	r.Clients[0].Responses = []measured.Response{{Rate: 1000, Unserved: 1, Latency: times}}
	for variant, speed := range map[string]float64{"rwmutex": 2, "=1+1": 1} {
		row := scorecardtest.Row(variant, "ycsb-a", 2, 3, speed, measured.Param{Key: "flush", Value: "1ms"})
		row.GC, row.Slices[0].Busy = "off", variant == "rwmutex"
		r.Rows = append(r.Rows, row)
	}
	r.Busy, r.Facts = true, measured.RunFacts{MarksLoad: true}
	r.Skipped = []evidence.Skip{{Variant: "epoch", Workload: "retain", Lacks: "core.Retainer"}}
	r.Failures = []evidence.Failure{{Variant: "osic", Workload: "mixed", Threads: 2, Error: "lost"}}
	rows, err := csv.NewReader(bytes.NewReader(CSV([]*measured.Run{r}))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	stages := map[string]int{}
	for _, row := range rows[1:] {
		stages[row[0]]++
	}
	want := map[string]int{"check": 3, "endurance": 3, "workloads": 8, "store": 9, "clients": 1, "final": 2,
		"failed": 1, "skipped": 1, "verdict": 3}
	if !maps.Equal(stages, want) {
		t.Errorf("rows by stage: %v", stages)
	}
	for _, cells := range []string{
		"workload:txn|variant:epoch|unit:ops/s|median:4000000|low:2666667|high:8000000|baseline:rwmutex|ratio:4|ratio_low:4",
		"variant:'=1+1|mode:unpinned, gc off|samples:3|low:|ratio:0.5|ratio_high:|flush_us:1000|reads:50",
		"stage:store|variant:sharded|shards:2|ops:16|note:",
		"stage:failed|variant:osic|median:|note:lost, the variant violated the contract",
		"stage:clients|rate:1000|unit:ns|median:7|p99:90|note:did not keep up",
		"variant:rwmutex|mode:unpinned, gc off|note:the machine was busy",
		"stage:endurance|variant:epoch|note:the machine was busy",
		"stage:skipped|median:|note:needs core.Retainer",
	} {
		matching := slices.Clone(rows[1:])
		for cell := range strings.SplitSeq(cells, "|") {
			column, want, _ := strings.Cut(cell, ":")
			matching = slices.DeleteFunc(matching, func(row []string) bool {
				return row[slices.Index(rows[0], column)] != want
			})
		}
		if len(matching) != 1 {
			t.Errorf("%d rows have %s", len(matching), cells)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	for _, name := range []string{"=A1", "+1", "-x", "@sum", "007", "1e5", "2026-01-02", "TRUE", "march1", "Sep-2", "'a"} {
		if got := text("\t" + name); got != "'"+name {
			t.Errorf("%q becomes %q", name, got)
		}
	}
	for name, want := range map[string]string{"epoch/block=8": "epoch/block=8", "движок": "движок", "a;=1": "a;'=1", "a\n=1": "a =1"} {
		if got := text(name); got != want {
			t.Errorf("%q becomes %q", name, got)
		}
	}
}
