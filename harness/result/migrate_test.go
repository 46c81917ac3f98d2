package result

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/harness/evidence"
)

func TestDerivedRowFacts(t *testing.T) {
	replayed := []Metric{{Name: "horizon-samples"}}
	for _, c := range []struct {
		row  Row
		want RowFacts
	}{
		{Row{Workload: "txn"}, RowFacts{Kind: KindCalls}},
		{Row{Workload: "session-txn"}, RowFacts{Kind: KindSessions}},
		{Row{Workload: "session-horizon"}, RowFacts{Kind: KindHorizon}},
		{Row{Workload: "ssi", Metrics: []Metric{{Name: "write-conflicts-percent"}}}, RowFacts{Kind: KindLevels}},
		{Row{Workload: "tpc-b", Metrics: replayed}, RowFacts{Kind: KindTrace}},
		{Row{Workload: "shop-reduced", Metrics: replayed}, RowFacts{Kind: KindTrace, Reduces: "shop"}},
		{Row{Workload: "ycsb-b"}, RowFacts{Kind: KindStore,
			Defaults: "/ops=4/reads=95/skew=0.99/rows=100000/aborts=0/readers=0/flush=0"}},
		{Row{Workload: "shop-reduced", Metrics: replayed, Facts: RowFacts{Kind: KindTrace}}, RowFacts{Kind: KindTrace}},
	} {
		r := &Run{Rows: []Row{c.row}}
		r.migrate()
		if got := r.Rows[0].Facts; got != c.want {
			t.Errorf("%s: %+v, want %+v", c.row.Workload, got, c.want)
		}
	}
}

func TestDerivedDesignFacts(t *testing.T) {
	r := &Run{Env: evidence.Env{GOMAXPROCS: 6}, Skipped: []evidence.Skip{{Variant: "basic", Lacks: "core.Retainer"}}}
	r.Rows = []Row{{Variant: "basic", Metrics: []Metric{{"savepoints-with-parent-xid", 3}}}}
	r.Designs = evidence.Designs{{Variant: "epoch-mine", Source: "1"}, {Variant: "basic", Source: "2"},
		{Variant: "engine", Source: "3", SessionsOnly: true}, {Variant: "osic", SessionsOnly: true},
		{Variant: "epoch-new", Facts: evidence.DesignFacts{Family: "other"}}}
	const all = "core.Manager,core.GroupCommitter,core.KeyReserver,core.Retainer," +
		"core.Pinner,core.Recoverer,core.Serializer"
	for variant, want := range map[string]evidence.DesignFacts{
		"epoch-tsc/padding=false": {Family: "epoch", Defaults: "/padding=true"},
		"sharded/shards=4":        {Family: "sharded", Defaults: "/shards=8"},
		"epoch-mine":              {Family: "epoch-mine"},
		"basic":                   {Family: "basic", Lacks: "core.GroupCommitter,core.Retainer"},
		"engine":                  {Family: "engine", Lacks: all, Adapted: true},
		"osic":                    {Family: "osic", Lacks: all},
		"epoch-new":               {Family: "other"},
	} {
		r.Checks = []Check{{Variant: variant}}
		r.migrate()
		if got := r.Designs.Of(variant).Facts; got != want {
			t.Errorf("%s: %+v, want %+v", variant, got, want)
		}
	}
}

func TestDerivedRunFacts(t *testing.T) {
	for flags, want := range map[string]RunFacts{
		"-pace max -costs=false": {}, "-pace 1x": {Paced: true}, "--pace=2x -costs -quick": {Paced: true, Costs: true},
		"-workload txn -variant=epoch": {Named: true, OwnVariants: true}, "-trace=shop": {Named: true}, "-workload=": {},
	} {
		r := &Run{Xbench: "v1", Command: strings.Fields(flags), Finished: time.Time{}.Add(3 * time.Minute)}
		r.Endurance = []Endurance{{Variant: "epoch", Seconds: 60}}
		want.Builds, want.Duration = []string{"v1"}, 120
		if r.migrate(); !reflect.DeepEqual(r.Facts, want) {
			t.Errorf("%s: %+v, want %+v", flags, r.Facts, want)
		}
		r.Facts = RunFacts{CountsLag: true}
		if r.migrate(); !reflect.DeepEqual(r.Facts, RunFacts{CountsLag: true}) {
			t.Errorf("%s: the recorded facts became %+v", flags, r.Facts)
		}
	}
}

func TestOlderLagsHaveGaps(t *testing.T) {
	for variant, want := range map[string][2]bool{
		"sharded": {false, false}, "epoch-tsc": {true, false}, "osic": {true, false}, "mine": {true, true},
	} {
		for _, counts := range []bool{false, true} {
			r := &Run{Rows: []Row{{Variant: variant}}}
			r.Designs = evidence.Designs{{Variant: "osic", SessionsOnly: true}, {Variant: "mine", Source: "1"}}
			r.Endurance, r.Facts.CountsLag = []Endurance{{Variant: variant}}, counts
			if r.migrate(); counts {
				want = [2]bool{}
			}
			if got := [2]bool{r.Rows[0].Facts.LagHasGaps, r.Endurance[0].LagHasGaps}; got != want {
				t.Errorf("%s, counted %v: the row and the endurance run have gaps: %v", variant, counts, got)
			}
		}
	}
}

// A list of rows that the table of stages lacks would be neither checked nor filtered.
func TestEveryListIsInAStage(t *testing.T) {
	var s Stages
	for _, list := range s.lists() {
		*list = append(*list, Row{})
	}
	for field, value := range reflect.ValueOf(s).Fields() {
		if rows, ok := value.Interface().([]Row); ok && len(rows) != 1 {
			t.Errorf("%s is in %d stages", field.Name, len(rows))
		}
	}
}
