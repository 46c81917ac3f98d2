package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// TestKindsStructure is TestStructure for the kinds that sampleRun has no figures for.
func TestKindsStructure(t *testing.T) {
	const want = `response-short-transactions: response time by percentile (at a fixed rate, timed from the scheduled start); lower is better (6 threads, pinned, gc off) (closed loop)
  [closed loop] rwmutex:xxxxxxxxx sharded:xxxxxxxxx epoch-ordered:xxxxxxxxx
trace-shop: million transactions per second, all threads together; higher is better (pinned, gc off)
  [pinned, gc off] rwmutex:xxxxx sharded:xoxxx epoch-ordered:xxxxx
why-short-transactions: events per 1000 transactions (6 threads, pinned, gc ballast)
  [] rwmutex:xx sharded:xx epoch-ordered:xx
horizon: transactions that the horizon has not passed, whose versions vacuum must keep; lower is better (pinned, gc off)
  [1 thread] rwmutex:xx sharded:xx epoch-ordered:xx
  [6 threads] rwmutex:xx sharded:xx epoch-ordered:xx
memory-bytes: bytes allocated per op; lower is better (6 threads, pinned, gc off)
  [] rwmutex:xxxx sharded:xxxx epoch-ordered:xxxx
memory-allocs: allocations per op; lower is better (6 threads, pinned, gc off)
  [] rwmutex:xxxx sharded:xxxx epoch-ordered:xxxx
memory-retained: live heap growth in bytes per op; lower is better (6 threads, pinned, gc ballast)
  [] rwmutex:x sharded:x epoch-ordered:x
memory-pauses: stop-the-world time in per mille of the measured time; lower is better (6 threads, pinned, gc ballast)
  [6 threads, pinned, gc ballast] rwmutex:x sharded:x epoch-ordered:x
memory-collected: time per op with the Go GC on, relative to GC off; lower is better (6 threads, pinned, gc ballast)
  [6 threads, pinned, gc ballast] rwmutex:x sharded:x epoch-ordered:x
costs-epoch: time per operation as a multiple of the target; to pass, at most 1 (dashed)
  [1 thread] pass:xxxx miss:xxxxxxxxxxx unknown:o
  [2 threads] pass:xxxxxxxxxxxxxx miss:xxx unknown:o
`
	var got []*Chart
	for _, kind := range []string{"response", "trace", "why", "horizon", "memory", "costs"} {
		got = append(got, only(richCharts(), kind)...)
	}
	if got := outline(got); got != want {
		t.Errorf("got:\n%s", got)
	}
}

// TestEveryKindIsDrawn: a run with figures for all has a picture of each kind, and none
// is drawn twice.
func TestEveryKindIsDrawn(t *testing.T) {
	staged, err := Select(Charts(scorecardtest.Run(scorecardtest.Three()...)), "store", "length", "sweep", "endurance", Review)
	if err != nil {
		t.Fatal(err)
	}
	charts := slices.Concat(richCharts(), staged, only(machines()[12], "scaling"),
		only(Charts(readerRun(t)), "reader"))
	for _, k := range Kinds() {
		if !slices.ContainsFunc(charts, func(c *Chart) bool { return c.Kind == k.Name }) {
			t.Errorf("no picture of %s", k.Name)
		}
		if k.Shows == "" {
			t.Errorf("nothing is said of %s", k.Name)
		}
	}
	names := map[string]bool{}
	for _, c := range charts {
		for _, c := range []*Chart{c, c.Twin()} {
			if c == nil {
				continue
			}
			if names[c.Name] {
				t.Errorf("two pictures are called %s", c.Name)
			}
			names[c.Name] = true
		}
	}
}

// at returns the point of a line of a panel, of a dot plot that of a row.
func at(t *testing.T, c *Chart, panel int, name string, x any) point {
	t.Helper()
	for _, l := range c.panels[panel].lines {
		for _, pt := range l.points {
			if l.name == name && (x == pt.x || c.categories != nil && x == c.xText(pt.x)) {
				return pt
			}
		}
	}
	t.Fatalf("%s: no point of %s at %v", c.Name, name, x)
	return point{}
}

