package browser

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"image/color"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"

	"xidlab/harness/report"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
)

// outside lists what is not on the first screen, or is too small to read there.
const outside = `() => { const out = [], shown = s => [...document.querySelectorAll(s)].filter(e => e.checkVisibility());
	const plots = shown("#answer .lead svg, #answer .beside svg");
	for (const e of [...shown(".recommendation, .caveats"), ...plots]) { const r = e.getBoundingClientRect();
		if (r.top < 0 || r.left < 0 || r.bottom > innerHeight || r.right > innerWidth) out.push(e.textContent.slice(0, 40) + " to " + r.bottom) }
	for (const e of plots.flatMap(p => [...p.querySelectorAll("text")])) if (e.getBoundingClientRect().height < 10) out.push("tiny: " + e.textContent);
	if (plots.length != PLOTS) out.push(plots.length + " plots");
	if (shown("#more section, #more input").length) out.push("the details are open");
	return out }`

// TestFirstScreen: the verdict, the warnings, the bars and the curve over work need no scrolling, also on a phone.
func TestFirstScreen(t *testing.T) {
	x := open(t, 1280, 800)
	x.show("large", sample.Large())
	const overview = "#figure-1"
	for plot, want := range map[string]int{"#answer .lead": 10, ".curve": 10 * 10, overview: 2 * 14 * 9} {
		if n := eval[int](x, `document.querySelectorAll("`+plot+` .own .pt").length`); n != want {
			t.Errorf("the plot %s of a run without a scorecard has %d points, want %d", plot, n, want)
		}
	}
	for name, run := range map[string]*measured.Run{
		"two": scorecardtest.Run(scorecardtest.Three()[:2]...), "ten": scorecardtest.Run(scorecardtest.Ten()...),
		"server": scorecardtest.Machine(64),
	} {
		run.Caveats = []string{"Pinning slows rwmutex (2.6× on txn); compare with -pinned=false."}
		for _, work := range []string{"0", "5us", "20us", "100us"} {
			for _, row := range run.Store {
				row.Params = append(slices.Clone(row.Params), measured.Param{Key: "work", Value: work})
				run.Work = append(run.Work, row)
			}
		}
		x.show(name, run)
		for _, size := range [][2]int64{{390, 844}, {1280, 800}} {
			x.do(chromedp.EmulateViewport(size[0], size[1]))
			x.none(fmt.Sprint(name, size), strings.Replace(outside, "PLOTS", "2", 1))
			x.none(fmt.Sprint(name, size), overflowing)
		}
		const bars = `Math.max(...[...document.querySelectorAll(".lead .own path")].map(p => p.getBoundingClientRect().width))`
		if longest := eval[float64](x, bars); longest < 800 {
			t.Errorf("%s: the longest bar has %v pixels", name, longest)
		}
		if svg := string(x.download("scorecard.svg")); !strings.Contains(svg, "1.00×") || !strings.Contains(svg, "tpc-b") {
			t.Error("the saved plot lacks its figures or its method")
		}
	}
}

func TestSavedCurveHasAShortCaption(t *testing.T) {
	x := open(t, 1280, 800)
	run := scorecardtest.Machine(64)
	run.Curve = slices.DeleteFunc(run.Curve, func(row measured.Row) bool { return row.Workload != "ycsb-a" })
	x.show("curve", run)
	svg := string(x.download("scaling.svg"))
	if n := strings.Count(svg, `font-size="8"`); n == 0 || n > 4 || !strings.Contains(svg, run.Env.Fingerprint()) {
		t.Errorf("the caption has %d lines, or lacks the machine", n)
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
	var b bytes.Buffer
	if err := report.WriteHTML(&b, r); err != nil {
		t.Fatal(err)
	}
	file, err := filepath.Abs(filepath.Join(cmp.Or(*keep, t.TempDir()), name+".html"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, b.Bytes(), 0o666); err != nil {
		t.Fatal(err)
	}
	x.do(chromedp.Navigate("file://" + file))
}

// download clicks the button that saves a file and returns the file's content.
func (x *tab) download(name string) []byte {
	x.Helper()
	dir := cmp.Or(*keep, x.TempDir())
	x.do(func(ctx context.Context, t *chromedp.Target) (v chromedp.Void, err error) {
		_, err = cdp.Call(ctx, t, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir, EventsEnabled: new(true)})
		return v, err
	})
	ended := func(e browser.EventDownloadProgress) bool { return e.State != "inProgress" }
	click := chromedp.Click(chromedp.CSS(`[data-file="`+name+`"]`), chromedp.NodeVisible)
	if _, err := chromedp.Run(x.ctx, chromedp.WaitEvent(browser.DownloadProgress, ended, click)); err != nil {
		x.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		x.Fatal(err)
	}
	return data
}

// TestSave: a saved plot stands alone, in light colours and without hidden variants.
func TestSave(t *testing.T) {
	x := open(t, 1280, 800, media("", "dark"))
	x.click("#show-sharded")
	for name, texts := range map[string][]string{
		"overview.svg":          {"Speed-up over rwmutex", "higher is better", "2 threads"},
		"throughput-txn.svg":    {"txn: throughput", "million transactions per second", "threads"},
		"cost-txn-snapshot.svg": {"open transactions", "lower is better", "1 thread", "2 threads", "100 ns"},
	} {
		svg := string(x.download(name))
		var root struct {
			XMLName xml.Name `xml:"http://www.w3.org/2000/svg svg"`
		}
		if err := xml.Unmarshal([]byte(svg), &root); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, want := range append(texts, "epoch-ordered", "ballast", "confidence interval", sample.Machine.CPU) {
			if !strings.Contains(svg, want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
		if strings.Contains(svg, "var(") || strings.Contains(svg, "sharded") {
			t.Errorf("%s has a CSS variable or the hidden variant", name)
		}
	}
	img, err := png.Decode(bytes.NewReader(x.download("overview.png")))
	if err != nil {
		t.Fatal(err)
	}
	size, pixels := img.Bounds().Size(), map[color.Color]int{}
	for i := 0; i < size.X*size.Y; i += 7 {
		pixels[color.RGBAModel.Convert(img.At(i%size.X, i/size.X))] += 7
	}
	white, epoch := pixels[color.RGBA{255, 255, 255, 255}], pixels[color.RGBA{0, 0x8A, 0x64, 255}]
	if size.X < 1920 || size.Y > size.X || white < size.X*size.Y/2 || epoch < 1000 {
		t.Errorf("PNG of %v with %d white pixels and %d in epoch's colour", size, white, epoch)
	}
	if p := eval[int](x, paper); p > 80 {
		t.Error("saving changed the page's theme")
	}
}
