package plot

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testtext"
)

// tables returns the data of all parts of a slide.
func tables(c *Chart) (text string) {
	for _, part := range c.Parts() {
		head, rows := part.Table()
		text += fmt.Sprintln(head, rows)
	}
	return text
}

func TestSlidesShowTheVerdict(t *testing.T) {
	slides := Slides(scorecardtest.Review(2))
	want := []string{
		"slide-1-choice Choose epoch|[figure epoch sharded rwmutex] [[speed-up over rwmutex 2× 1.6× 1×]]|[[0 2× 1.6×] [20us 1.05× 1.04×]]",
		"slide-2-threads On 2 pinned threads|[threads rwmutex sharded epoch] [[1 0.5 0.8 1] [2 1 1.6 2]]",
		"slide-3-time The manager's share|[[the store's own work 800 ns 800 ns 800 ns] [the manager's CPU time 200 ns 450 ns 700 ns] [waiting 0 ns 0 ns 500 ns]]",
		"slide-4-padding The pool's padding pays|padded unpadded]|[2 threads million per second 50 (33.3 to 100) 25 (16.7 to 50)]",
		"slide-5-latency epoch against rwmutex|[99.9 % 6 ms 3 ms 2 ms] [100 % 30 ms 240 ms 810 ms]|[[peak heap, MiB 3 12 27]]",
	}
	if len(slides) != len(want) || Lacking(slides) != nil {
		t.Fatal(Lacking(slides))
	}
	for i, c := range slides {
		testtext.Contains(t, c.Name+" "+c.title+"\n"+tables(c), strings.Split(want[i], "|")...)
		if strings.Contains(c.caption[0], "Not shown") {
			t.Errorf("%s has the caveats %q", c.Name, c.caveats)
		}
	}
}

func TestSlidesAreLegibleOnEveryMachine(t *testing.T) {
	for _, cpus := range []int{1, 2, 64} {
		for _, c := range Slides(scorecardtest.Review(cpus)) {
			slide, legible := c.Slide()
			if w, h := c.inFile().size(); !legible || math.Abs(float64(w/h)-16./9) > 1e-9 {
				t.Errorf("%d CPUs: %s is %v by %v at %d dpi", cpus, c.Name, w, h, slide.slideDPI)
			}
			if c.Name == "slide-2-threads" && (c.beside != nil) != (cpus > 2) {
				t.Errorf("%d CPUs: the store's curve is missing, or has no data", cpus)
			}
		}
	}
}

func TestADeckHasAPageForEachSlide(t *testing.T) {
	data, err := PDF(Slides(scorecardtest.Review(2))...)
	if pages := bytes.Count(data, []byte("/Type /Page\n")); err != nil || pages != 5 || bytes.Count(data, []byte("/MediaBox")) != 1 {
		t.Errorf("%d pages, or pages of several sizes: %v", pages, err)
	}
}

func TestNoPlotDropsAVariantSilently(t *testing.T) {
	r := scorecardtest.Review(2)
	ofSharded := func(row measured.Row) bool { return row.Variant == "sharded" }
	r.Work, r.Rows, r.Endurance = slices.DeleteFunc(r.Work, ofSharded), slices.DeleteFunc(r.Rows, ofSharded), slices.Delete(r.Endurance, 1, 2)
	for _, c := range Charts(verdict.Showing(r, verdict.MainDesigns)) {
		whole := !slices.ContainsFunc(c.Parts(), func(part *Chart) bool { return !part.shows("sharded") })
		said := strings.Count(strings.Join(c.caveats, " "), "sharded")
		if c.Name != "slide-4-padding" && whole != (said == 0) || said > 1 {
			t.Errorf("%s shows sharded: %v, and says %q", c.Name, whole, c.caveats)
		}
	}
}

func TestASlideNamesAHiddenVariantOfItsTitle(t *testing.T) {
	for _, c := range Slides(verdict.Showing(scorecardtest.Review(2), []string{"rwmutex", "sharded"})) {
		if !slices.Contains(c.caveats, "Not shown: epoch.") {
			t.Errorf("%s has the caveats %q", c.Name, c.caveats)
		}
	}
}

func TestSlidesExplainAnUnreliableVariant(t *testing.T) {
	r := scorecardtest.Review(2)
	spoil := func(rows []measured.Row) {
		for _, row := range rows {
			for i := range row.Slices {
				row.Slices[i].Busy = row.Variant == "sharded"
			}
		}
	}
	spoil(r.Work)
	testtext.Contains(t, Slides(r)[0].caption[0], hollowCaveat)
	spoil(r.Store)
	testtext.Contains(t, Slides(r)[2].caption[0], "Unreliable: sharded.")
}

func TestSlidesLeaveOutWhatFailedOrIsMissing(t *testing.T) {
	r := scorecardtest.Review(2)
	for _, c := range Slides(verdict.Excluding(r, []string{"epoch"})) {
		if strings.Contains(c.title+tables(c), "epoch") {
			t.Errorf("%s: %s\n%s", c.Name, c.title, tables(c))
		}
	}
	r.Endurance, r.Padding = nil, nil
	testtext.Contains(t, fmt.Sprint(len(Lacking(Slides(r))), Lacking(Slides(r))), "2 [", "slide-4-padding: the run", "slide-5-latency")
	if r.Facts.Named = true; Slides(r) != nil {
		t.Error("a run of named workloads has slides")
	}
}
