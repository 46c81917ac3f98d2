package scaling

//ci:skip-package race

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"xidlab/internal/evidence"
)

// predicted reads machines such as "a: lock 1=1 2=2 4=2? busy; free 1=1 2=2 | b: ...". A curve has cores=rate, and may
// end with why its later figures are withheld.
func predicted(text string) *evidence.File {
	var all []*evidence.Prediction
	for part := range strings.SplitSeq(text, "|") {
		name, curves, _ := strings.Cut(strings.TrimSpace(part), ":")
		p := &evidence.Prediction{Machine: evidence.Profile{Name: name}}
		p.Machine.Validated.Cores = 64
		p.Curves = []evidence.Curve{{Variant: strings.Fields(curves)[0], Workload: "another"}}
		for line := range strings.SplitSeq(curves, ";") {
			fields := strings.Fields(line)
			c := evidence.Curve{Variant: fields[0], Workload: "w", Work: 1250 * time.Nanosecond}
			for _, field := range fields[1:] {
				cores, rate, _ := strings.Cut(field, "=")
				pt := evidence.Point{Unsteady: strings.HasSuffix(rate, "?")}
				pt.Cores, _ = strconv.Atoi(cores)
				pt.Rate, _ = strconv.ParseFloat(strings.TrimSuffix(rate, "?"), 64)
				pt.Low, pt.High = pt.Rate/1.5, pt.Rate*1.5
				switch field {
				case "busy":
					p.Withheld = append(p.Withheld, evidence.Withheld{Variant: c.Variant, Workload: "w", From: 64})
				case "large":
					p.Withheld = append(p.Withheld, evidence.Withheld{Variant: c.Variant, Workload: "w", From: 65})
				case "elsewhere":
					p.Withheld = append(p.Withheld, evidence.Withheld{Variant: c.Variant, Workload: "another", From: 2})
				case "hypothetical":
					c.Hypothetical = true
				default:
					c.Points = append(c.Points, pt)
				}
			}
			if len(c.Points) > 0 {
				p.Curves = append(p.Curves, c)
			}
		}
		all = append(all, p)
	}
	all[0].Others = all[1:]
	return &evidence.File{Prediction: all[0], Designs: evidence.Designs{{Variant: "mine", Source: "1"}}}
}

func TestAnswer(t *testing.T) {
	const four, eight = " 1=1 2=2 4=4 8=4 16=4", " 1=1 2=2 4=4 8=8"
	many := "a: rwmutex" + four + "; epoch/block=8" + eight + "; mine" + eight
	for _, name := range strings.Fields("epoch-tsc p q r s t") {
		many += "; " + name + eight
	}
	for text, want := range map[string]string{
		"a: x" + four + "; y" + eight + "; z" + eight: "a: x stops scaling at 4 cores; y and z scale to 8 cores",
		"a: x" + four + "; y" + four:                  "a: x and y stop scaling at 4 cores",
		many:                                          "a: rwmutex stops scaling at 4 cores; epoch/block=8 and mine scale to 8 cores",

		"a: x 1=2 2=3":                         "a: x scales to 2 cores",
		"a: x 1=2 2=2.99":                      "a: x stops scaling at 1 core",
		"a: x 1=1 2=1 4=2 8=4":                 "a: x scales to 8 cores",
		"a: x 1=1 2=1 4=2 16=7.5":              "a: x gains only 7.5× from 1 to 16 cores",
		"a: x 1=1 2=1.4 4=2 8=2.8 16=3.9 32=3": "a: x gains only 3.9× from 1 to 16 cores",
		"a: x 1=1 64=1.4":                      "a: x stops scaling at 1 to 64 cores",
		"a: x 1=1 64=48":                       "a: x scales to 64 cores",
		"a: x 1=1 32=32 33=31":                 "a: x scales to 33 cores",
		"a: x 1=1 2=2 4=2?":                    "a: x stops scaling at 2 cores (unsteady)",
		"a: x 1=1 2=2? 4=2":                    "a: x stops scaling at 2 cores (unsteady)",
		"a: x 1=1":                             "a: x gets a single figure, for 1 core",
		"a: x 1=1 4=3.3 6=2":                   "a: x peaks at 4 cores",
		"a: x 1=1 2=2 large":                   "a: x gets no figure beyond 2 cores",
		"a: x 1=1 2=2 elsewhere":               "a: x scales to 2 cores",
		"a: x 1=1 2=2 busy":                    "a: x gets no figure beyond 2 cores",
		"a: x 1=1 2=2 4=2 busy":                "a: x stops scaling at 2 cores",
		"a: x 1=1 2=2 hypothetical":            "a: x gets only hypothetical figures",
		"a: x busy; y 8=1 16=2":                "a: y scales to 16 cores; there is no figure for x",

		"a: x" + eight + " busy | b: x" + four: "b: x stops scaling at 4 cores",
		"a: x" + four + " | b: x" + four:       "a: x stops scaling at 4 cores",

		"a: x/n=1 1=1 8=2; x 1=1 8=8": "a: with 8 cores, x has 4× the throughput of x/n=1",
		"a: x/n=1 1=1 8=4; x/n=2 1=1 8=8; x/n=3 1=1 8=6; x/n=4 1=9 busy": "a: with 8 cores, x/n=2 has " +
			"2× the throughput of x/n=1, but their error bands overlap; there is no such figure for x/n=4",
		"a: x/n=1 8=1; x/n=2 8=8; x/n=3 8=7": "a: with 8 cores, x/n=2 has 8× the throughput of x/n=1, " +
			"and its error band overlaps that of x/n=3",
		"a: x 1=1 8=8; x/n=1 1=1 busy": "a: x scales to 8 cores; x/n=1 gets no figure beyond 1 core",
	} {
		if got := Answer(Lead(predicted(text), "w")); got != "Predicted at 1.25 µs on "+want+"." {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

func TestConditionsNameTheIdleTransactions(t *testing.T) {
	for want, c := range map[string]evidence.Curve{
		"at 1 µs with 256 idle transactions on a": {Workload: "w/work=1us/active=256", Work: time.Microsecond},
		"at 1 µs on a":          {Workload: "w/work=1us/active=0", Work: time.Microsecond},
		"for w/active=256 on a": {Workload: "w/active=256"},
	} {
		on := &evidence.Prediction{Machine: evidence.Profile{Name: "a"}}
		if got := Conditions(Machine{on, []evidence.Curve{c}}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
