package plot

import (
	"bytes"
	"fmt"
	"image/png"
	"strings"
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
)

// runOf returns a run of cases that are written as "variant workload threads speed".
func runOf(t *testing.T, cases string) *measured.Run {
	r := sample.Run()
	for text := range strings.SplitSeq(cases, ",") {
		var variant, name string
		var threads int
		var speed float64
		if _, err := fmt.Sscan(text, &variant, &name, &threads, &speed); err != nil {
			t.Fatal(err)
		}
		row := scorecardtest.Row(variant, parameter.Base(name), threads, 1, speed/float64(threads))
		for _, key := range parameter.Keys(name) {
			_, value := parameter.Cut(name, key)
			row.Params = append(row.Params, measured.Param{Key: key, Value: value})
		}
		r.Rows = append(r.Rows, row)
	}
	return r
}

func TestAnyParameterIsAnAxis(t *testing.T) {
	const shards = "rwmutex txn 2 2, sharded/shards=16 txn 2 1, sharded txn 2 4"
	for _, c := range []struct{ name, cases, want string }{
		{"sweep-shards", shards, "[[2 2 4] [16 2 1]]"},
		{"sweep-shards-baseline", shards, "[[2 2×] [16 0.5×]]"},
		{"sweep-padding-baseline", "epoch txn 2 4, epoch/padding=false txn 2 1", "[[speed-up 1× 0.25×]]"},
		{"sweep-reads", "a ycsb-b 2 3, a ycsb-b/reads=100 2 4, a ycsb-b/reads=0 2 1", "[[0 1] [95 3] [100 4]]"},
		{"sweep-flush", "a tpc-b/flush=1ms 2 1, a tpc-b/flush=200us 2 2, a tpc-b 2 3", "[[0 3] [200us 2] [1ms 1]]"},
		{"sweep-workers", "a tpc-b 1 1, a tpc-b/workers=8 8 2, a tpc-b/workers=64 64 3", "[[1 1] [8 2] [64 3]]"},
		{"sweep-keys", "a ssi/keys=zipf 2 1, a ssi/keys=uniform 2 2", "[[million ops per second 1 2]]"},
		{"sweep-ops", "a tpc-b 2 4, a tpc-b/ops=2 2 3, a tpc-b/skew=1 2 2, a tpc-b/ops=2/skew=1 2 1",
			"[[skew=0 1 4] [skew=0 2 3] [skew=1 1 2] [skew=1 2 1]]"},
	} {
		charts, err := Select(Charts(runOf(t, c.cases)), c.name)
		if err != nil {
			t.Fatal(err)
		}
		if _, rows := charts[0].Table(); fmt.Sprint(rows) != c.want {
			t.Errorf("%s: %v, want %s", c.name, rows, c.want)
		}
	}
}

func TestMissingPlotNamesItsCommand(t *testing.T) {
	for _, k := range Kinds() {
		if _, err := Select(nil, k.Name); err == nil || !strings.Contains(err.Error(), "xbench run") {
			t.Errorf("%s: %v", k.Name, err)
		}
	}
	charts := Charts(runOf(t, "a tpc-b/reads=10/skew=1 2 1, a tpc-b/reads=20 2 1"))
	for name, want := range map[string]string{
		"throughput-mixed-log":   "xbench run -workload mixed; the run has throughput-tpc-b",
		"sweep-padding-baseline": "-variant epoch/padding=false,epoch/padding=true",
		"sweep-reads":            "-workload ycsb-a/reads=0,ycsb-a/reads=100", // the skew differs too
	} {
		if _, err := Select(charts, name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEveryKindMakesASlide(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range append(Charts(scorecardtest.Run(scorecardtest.Three()...)), richCharts()...) {
		if seen[c.Kind] {
			continue
		}
		seen[c.Kind] = true
		slide, _ := c.Slide()
		if pdf, err := slide.Encode("pdf"); err != nil || !bytes.HasPrefix(pdf, []byte("%PDF")) || !slide.fitsSlide() {
			t.Errorf("%s: %v; it fits: %v", c.Name, err, slide.fitsSlide())
		}
	}
}

func TestSlide(t *testing.T) {
	slide, legible := Charts(runOf(t, "движок𝒳 txn 1 1"))[0].Slide()
	encode := func(format string) []byte {
		data, err := slide.Encode(format)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	size, err := png.DecodeConfig(bytes.NewReader(encode("png")))
	if err != nil || !legible || size.Width != 1920 || size.Height != 1080 {
		t.Errorf("%d by %d pixels, legible: %v, %v", size.Width, size.Height, legible, err)
	}
	if first := encode("pdf"); !bytes.Equal(first, encode("pdf")) {
		t.Error("two PDFs of one chart differ")
	}
	crowd := "a txn 1 1"
	for i := range 50 {
		crowd += fmt.Sprintf(", v%d txn 1 1", i)
	}
	if _, legible := Charts(runOf(t, crowd))[0].Slide(); legible {
		t.Error("a slide with 51 labels counts as legible")
	}
}

func TestUnlikePanelsGetALogScale(t *testing.T) {
	charts := Charts(runOf(t, "a tpc-b 1 1, a tpc-b/ops=2 1 1, a ycsb-a 1 50, a ycsb-a/ops=2 1 50"))
	for name, log := range map[string]bool{"sweep-ops": true, "sweep-ops-log": true, "sweep-ops-linear": false} {
		if got, err := Select(charts, name); err != nil || len(got) != 1 || got[0].figure.log != log {
			t.Errorf("%s: %d charts, %v; want one with log %v", name, len(got), err, log)
		}
	}
}

func TestCurveOverWork(t *testing.T) {
	sweep := runOf(t, "rwmutex tpc-b/work=0 2 1, a tpc-b/work=0 2 4, rwmutex tpc-b/work=9us 2 1, a tpc-b/work=9us 2 2")
	sweep.Facts = measured.RunFacts{Swept: "work", Procs: 3}
	staged := runOf(t, "rwmutex txn 2 1, a txn 2 1")
	staged.Work, staged.Facts = sweep.Rows, measured.RunFacts{Procs: 3}
	for r, plots := range map[*measured.Run]int{sweep: 3, staged: 4} { // the stage also has a plot of its mean
		charts, err := Select(Charts(r), "sweep")
		if err != nil || len(charts) != plots {
			t.Fatalf("%d plots, want %d: %v", len(charts), plots, err)
		}
		c := only(charts, "sweep-work-baseline")[0]
		if _, rows := c.Table(); c.Name != "sweep-work-baseline" || fmt.Sprint(rows) != "[[0 4×] [9us 2×]]" ||
			!strings.Contains(strings.Join(c.caption, " "), "holds for 2 CPUs") {
			t.Errorf("%s has %v and the caption %q", c.Name, rows, c.caption)
		}
	}
	if charts, err := Select(Charts(sweep), "overview"); err != nil || charts[0].total != "" {
		t.Errorf("the overview of a sweep has a mean, or is missing: %v", err)
	}
}
