package result

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

func TestDerivedRowFacts(t *testing.T) {
	replayed := []measured.Metric{{Name: "horizon-samples"}}
	for _, c := range []struct {
		row  measured.Row
		want measured.RowFacts
	}{
		{measured.Row{Workload: "txn"}, measured.RowFacts{Kind: measured.KindCalls}},
		{measured.Row{Workload: "session-txn"}, measured.RowFacts{Kind: measured.KindSessions}},
		{measured.Row{Workload: "session-horizon"}, measured.RowFacts{Kind: measured.KindHorizon}},
		{measured.Row{Workload: "ssi", Metrics: []measured.Metric{{Name: "write-conflicts-percent"}}}, measured.RowFacts{Kind: measured.KindLevels}},
		{measured.Row{Workload: "tpc-b", Metrics: replayed}, measured.RowFacts{Kind: measured.KindTrace}},
		{measured.Row{Workload: "shop-reduced", Metrics: replayed}, measured.RowFacts{Kind: measured.KindTrace, Reduces: "shop"}},
		{measured.Row{Workload: "ycsb-b"}, measured.RowFacts{Kind: measured.KindStore,
			Defaults: "/ops=4/reads=95/skew=0.99/rows=100000/aborts=0/readers=0/flush=0"}},
		{measured.Row{Workload: "shop-reduced", Metrics: replayed, Facts: measured.RowFacts{Kind: measured.KindTrace}}, measured.RowFacts{Kind: measured.KindTrace}},
	} {
		r := &measured.Run{Rows: []measured.Row{c.row}}
		migrate(r)
		if got := r.Rows[0].Facts; got != c.want {
			t.Errorf("%s: %+v, want %+v", c.row.Workload, got, c.want)
		}
	}
}

func TestDerivedDesignFacts(t *testing.T) {
	r := &measured.Run{Env: evidence.Env{GOMAXPROCS: 6}, Skipped: []evidence.Skip{{Variant: "basic", Lacks: "core.Retainer"}}}
	r.Rows = []measured.Row{{Variant: "basic", Metrics: []measured.Metric{{Name: "savepoints-with-parent-xid", Value: 3}}}}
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
		r.Checks = []measured.Check{{Variant: variant}}
		migrate(r)
		if got := r.Designs.Of(variant).Facts; got != want {
			t.Errorf("%s: %+v, want %+v", variant, got, want)
		}
	}
}

func TestDerivedRunFacts(t *testing.T) {
	for flags, want := range map[string]measured.RunFacts{
		"-pace max -costs=false": {}, "-pace 1x": {Paced: true}, "--pace=2x -costs -quick": {Paced: true, Costs: true},
		"-workload txn -variant=epoch": {Named: true, OwnVariants: true}, "-trace=shop": {Named: true}, "-workload=": {},
	} {
		r := &measured.Run{Xbench: "v1", Command: strings.Fields(flags), Finished: time.Time{}.Add(3 * time.Minute)}
		r.Endurance = []measured.Endurance{{Variant: "epoch", Seconds: 60}}
		want.Builds, want.Duration = []string{"v1"}, 120
		if migrate(r); !reflect.DeepEqual(r.Facts, want) {
			t.Errorf("%s: %+v, want %+v", flags, r.Facts, want)
		}
		r.Facts = measured.RunFacts{CountsLag: true}
		if migrate(r); !reflect.DeepEqual(r.Facts, measured.RunFacts{CountsLag: true}) {
			t.Errorf("%s: the recorded facts became %+v", flags, r.Facts)
		}
	}
}

func TestOlderLagsHaveGaps(t *testing.T) {
	for variant, want := range map[string][2]bool{
		"sharded": {false, false}, "epoch-tsc": {true, false}, "osic": {true, false}, "mine": {true, true},
	} {
		for _, counts := range []bool{false, true} {
			r := &measured.Run{Rows: []measured.Row{{Variant: variant}}}
			r.Designs = evidence.Designs{{Variant: "osic", SessionsOnly: true}, {Variant: "mine", Source: "1"}}
			r.Endurance, r.Facts.CountsLag = []measured.Endurance{{Variant: variant}}, counts
			if migrate(r); counts {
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
	var s measured.Stages
	for _, list := range s.AllLists() {
		*list = append(*list, measured.Row{})
	}
	for field, value := range reflect.ValueOf(s).Fields() {
		if rows, ok := value.Interface().([]measured.Row); ok && len(rows) != 1 {
			t.Errorf("%s is in %d stages", field.Name, len(rows))
		}
	}
}
