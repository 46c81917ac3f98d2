package command

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

func TestPredictionsAreLabelled(t *testing.T) {
	t.Chdir(t.TempDir())
	out, _ := succeed(t, strings.Fields("predict -variant rwmutex,epoch -workload txn")...)
	contains(t, strings.Join(strings.Fields(out), " "), "PREDICTED, not measured", "epoch 10 20 40 80 160 320 640 356 to", "rwmutex 64 2 90 % <b>.mu",
		"epoch 64 - - none", "epoch is predicted to overtake rwmutex at 2 cores")
	files, _ := filepath.Glob("results/*/*-prediction*")
	if len(files) != 3 {
		t.Fatalf("saved %q", files)
	}
	contains(t, testfile.Read(t, files[1]), "PREDICTED, not measured")
	saved := files[2]

	succeed(t, "predict", "-validate")
	succeed(t, strings.Fields(oneSample+"-variant rwmutex,epoch -workload txn")...)
	pages, _ := filepath.Glob("results/*/*.html")
	contains(t, testfile.Read(t, pages[0]), "predictions, not measurements", "&lt;b&gt;.mu", "overtake", "graviton2: worst case", "Shading")

	for _, line := range []string{"compare " + saved + " " + saved, "predict -validate " + saved} {
		refuses(t, exit.Usage, `has the kind "prediction"`, strings.Fields(line)...)
	}
}

func TestUnvalidatedFiguresAreWithheld(t *testing.T) {
	t.Chdir(t.TempDir())
	out, _ := succeed(t, strings.Fields("predict -variant readview,rwmutex,epoch -workload txn -cores 2,4,128")...)
	out = strings.Join(strings.Fields(out), " ")
	contains(t, out, "cores 2 4 band", "readview 20 - ", "No figure for rwmutex and epoch from 128 cores", "Among the curves that do not end early")
	succeed(t, strings.Fields(oneSample+"-variant rwmutex,epoch -workload txn -plots=false")...)
	succeed(t, "report", "-o", "report.html")
	succeed(t, "report", "-o", "report.md")
	files, _ := filepath.Glob("results/*/*-prediction*")
	for _, text := range []string{out, testfile.Read(t, files[1]), testfile.Read(t, "report.html"), testfile.Read(t, "report.md")} {
		contains(t, text, "No figure for readview from 4 cores")
	}
	f, err := result.LoadEvidence(files[2])
	if err != nil || f.Prediction.Curves[0].Last().Cores != 2 || f.Prediction.Curves[2].Last().Cores != 4 {
		t.Fatalf("%+v, %v", f, err)
	}

	f.Prediction.Machine.Validated = evidence.Validity{} // as in a file of c417ce7
	data, _ := json.Marshal(f)
	testfile.Write(t, files[2], string(data))
	succeed(t, "report", "-o", "report.html")
	contains(t, testfile.Read(t, "report.html"), "No figure for rwmutex and epoch from 4 cores: the file is from an earlier model")

	out, _ = succeed(t, strings.Fields("predict -variant readview,rwmutex,epoch -workload txn -cores 4 -save=")...)
	contains(t, out, "Among the curves that do not end early")
	out, _ = succeed(t, strings.Fields("predict -variant epoch -workload txn -machine xeon -cores 64")...)
	contains(t, strings.Join(strings.Fields(out), " "), "txn has no curve", "such a machine above 32 cores")
	succeed(t, "report", "-o", "report.html")
}

