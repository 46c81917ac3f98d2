package browser

import (
	"cmp"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"xidlab/harness/report"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
)

// outside lists what is not on the first screen, or is too small to read there.
const outside = `() => { const out = [], shown = s => [...document.querySelectorAll(s)].filter(e => e.checkVisibility());
	const plots = shown("#answer > figure:first-of-type svg");
	for (const e of [...shown(".recommendation, .caveats"), ...plots]) { const r = e.getBoundingClientRect();
		if (r.top < 0 || r.left < 0 || r.bottom > innerHeight || r.right > innerWidth) out.push(e.textContent.slice(0, 40) + " to " + r.bottom) }
	for (const e of plots.flatMap(p => [...p.querySelectorAll("text")])) if (e.getBoundingClientRect().height < 10) out.push("tiny: " + e.textContent);
	if (!plots.length) out.push("no plot");
	if (shown("#more section").length) out.push("the details are open");
	return out }`

// TestFirstScreen: the verdict, the warnings and the first slide need no scrolling, also on a phone.
func TestFirstScreen(t *testing.T) {
	x := open(t, 1280, 800)
	x.show("large", sample.Large())
	for plot, want := range map[string]int{"[data-plot=scorecard]": 10, "#answer [data-plot^=throughput]": 10 * 10, "[data-plot=overview]": 2 * 14 * 9} {
		if n := eval[int](x, `document.querySelectorAll("`+plot+` .own .pt").length`); n != want {
			t.Errorf("the plot %s of a run without a scorecard has %d points, want %d", plot, n, want)
		}
	}
	for name, run := range map[string]*measured.Run{
		"review": scorecardtest.Review(2), "server": scorecardtest.Review(64), "ten": scorecardtest.Run(scorecardtest.Ten()...),
	} {
		run.Caveats = []string{"Pinning slows rwmutex (2.6× on txn); compare with -pinned=false."}
		x.show(name, run)
		for _, size := range [][2]int64{{390, 844}, {1280, 800}} {
			x.do(chromedp.EmulateViewport(size[0], size[1]))
			x.none(fmt.Sprint(name, size), outside)
			x.none(fmt.Sprint(name, size), overflowing)
		}
	}
}

// show navigates to the first screen of a run's report.
func (x *tab) show(name string, run *measured.Run) {
	t := x.T
	r, err := report.New([]report.File{{Path: name + ".json", Run: run}}, report.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if *keep == "" {
		for _, s := range r.Sections {
			s.Blocks = nil // below the first screen, and slow to draw
		}
	}
	file, err := save(r, filepath.Join(cmp.Or(*keep, t.TempDir()), name+".html"))
	if err != nil {
		t.Fatal(err)
	}
	x.do(chromedp.Navigate("file://" + file))
}
