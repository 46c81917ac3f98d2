package result

import (
	"reflect"
	"strings"
	"testing"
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
		if got := c.row.About(); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.row.Workload, got, c.want)
		}
	}
}

func TestDerivedDesignFacts(t *testing.T) {
	r := &Run{Env: Env{GOMAXPROCS: 6}, Skipped: []Skip{{Variant: "basic", Lacks: "core.Retainer"}}}
	r.Rows = []Row{{Variant: "basic", Metrics: []Metric{{"savepoints-with-parent-xid", 3}}}}
	r.Designs = Designs{{Variant: "epoch-mine", Source: "1"}, {Variant: "basic", Source: "2"},
		{Variant: "engine", Source: "3", SessionsOnly: true}, {Variant: "osic", SessionsOnly: true},
		{Variant: "epoch-new", Facts: DesignFacts{Family: "other"}}}
	const sizes = "/block=64/padding=true/shards=8"
	const all = "core.Manager,core.GroupCommitter,core.KeyReserver,core.Retainer," +
		"core.Pinner,core.Recoverer,core.Serializer"
	for variant, want := range map[string]DesignFacts{
		"epoch-tsc/padding=false": {Family: "epoch", Defaults: sizes},
		"sharded/shards=4":        {Family: "sharded", Defaults: sizes},
		"epoch-mine":              {Family: "epoch-mine"},
		"basic":                   {Family: "basic", Lacks: "core.GroupCommitter,core.Retainer"},
		"engine":                  {Family: "engine", Lacks: all, Adapted: true},
		"osic":                    {Family: "osic", Defaults: sizes, Lacks: all},
		"epoch-new":               {Family: "other"},
	} {
		if got := r.AboutVariant(variant); got != want {
			t.Errorf("%s: %+v, want %+v", variant, got, want)
		}
	}
}

func TestDerivedRunFacts(t *testing.T) {
	for _, c := range []struct {
		flags, caveat string
		want          RunFacts
	}{
		{"-pace max -costs=false", "", RunFacts{}},
		{"-pace 1x", "Pinning slows x (2× on txn); compare with -pinned=false.", RunFacts{Paced: true,
			PinningChecked: true}},
		{"--pace=2x -costs", "shop-reduced has no savepoints or SSI for any variant.", RunFacts{Paced: true,
			Costs: true, Reduces: true}},
	} {
		r := &Run{Xbench: "v1", Command: strings.Fields(c.flags), Caveats: []string{c.caveat}, Rows: []Row{{}}}
		if c.want.Builds = []string{"v1"}; !reflect.DeepEqual(r.About(), c.want) {
			t.Errorf("%s: %+v, want %+v", c.flags, r.About(), c.want)
		}
		if r.Facts = new(RunFacts); !reflect.DeepEqual(r.About(), RunFacts{}) {
			t.Errorf("%s: the recorded facts became %+v", c.flags, r.About())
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