func TestPredictionWithoutTheCounter(t *testing.T) {
	t.Chdir(t.TempDir())
	const line = "predict -variant rwmutex,epoch,epoch-tsc -workload txn -cores 1,8 "
	out, _ := succeed(t, strings.Fields(line+"-machine xeon -save=")...)
	if !strings.Contains(out, "epoch-tsc is predicted to") || strings.Contains(out, "hypothetical") {
		t.Errorf("on x86:\n%s", out)
	}
	out, _ = succeed(t, strings.Fields(line+"-machine graviton2")...)
	contains(t, out, "epoch is predicted to overtake rwmutex")
	succeed(t, strings.Fields(oneSample+"-variant rwmutex,epoch -workload txn -plots=false")...)
	succeed(t, "report", "-o", "report.md")
	files, _ := filepath.Glob("results/*/*-prediction*")
	for _, text := range []string{out, testfile.Read(t, files[1]), testfile.Read(t, "report.md")} {
		contains(t, strings.ReplaceAll(text, "`", ""), "epoch-tsc (hypothetical)", "is hypothetical")
	}
	contains(t, testfile.Read(t, "report.md"), "| `epoch` | `epoch-tsc` (hypothetical) |")
	f, err := result.LoadEvidence(files[2])
	if err != nil || f.Prediction.Curves[1].Hypothetical || !f.Prediction.Curves[2].Hypothetical {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestPredictJSON(t *testing.T) {
	out, log := succeed(t, strings.Fields("predict -json -save= -quick -variant epoch -workload txn -cores 5,3 -machine xeon")...)
	var f evidence.File
	if err := json.Unmarshal([]byte(out), &f); err != nil || log != "" {
		t.Fatalf("%v\n%s%s", err, out, log)
	}
	if p := f.Prediction; f.Kind != "prediction" || p.Seeds != 1 || p.Machine.Name != "xeon" || p.Curves[0].Last().Cores != 5 {
		t.Errorf("%s", out)
	}
}

func TestPredictedFailure(t *testing.T) {
	t.Chdir(t.TempDir())
	code, out, log := command(t, strings.Fields("predict -variant sharded,epoch -workload rollback -plots=false")...)
	if code != exit.Failed || strings.Count(log, "\n") != 1 {
		t.Errorf("exit code %d\n%s", code, log)
	}
	contains(t, out+log, "FAILED: sharded on rollback", "rollback: predicted", "lost a commit")
	succeed(t, strings.Fields("predict -variant sharded -workload txn -plots=false")...) // another workload resolves nothing
	out, _ = succeed(t, strings.Fields(oneSample+"-variant sharded,epoch -workload txn -plots=false")...)
	contains(t, out, "Not recommended: sharded violates the contract")
}

func TestValidate(t *testing.T) {
	t.Chdir(t.TempDir())
	r := &measured.Run{Schema: measured.Schema, Env: evidence.Env{Allowed: "0-1", Online: "0-1"}}
	add := func(variant, workload string, threads int, rate float64) {
		slice := measured.Slice{Ops: int64(rate), Seconds: 1, WorkerOps: make([]int64, threads), Contamination: measured.Contamination{CoRun: 1}}
		slice.WorkerOps[0] = slice.Ops
		r.Rows = append(r.Rows, measured.Row{Variant: variant, Workload: workload, Threads: threads, Slices: []measured.Slice{slice}})
	}
	add(measured.Reference, measured.FetchAddPadded, 1, 4e8)
	add(measured.Reference, measured.FetchAdd, 2, 2e8)
	add(measured.Reference, measured.PingPong, 2, 5e7)
	far := r.Rows[2].Slices[0]
	far.Seconds = 5
	r.Rows[2].Slices = append(r.Rows[2].Slices, far)
	add("epoch", "txn", 1, 1e7)
	add("epoch", "txn", 2, 2.2e7)
	add("epoch", "shop", 2, 1e7)
	add("mine", "txn", 2, 1e7)
	data, _ := json.Marshal(r)
	testfile.Write(t, "run.json", string(data))

	out, _ := succeed(t, strings.Fields("predict -variant epoch -validate run.json -fit new/my.json")...)
	contains(t, strings.Join(strings.Fields(out), " "), "result file: median error over 1 case ≤ 25.0 % 9.1 % met", "shop is unknown", "mine is unknown", "transfer varied 5.0×")
	succeed(t, strings.Fields("predict -variant epoch -machine new/my.json -save=")...)
	refuses(t, exit.Usage, "would change a file that is not a machine profile", strings.Fields("predict -validate run.json -fit run.json")...)

	if code, out, _ := command(t, "predict", "-validate", "-seed", "2"); code != exit.Failed || !strings.Contains(out, "MISSED") {
		t.Errorf("exit code %d\n%s", code, out)
	}
}

func TestPredictRefusals(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"-cores 129":                             "lab has 128 cores",
		"-cores 0":                               "numbers from 1",
		"-machine m1":                            "choose from epyc, graviton2, lab, xeon",
		"-workload tnx":                          `did you mean "txn"`,
		"-variant epoch -workload pgbench-mixed": "raise -length",
		"-seeds 0":                               "from 1 to",
		"-length NaN":                            "give a factor",
		"-processes 0":                           "positive",
		"run.json":                               "a result file needs -validate",
		"-fit x":                                 "-fit needs a result",
		"-validate -variant epoch":               "-variant needs a result",
		"-validate a.json b.json":                "one result file",
		"-validate missing.json":                 "missing.json",
		"-validate a.json -cores 1,2":            "leave out -cores",
	} {
		refuses(t, exit.Usage, want, strings.Fields("predict "+line)...)
	}
	if out, _ := interrupted(t, "predict", "-variant", "epoch"); out != "" {
		t.Errorf("an interrupted prediction prints %s", out)
	}
}
