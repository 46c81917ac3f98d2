package command

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/cli/internal/render"
	"xidlab/harness/measure/workloads"
	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/test/testfile"
)

func TestPredictionWithWorkBeginsWithItsAnswer(t *testing.T) {
	t.Chdir(t.TempDir())
	const line = "predict -variant rwmutex,epoch,epoch-tsc -workload txn,session-guarded/work=20us "
	const answer = "Predicted at 20 µs on lab: rwmutex stops scaling at 1 core; epoch and epoch-tsc scale to 64 cores."
	out, _ := succeed(t, strings.Fields(line)...)
	if out = strings.Join(strings.Fields(out), " "); !strings.HasPrefix(out, answer) ||
		strings.Count(out, "txn: predicted") != 1 || strings.Count(out, "work=20us: predicted") != 4 {
		t.Error(out)
	}
	contains(t, out, "upper limit", "machines whose curves can differ", "graviton2 has no time stamp counter")
	plots, _ := filepath.Glob("results/*/*-predicted-session-guarded-work-20us.svg")
	saved, _ := filepath.Glob("results/*/*-prediction.json")
	if len(plots) != 1 || len(saved) != 1 {
		t.Fatalf("saved %q and %q", plots, saved)
	}
	svg := testfile.Read(t, plots[0])
	contains(t, svg, ">PREDICTED at 20 µs on lab: rwmutex stops", ">ideal<", `viewBox="0 0 576 324"`)
	words := strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(svg, " "))
	contains(t, strings.Join(words, " "), "rwmutex stops scaling at 1 core; epoch and epoch-tsc scale", "upper limit")
	f, err := result.LoadEvidence(saved[0])
	if err != nil || len(f.Prediction.Others) != 3 || len(f.Prediction.Others[0].Withheld) != 0 {
		t.Fatalf("%+v, %v", f, err)
	}
	succeed(t, strings.Fields(oneSample+"-variant rwmutex,epoch -workload txn -plots=false")...)
	out, _ = succeed(t, "report", "-o", "report.md")
	contains(t, out, "\n"+answer+" The rest of your engine")
	contains(t, testfile.Read(t, "report.md"), answer, "upper limit", "Simulated machine: xeon", "Predicted on xeon")

	succeed(t, "plot", saved[0], "-kind", "predicted-session-guarded-work-20us", "-variant", "epoch-tsc", "-o", "a.svg")
	if svg := testfile.Read(t, "a.svg"); !strings.Contains(svg, ">epoch-tsc<") || strings.Contains(svg, "rwmutex") {
		t.Errorf("the slide of one variant:\n%s", svg)
	}
	for flags, want := range map[string]string{
		"-o a.pdf": "-kind: predicted-txn or predicted-session-guarded-work-20us", "-o a.csv": "no modes, baseline or CSV",
		"-variant epoch": "give -o", "-o a -variant sharded": `no variant "sharded"`, "-o a -kind scorecard": "with -kind",
	} {
		refuses(t, exit.Usage, want, strings.Fields("plot "+saved[0]+" "+flags)...)
	}

	out, _ = succeed(t, strings.Fields(line+"-save= -machine lab -cores 24")...)
	out = strings.Join(strings.Fields(out), " ")
	contains(t, out, "cores 1 2 4 8 16 24 band", "scale to 24 cores.")

	for _, broken := range []string{`"others": [null,`, `"others": [{},`} {
		text := strings.Replace(strings.Join(strings.Fields(testfile.Read(t, saved[0])), " "), `"others": [`, broken, 1)
		testfile.Write(t, "broken.json", strings.Replace(text, `"others":[`, broken, 1))
		if _, err := result.LoadEvidence("broken.json"); err == nil {
			t.Errorf("a file with %s has opened", broken)
		}
	}
}

func TestEachMachineShowsItsOwnFigures(t *testing.T) {
	f := &evidence.File{}
	for i, name := range []string{"first", "second"} {
		p := &evidence.Prediction{Machine: evidence.Profile{Name: name, Levels: []evidence.CoreGroup{{Cores: 2}}}}
		rate := 11e6 * float64(i+1)
		line := &evidence.HotLine{Field: name + ".mu", Waiting: 1}
		p.Curves = []evidence.Curve{{Variant: "v", Workload: "w", Work: 1,
			Points: []evidence.Point{{Cores: 1, Rate: rate, Low: rate, High: rate, Line: line}}}}
		p.Withheld = []evidence.Withheld{{Variant: "v", Workload: "w", From: 2, Reason: "the " + name + " reason"}}
		if f.Prediction == nil {
			f.Prediction = p
		} else {
			f.Prediction.Others = append(f.Prediction.Others, p)
		}
	}
	var out strings.Builder
	render.Prediction(&out, f)
	first, second, _ := strings.Cut(strings.Join(strings.Fields(out.String()), " "), "Simulated machine: second")
	contains(t, first, "v 11 ", "the first reason", "first.mu")
	contains(t, second, "v 22 ", "the second reason", "second.mu")
}

func TestWorkInEachCommand(t *testing.T) {
	refuses(t, exit.Usage, "predict session-guarded/work=20us", "predict", "-workload", "ycsb-a/work=5us")
	refuses(t, exit.Usage, "work must be a duration", "predict", "-workload", "session-guarded/work=20")
	_, err := workloads.Choose(workloads.Gate, []string{"session-guarded/work=1us"})
	contains(t, fmt.Sprint(err), "not among the gate's benchmarks")
	refuses(t, exit.Usage, "from 1 to 4096", brief(t.TempDir(), "-workload", "ycsb-a/workers=4097")...)
	refuses(t, exit.Usage, "from 1 to 4096", brief(t.TempDir(), "-threads", "4097")...)

	dir := t.TempDir()
	out, _ := succeed(t, brief(dir, "-variant", "rwmutex,epoch", "-workload",
		"session-guarded/active=2/work=1us,ycsb-a/rows=1000")...)
	reported := pin.ProcessUsage().CPU != pin.Unknown
	if strings.Contains(strings.Join(strings.Fields(out), " "), "CPU time of a commit with rwmutex") != reported {
		t.Error(out)
	}
	var cases []string
	for _, row := range loadRun(t, resultFile(t, dir)).Measured() {
		if _, has := row.Metric("cpu-ns/op"); has != (reported && row.Facts.Kind == measured.KindStore) {
			t.Errorf("%s has the metrics %v", row.Name(), row.Metrics)
		}
		cases = append(cases, fmt.Sprint(row.Variant, " ", row.FullName(), " ", row.Facts.Kind))
	}
	contains(t, strings.Join(cases, ", "), "epoch session-guarded/work=1us/active=2 sessions")
}