// TestDotsAreTheFigures: each dot plot shows what the rows have.
func TestDotsAreTheFigures(t *testing.T) {
	r := richRun()
	r.Rows[1].Slices[0].Contamination.CoRun = 0.7 // of rwmutex, with one thread
	charts := append(newDrawing(r).corun(), richCharts()...)
	chart := func(name string) *Chart {
		return charts[slices.IndexFunc(charts, func(c *Chart) bool { return c.Name == name })]
	}
	find := func(workload, variant, gc string, threads int) *measured.Row {
		return &r.Rows[slices.IndexFunc(r.Rows, func(row measured.Row) bool {
			return row.Workload == workload && row.Variant == variant && row.Threads == threads && row.GC == gc
		})]
	}
	const short = "short-transactions"
	row := find(short, "sharded", "off", 6)
	gc := find(short, "sharded", "ballast", 6)
	seconds := 0.0
	for _, s := range gc.Slices {
		seconds += s.Seconds
	}
	for _, c := range []struct {
		chart, name, category string
		panel                 int
		want                  point
	}{
		{"horizon", "sharded", short, 1, point{y: row.Metrics[1].Value, lo: row.Metrics[1].Value, hi: row.Metrics[1].Value}},
		{"horizon", "sharded", "shop", 0, point{y: 20, lo: 20, hi: 500}},
		{"memory-bytes", "rwmutex", short, 0, point{y: 416, lo: 416, hi: 416}},
		{"memory-bytes", "sharded", short, 0, point{y: 8.25, lo: 8.25, hi: 8.25}},
		{"memory-allocs", "sharded", short, 0, point{y: 0.5, lo: 0.5, hi: 0.5}},
		{"memory-retained", "sharded", short, 0, point{y: 2, lo: 2, hi: 2}},
		{"memory-pauses", "sharded", short, 0, point{y: 2 / seconds, lo: 2 / seconds, hi: 2 / seconds}},
		{"memory-collected", "sharded", short, 0, point{y: 1, lo: 1, hi: 1}}, // the slices are the same
		{"corun", "rwmutex", short, 0, point{y: 100, lo: 70, hi: 100}},
		{"why-" + short, "sharded", "ticks", 0, point{y: 1000.0 / 6, lo: 1000.0 / 6, hi: 1000.0 / 6}},
		{"why-" + short, "rwmutex", "only-rwmutex", 0, point{y: 0.02, lo: 0.02, hi: 0.02}},
	} {
		got := at(t, chart(c.chart), c.panel, c.name, c.category)
		got.x, got.note = 0, ""
		if got != c.want {
			t.Errorf("%s of %s, %s: %+v, want %+v", c.chart, c.name, c.category, got, c.want)
		}
	}
	if note := at(t, chart("corun"), 0, "rwmutex", short).note; note != "1 of 7 samples under external load" {
		t.Errorf("co-run: %q", note)
	}
	if why := chart("why-" + short); slices.Contains(why.categories, "held") {
		t.Error("a gauge is no number per 1000 ops")
	}
}

// TestCosts: the points are the lines that package costs judges, by their verdicts.
func TestCosts(t *testing.T) {
	r := richRun()
	c := only(richCharts(), "costs")[0]
	counts := map[costs.Verdict]int{}
	for _, l := range costs.Judge(r, []string{"epoch"}, func(string) bool { return true }, 8) {
		if l.Aim == "" {
			continue
		}
		counts[l.Verdict]++
		if l.OfAim == 0 {
			if !strings.Contains(c.caption[0], l.Operation+", "+format.Plural(l.Threads, "thread")+": "+string(l.Verdict)) {
				t.Errorf("%q with %d threads is neither drawn nor named: %q", l.Operation, l.Threads, c.caption[0])
			}
			continue
		}
		pt := at(t, c, l.Threads-1, string(l.Verdict), l.Operation)
		if pt.y != l.OfAim || pt.hollow != (l.Verdict == costs.Unknown) || !strings.Contains(pt.note, l.Aim) {
			t.Errorf("%s with %d threads: %+v, want %+v", l.Operation, l.Threads, pt, l)
		}
	}
	for _, v := range []costs.Verdict{costs.Pass, costs.Miss, costs.Unknown} {
		if counts[v] == 0 {
			t.Errorf("the sample has no %s", v)
		}
	}
	want := fmt.Sprintf("%d pass, %d miss, %d are unknown.", counts[costs.Pass], counts[costs.Miss], counts[costs.Unknown])
	if !strings.Contains(c.Alt(), want) || !strings.Contains(c.caption[0], want) {
		t.Errorf("no %q in %q, or in %q", want, c.Alt(), c.caption[0])
	}
	seen := map[string]bool{}
	for _, v := range verdicts {
		if key := fmt.Sprint(v.look.marker); seen[key] {
			t.Errorf("%s has the shape of another", v.verdict)
		} else {
			seen[key] = true
		}
	}

	r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return row.Workload == "guard" })
	if charts := newDrawing(r).costs(); len(charts) > 0 {
		t.Error("costs of a run that did not measure them all")
	}
}

func TestSelect(t *testing.T) {
	charts := richCharts()
	for _, c := range []struct {
		names []string
		want  string
		err   string
	}{
		{[]string{"horizon", "trace"}, "trace-shop horizon", ""},
		{[]string{"trace", "trace-shop"}, "trace-shop", ""},
		{[]string{"trace-shop-log"}, "trace-shop-log", ""},
		{[]string{"pie"}, "", `unknown kind of plot "pie"; choose from slide, throughput, cost, latency, response, trace, why, horizon, memory, corun, costs`},
		{[]string{"horizon", ""}, "", `unknown kind of plot ""`},
	} {
		got, err := Select(charts, c.names...)
		var names []string
		for _, g := range got {
			names = append(names, g.Name)
		}
		if strings.Join(names, " ") != c.want || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%q: %q, %v", c.names, names, err)
		}
	}
	if all, err := Select(charts); err != nil || len(all) != len(charts) {
		t.Errorf("%d of %d, %v", len(all), len(charts), err)
	}
	if _, err := Select(Charts(sampleRun(1)), "costs"); err == nil || !strings.Contains(err.Error(), "xbench run -costs") {
		t.Errorf("costs of a run without: %v", err)
	}
}
