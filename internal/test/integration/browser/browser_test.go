package browser

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"xidlab/harness/report"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/test/sample"
	"xidlab/variants"
)

var (
	path = flag.String("browser", "", "the Chromium or Chrome to test with, at `PATH`; without it the tests are skipped")
	keep = flag.String("keep", "", "keep the page, pictures of it and its PDF in the folder `DIR`")
)

// TestMain starts one browser for all tests, if there is one.
func TestMain(m *testing.M) {
	flag.Parse()
	code := 1
	func() {
		if *path == "" {
			code = m.Run() // each test says that it is skipped
			return
		}
		allocator, stop := chromedp.NewExecAllocator(context.Background(), chromedp.ExecPath(*path), chromedp.NoSandbox, chromedp.Headless, chromedp.DisableGPU)
		defer stop()
		browser, stop := chromedp.NewContext(allocator)
		defer stop()
		if err := chromedp.Do(browser); err != nil {
			fmt.Fprintf(os.Stderr, "%s does not start: %v\n", *path, err)
			return
		}
		started = browser
		code = m.Run()
	}()
	os.Exit(code)
}

// started is the context of the browser.
var started context.Context

// page is the file of the page that is tested: everything that a report can have.
var page = sync.OnceValues(func() (string, error) {
	files := []report.File{{Path: "20260102T030405Z.json", Run: sample.Full()}, {Path: "20260102T020405Z.json", Run: sample.Costs(costs.Workloads())}}
	for _, f := range sample.Evidence() {
		files = append(files, report.File{Path: "20260102T010405Z-" + f.Kind + ".json", Evidence: f})
	}
	var known []variants.Variant
	for _, v := range sample.Variants {
		known = append(known, variants.Variant{Name: v, Summary: "one of the samples", Price: variants.Price{Snapshot: "a copy of the set", Blocks: "nobody", Order: "real time", Memory: "a log", Stale: "none"}})
	}
	r, err := report.New(files, report.Options{Variants: known})
	if err != nil {
		return "", err
	}
	dir := *keep
	if dir == "" {
		if dir, err = os.MkdirTemp("", "report"); err != nil {
			return "", err
		}
	}
	return save(r, filepath.Join(dir, "report.html"))
})

// save writes a page, and returns its absolute path.
func save(r *report.Report, file string) (string, error) {
	var b bytes.Buffer
	file, err := filepath.Abs(file)
	return file, cmp.Or(err, report.WriteHTML(&b, r), os.WriteFile(file, b.Bytes(), 0o666))
}

// A tab is a tab with the page in it.
type tab struct {
	*testing.T
	ctx context.Context
}

// open opens the page in a tab of its own, after what is to come before. It also opens all measurements.
func open(t *testing.T, width, height int64, before ...chromedp.Action[chromedp.Void]) *tab {
	t.Helper()
	if started == nil {
		t.Skip("needs a browser: give -browser chromium, or run .ci/run browser")
	}
	file, err := page()
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(started, 20*time.Minute) // a hundred times as long as any takes
	t.Cleanup(stop)
	ctx, stop = chromedp.NewContext(ctx)
	t.Cleanup(stop)
	x := &tab{t, ctx}
	x.do(chromedp.EmulateViewport(width, height))
	x.do(before...)
	x.do(chromedp.Navigate((&url.URL{Scheme: "file", Path: file}).String()))
	x.click("#more>summary")
	return x
}

func (x *tab) do(actions ...chromedp.Action[chromedp.Void]) {
	x.Helper()
	if err := chromedp.Do(x.ctx, actions...); err != nil {
		x.Fatal(err)
	}
}

// media emulates a medium, and what the reader prefers.
func media(medium, scheme string) chromedp.Action[chromedp.Void] {
	return func(ctx context.Context, t *chromedp.Target) (v chromedp.Void, err error) {
		_, err = cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Media: medium, Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		return v, err
	}
}

// eval evaluates an expression in the page.
func eval[T any](x *tab, script string) T {
	x.Helper()
	v, err := chromedp.Run(x.ctx, chromedp.Evaluate[T](script))
	if err != nil {
		x.Fatalf("%v in\n%s", err, script)
	}
	return v
}

// none fails if the script, a function that returns a list of complaints, has any.
func (x *tab) none(what, script string) {
	x.Helper()
	list := eval[[]string](x, "("+script+")()")
	if more := len(list) - 12; more > 0 {
		list = append(list[:12], fmt.Sprintf("and %d more", more))
	}
	if len(list) > 0 {
		x.Errorf("%s:\n  %s", what, strings.Join(list, "\n  "))
	}
}

// click clicks an element, which must be there and visible.
func (x *tab) click(selector string) {
	x.Helper()
	x.do(chromedp.Click(chromedp.CSS(selector), chromedp.NodeVisible))
}

