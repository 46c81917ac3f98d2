package scaling

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"xidlab/harness/evidence"
)

// predicted reads machines such as "a: lock 1=1 2=2 4=2? busy; free 1=1 2=2 | b: ...". A curve has cores=rate, and may
// end with why its later figures are withheld.
func predicted(text string) []Machine {
	var all []*evidence.Prediction
	for part := range strings.SplitSeq(text, "|") {
		name, curves, _ := strings.Cut(strings.TrimSpace(part), ":")
		p := &evidence.Prediction{Machine: evidence.Profile{Name: name}}
		p.Machine.Validated.Cores = 64
		p.Curves = []evidence.Curve{{Variant: "other", Workload: "another"}}
		for line := range strings.SplitSeq(curves, ";") {
			fields := strings.Fields(line)
			c := evidence.Curve{Variant: fields[0], Workload: "w", Work: 1250 * time.Nanosecond}
			for _, field := range fields[1:] {
				cores, rate, _ := strings.Cut(field, "=")
				pt := evidence.Point{Unsteady: strings.HasSuffix(rate, "?")}
				pt.Cores, _ = strconv.Atoi(cores)
				pt.Rate, _ = strconv.ParseFloat(strings.TrimSuffix(rate, "?"), 64)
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
			p.Curves = append(p.Curves, c)
		}
		all = append(all, p)
	}
	all[0].Others = all[1:]
	return Machines(all[0], "w")
}

func TestAnswer(t *testing.T) {
	const four, eight = " 1=1 2=2 4=4 8=4 16=4", " 1=1 2=2 4=4 8=8"
	for text, want := range map[string]string{
		"a: x" + four + "; y" + eight + "; z" + eight: "x stops scaling at 4 cores; y and z scale to 8 cores",
		"a: x" + four + "; y" + four:                  "x and y stop scaling at 4 cores",

		"a: x 1=2 2=3":              "x scales to 2 cores",
		"a: x 1=2 2=2.99":           "x stops scaling at 1 core",
		"a: x 1=1 2=1 4=2 8=4":      "x stops scaling at 1 core",
		"a: x 1=1 64=47":            "x stops scaling at 1 to 64 cores",
		"a: x 1=1 64=48":            "x scales to 64 cores",
		"a: x 1=1 32=32 33=31":      "x scales to 33 cores",
		"a: x 1=1 4=4 6=6 8=5":      "x stops scaling at 6 cores",
		"a: x 1=1 2=2 4=2?":         "x stops scaling at 2 cores (unsteady)",
		"a: x 1=1 2=2? 4=2":         "x stops scaling at 2 cores (unsteady)",
		"a: x 1=1":                  "x gets no answer",
		"a: x 1=1 2=2 large":        "x scales to 2 cores",
		"a: x 1=1 2=2 elsewhere":    "x scales to 2 cores",
		"a: x 1=1 2=2 busy":         "x gets no figure beyond 2 cores",
		"a: x 1=1 2=2 4=2 busy":     "x stops scaling at 2 cores",
		"a: x 1=1 2=2 hypothetical": "x gets no answer",

		"a: x 1=1 2=2 busy; y 1=1 2=2":              "x gets no figure beyond 2 cores; y scales to 2 cores",
		"a: x" + four + " | b: x" + eight + " 16=8": "x stops scaling at 4 to 8 cores",
		"a: x" + eight + " 16=8 | b: x" + four:      "x stops scaling at 4 to 8 cores",

		"a: x" + eight + " | b: x" + four: "x stops scaling at 4 cores on b, but scales to 8 cores on a",

		"a: x" + eight + " | b: x 1=1 2=2":              "x scales to 8 cores",
		"a: x" + eight + " | b: x 1=1 2=1 hypothetical": "x scales to 8 cores",
		"a: x" + eight + " | b: x 1=1 2=2 busy":         "x gets no figure beyond 2 cores on b",
		"a: x 1=1 busy | b: x 1=1 2=2 busy":             "x gets no figure beyond 1 core on a",

		"a: x" + eight + " busy | b: x" + four: "x stops scaling at 4 cores on b, but scales to 8 cores on a",

		"a: x 1=1 2=2 4=2? | b: x" + four: "x stops scaling at 2 to 4 cores (unsteady)",
		"a: x 1=1 2=2 4=4 | b: x" + four:  "x stops scaling at 4 cores on b",

		"a: x 1=1 2=2 busy | b: x" + four: "x stops scaling at 4 cores on b, and gets no figure beyond 2 cores on a",
	} {
		if got := Answer(predicted(text)); got != "Predicted at 1.25 µs: "+want+"." {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

func TestScopeNamesEachMachine(t *testing.T) {
	got := Scope(predicted("a: x 1=1 busy; y 1=1 8=8 | b: x 1=1 2=2"))
	for _, want := range []string{"for w on a up to 8 cores and b up to 2 cores.", "1.5×", "upper limit"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
}