// shot keeps a picture if the flag says so.
func (x *tab) shot(name string) {
	if *keep == "" {
		return
	}
	raw, err := chromedp.Run(x.ctx, chromedp.FullScreenshot(100))
	if err == nil {
		err = os.WriteFile(filepath.Join(*keep, name+".png"), raw, 0o666)
	}
	if err != nil {
		x.Error(err)
	}
}

// TestQuiet: nothing goes wrong, and nothing is asked of anybody.
func TestQuiet(t *testing.T) {
	x := open(t, 1280, 900)
	messages := chromedp.Console(x.ctx)
	var mu sync.Mutex
	var asked []string
	err := chromedp.Listen(x.ctx, func(event any) {
		if r, ok := event.(*network.EventRequestWillBeSent); ok {
			mu.Lock()
			asked = append(asked, r.Request.URL)
			mu.Unlock()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	x.do(chromedp.Reload())
	eval[bool](x, "document.fonts.ready.then(() => true), console.log('the end'), true")
	for m, err := range messages {
		if err != nil {
			t.Fatal(err)
		}
		if m.Text == "the end" {
			break
		}
		t.Errorf("the console says: %s", m)
	}
	// What was asked for before the end was heard of before it.
	mu.Lock()
	defer mu.Unlock()
	for i, u := range asked {
		if !strings.HasPrefix(u, "file:") && !strings.HasPrefix(u, "data:") || i > 0 && strings.HasPrefix(u, "file:") {
			t.Errorf("it asks for %s", u)
		}
	}
	if len(asked) == 0 {
		t.Error("not even the page was asked for: the test looks at nothing")
	}
}

// TestStructure: what is to be there is, for those who see it and those who do not.
func TestStructure(t *testing.T) {
	x := open(t, 1280, 900)
	x.none("sections", `() => ["answer","choose","machine","costs","throughput","active","latency","refused","horizon","memory","gc","why","correct","evidence","response","glossary"]
		.filter(id => { const e = document.getElementById(id); e?.querySelector(":scope > details")?.setAttribute("open", ""); return !e || e.tagName != "SECTION" || e.getBoundingClientRect().height < 60 })`)
	x.none("headings", `() => { const out = []; let last = 0;
		for (const h of document.querySelectorAll("h1,h2,h3,h4,h5,h6")) { const n = +h.tagName[1]; if (n > last + 1) out.push(h.textContent + " skips a level"); last = n; if (!h.textContent.trim()) out.push("an empty heading") }
		if (document.querySelectorAll("h1").length != 1) out.push("not one h1"); return out }`)
	x.none("landmarks", `() => ["body > header","nav[aria-label]","body > main","body > footer"].filter(s => document.querySelectorAll(s).length != 1)`)
	x.none("pictures", `() => [...document.querySelectorAll("svg")].filter(s => s.getAttribute("role") != "img" || !s.querySelector("title") || !(document.getElementById(s.getAttribute("aria-describedby")||"")||{textContent:""}).textContent.trim() || !s.viewBox.baseVal.width).map(s => s.outerHTML.slice(0, 120))`)
	x.none("ids", `() => { const seen = {}, out = []; for (const e of document.querySelectorAll("[id]")) { if (seen[e.id]) out.push(e.id); seen[e.id] = 1 } return out }`)
	x.none("links", `() => [...document.querySelectorAll("a")].map(a => a.getAttribute("href")).filter(h => !h.startsWith("#") || !document.getElementById(h.slice(1)))`)
	x.none("tables", `() => { const out = []; for (const t of document.querySelectorAll("table")) {
		if (!t.caption || !t.caption.textContent.trim()) out.push("no caption"); const n = t.tHead.rows[0].cells.length;
		for (const h of t.querySelectorAll("th")) if (!["col","row"].includes(h.getAttribute("scope"))) out.push("no scope: " + h.textContent);
		for (const r of t.tBodies[0].rows) { if (r.cells.length != n) out.push("a row of " + r.cells.length + " under " + n + " heads: " + t.caption.textContent); if (r.cells[0].tagName != "TH" || !r.cells[0].textContent.trim()) out.push("a row without a name: " + t.caption.textContent) }
		const box = t.parentElement; if (box.tabIndex != 0 || !box.getAttribute("aria-label")) out.push("cannot be scrolled by keyboard: " + t.caption.textContent) } return out }`)
	x.none("scripts", `() => [...document.querySelectorAll("script,input,button,[onclick],[onload],iframe,link[rel=stylesheet],img")].map(e => e.outerHTML.slice(0, 80))`)
	x.none("figures", `() => [...document.querySelectorAll("figure")].filter(f => !f.querySelector("details table tbody tr") || !f.querySelector(".how code")).map(f => f.textContent.slice(0, 60))`)
	if n := eval[int](x, `document.querySelectorAll("figure").length`); n != 20 {
		t.Errorf("%d figures", n)
	}
}

// overflowing finds what sticks out of the page sideways.
const overflowing = `() => { const w = document.documentElement.clientWidth, out = [];
	if (document.documentElement.scrollWidth > w) for (const e of document.body.querySelectorAll("*")) { const r = e.getBoundingClientRect();
		if (r.right > w + 1 && r.width > 0 && !e.closest(".scroll > table")) out.push(e.tagName + "." + e.className + " to " + r.right + " of " + w + ": " + e.textContent.trim().slice(0, 40)) }
	if (document.documentElement.scrollWidth > w) out.push("the page is " + document.documentElement.scrollWidth + " wide, of " + w)
	return out }`

// TestWidths: the page never scrolls sideways; wide tables do, in boxes of their own.
func TestWidths(t *testing.T) {
	x := open(t, 1280, 900)
	for _, width := range []int64{1920, 1280, 768, 390, 320} {
		x.do(chromedp.EmulateViewport(width, 900))
		eval[bool](x, `document.querySelectorAll("main details").forEach(d => d.open = false), true`)
		x.none(fmt.Sprintf("at %d", width), overflowing)
		x.shot(fmt.Sprintf("width-%d", width))
		eval[bool](x, `document.querySelectorAll("main details").forEach(d => d.open = true), true`)
		x.none(fmt.Sprintf("at %d, with all opened", width), overflowing)
		x.none(fmt.Sprintf("pictures at %d", width), `() => [...document.querySelectorAll("svg")].filter(s => { const r = (s.closest(".folded .landscape .own") || s).getBoundingClientRect(); return r.width > 0 && (r.right > document.documentElement.clientWidth || r.width < 240) }).map(s => s.querySelector("title").textContent)`)
		if width == 390 && eval[int](x, `[...document.querySelectorAll(".scroll")].filter(s => s.scrollWidth > s.clientWidth).length`) == 0 {
			t.Error("no table is too wide for a telephone: the test looks at nothing")
		}
	}
}

// contrast finds text that is not told from what is behind it: a ratio of 4.5 by the
// WCAG, of 3 if it is large.
const contrast = `() => { const out = {}, parse = s => { const m = s.match(/[\d.]+/g).map(Number); return m.length < 4 ? [...m, 1] : m };
	const canvas = document.createElement("canvas").getContext("2d");
	const lum = c => { const f = c.slice(0, 3).map(v => { v /= 255; return v <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4 }); return .2126 * f[0] + .7152 * f[1] + .0722 * f[2] };
	const over = (a, b) => [0, 1, 2].map(i => a[i] * a[3] + b[i] * (1 - a[3]));
	const behind = e => { for (; e; e = e.parentElement) { const c = parse(getComputedStyle(e).backgroundColor); if (c[3] > .99) return c } return getComputedStyle(document.documentElement).colorScheme.includes("dark") ? [18, 18, 18, 1] : [255, 255, 255, 1] };
	const times = {}; // thousands of cells are alike
	for (const e of document.querySelectorAll("body *")) {
		const key = [e, e.parentElement, e.closest("section")].map(p => p ? p.tagName + "." + (p.getAttribute("class") || "") + (p.tagName == "SECTION" ? p.id : "") : "").join(" ");
		if ((times[key] = (times[key] || 0) + 1) > 6) continue;
		if (e.closest(".vh,desc,title,option") || !e.getClientRects().length || ![...e.childNodes].some(n => n.nodeType == 3 && n.textContent.trim())) continue;
		const s = getComputedStyle(e), svg = e instanceof SVGElement, size = parseFloat(s.fontSize), bg = behind(e), fg = over(parse(svg ? s.fill : s.color), bg);
		const a = lum(fg), b = lum(bg), ratio = (Math.max(a, b) + .05) / (Math.min(a, b) + .05), least = size >= 24 || size >= 18.6 && s.fontWeight >= 700 ? 3 : 4.5;
		if (ratio < least) out[e.tagName + "." + (e.getAttribute("class") || "") + " " + ratio.toFixed(2) + " " + fg.map(Math.round) + " on " + bg.slice(0, 3)] = e.textContent.trim().slice(0, 30) }
	return Object.entries(out).map(p => p.join(": ")) }`

// paper is how light the page is, from 0 to 255.
const paper = `(() => { const e = document.createElement("i"); e.style.color = "var(--paper)"; document.body.append(e); const c = getComputedStyle(e).color.match(/\d+/g).map(Number); e.remove(); return Math.round((c[0] + c[1] + c[2]) / 3) })()`

// TestColours: light and dark, as the reader prefers.
func TestColours(t *testing.T) {
	x := open(t, 1280, 900)
	for _, prefers := range []string{"light", "dark"} {
		x.do(media("", prefers))
		if p := eval[int](x, paper); (p < 80) != (prefers == "dark") {
			t.Errorf("%s: the paper is %d of 255", prefers, p)
		}
		x.none(prefers, contrast)
		x.shot("prefers-" + prefers)
	}
}

// TestKeyboard: the first key leads into the answer, and the focus is seen.
func TestKeyboard(t *testing.T) {
	x := open(t, 1280, 900)
	x.do(chromedp.Reload(), chromedp.KeyEvent("\t"))
	if !eval[bool](x, `!!document.activeElement.closest("#answer")`) {
		t.Error("the first stop is not in the answer")
	}
	eval[bool](x, `document.querySelector("#answer details").open = document.querySelector("#more").open = true`)
	seen := map[string]bool{}
	for range 60 {
		x.do(chromedp.KeyEvent("\t"))
		where := eval[string](x, `(e => { const s = getComputedStyle(e), r = e.getBoundingClientRect(); return e.tagName + " " + (parseFloat(s.outlineWidth) >= 1 && s.outlineStyle != "none" || s.boxShadow != "none") + " " + (r.bottom > 0 && r.top < innerHeight) })(document.activeElement)`)
		tag, rest, _ := strings.Cut(where, " ")
		if tag == "BODY" { // past the last stop
			break
		}
		seen[tag] = true
		if rest != "true true" {
			t.Errorf("the focus is not seen: %s (outlined, within the window)", where)
		}
	}
	for _, tag := range []string{"A", "DIV", "SUMMARY"} {
		if !seen[tag] {
			t.Errorf("no stop at a %s among %v", tag, seen)
		}
	}
}

// A page of A4 less its margins, in CSS pixels: 182 mm by 265 mm.
const sheetWidth, sheetHeight = 688, 1001

// TestPrint: on paper nothing is clipped, dark or in two pieces. What is closed at first,
// the figures' tables and the long lists, would fill most of the sheets: it is not there.
func TestPrint(t *testing.T) {
	x := open(t, sheetWidth, sheetHeight)
	x.do(media("print", "dark"), chromedp.Reload()) // all measurements are printed, although they are closed
	x.none("on a sheet", overflowing)
	x.none("tables", fmt.Sprintf(`() => [...document.querySelectorAll(".scroll")].map(s => [s, s.firstElementChild.getBoundingClientRect().width]).filter(([s, w]) => w > (s.closest(".wide") ? %d : %d)).map(([s, w]) => s.getAttribute("aria-label") + " " + w)`, sheetHeight, sheetWidth))
	x.none("pictures", fmt.Sprintf(`() => [...document.querySelectorAll("svg")].filter(s => s.getClientRects().length).map(s => [s, s.getBoundingClientRect()]).filter(([s, r]) => r.left < 0 || r.right > %d || r.height > %d || r.width < 200).map(([s, r]) => s.querySelector("title").textContent + " " + [r.left, r.right, r.height])`, sheetWidth, sheetHeight))
	x.none("pieces", `() => [...document.querySelectorAll("svg,tr")].filter(e => getComputedStyle(e).breakInside != "avoid").map(e => e.tagName + " " + e.textContent.slice(0, 40))`)
	x.none("closed lists say where they are", `() => [...document.querySelectorAll("main details:not(#more)")].filter(d => !d.parentElement.closest("figure,details:not(#more)")).filter(d => !d.matches(".fold") || d.lastElementChild.getClientRects().length || !d.firstElementChild.getClientRects().length || !getComputedStyle(d.firstElementChild, "::after").content.includes("on the page")).map(d => d.textContent.slice(0, 40))`)
	x.none("navigation", `() => [...document.querySelectorAll("nav")].filter(e => e.getClientRects().length).map(e => e.id || e.tagName)`)
	x.none("contrast", contrast)
	if p := eval[int](x, paper); p != 255 {
		t.Errorf("the paper is %d of 255", p)
	}
	x.do(media("", "dark"))
	pdf, err := chromedp.Run(x.ctx, chromedp.PrintToPDF(chromedp.PDFPreferCSSPageSize(), chromedp.PDFPrintBackground(), chromedp.PDFStream()))
	if err != nil {
		t.Fatal(err)
	}
	if n := bytes.Count(pdf, []byte("/Type /Page\n")) + bytes.Count(pdf, []byte("/Type /Page ")); n < 5 {
		t.Errorf("a PDF of %d bytes with %d pages", len(pdf), n)
	}
	if *keep != "" {
		if err := os.WriteFile(filepath.Join(*keep, "report.pdf"), pdf, 0o666); err != nil {
			t.Error(err)
		}
	}
}
