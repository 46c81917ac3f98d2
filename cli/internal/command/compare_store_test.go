package command

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testfile"
)

// withFinal stores a default run of 0.9.0 from an idle machine. The workers of the store have waited for each other.
// epoch is faster than rwmutex everywhere, except perhaps in the final.
func withFinal(t *testing.T, speedInFinal float64, rounds int) string {
	t.Helper()
	return storedThree(t, func(r *measured.Run) {
		r.Rows = append(r.Rows, scorecardtest.Row(measured.Reference, measured.FetchAdd, 2, 9, 1))
		for _, row := range r.Store {
			if speed := map[string]float64{"rwmutex": 1, "epoch": speedInFinal}[row.Variant]; speed > 0 {
				r.Final = append(r.Final, scorecardtest.Row(row.Variant, row.Workload, row.Threads, rounds, speed,
					row.Params...))
			}
		}
		r.Store = append(r.Store, scorecardtest.Row(measured.Reference, "tpc-b", 2, 9, speedInFinal)) // no drift of the machine
		for _, row := range slices.Concat(r.Store, r.Final) {
			for i := range row.Slices {
				row.Slices[i].Contamination = measured.Contamination{CoRun: 0.8, RunDelay: time.Millisecond}
			}
		}
	})
}

func TestCompareReachesTheStore(t *testing.T) {
	fast, slow := withFinal(t, 2, 30), withFinal(t, 0.1, 60)
	short := storedThree(t, func(r *measured.Run) {
		for i := range r.Store {
			r.Store[i].Slices = r.Store[i].Slices[:3]
		}
	})
	for _, c := range []struct {
		args                 []string
		code, lines, inStore int
		samples              int // of the store's last case
	}{
		{[]string{"rwmutex", "epoch", "-in", fast}, exit.OK, 2, 2, 39},
		{[]string{"rwmutex", "epoch", "-in", slow}, exit.Failed, 2, 2, 69},
		{[]string{"rwmutex", "epoch", "-in", slow, "-row", "Txn"}, exit.OK, 1, 0, 0},
		{[]string{"sharded", "epoch", "-in", slow}, exit.OK, 2, 2, 9}, // sharded has only the first samples
		{[]string{"rwmutex", "epoch", "-in", short}, exit.Inconclusive, 2, 2, 3},
		{[]string{"rwmutex", "epoch", "-in", short, "-row", "Txn"}, exit.OK, 1, 0, 0},
		{[]string{"rwmutex", "epoch", "-in", short, "-row", "Ycsb|Tpc"}, exit.Inconclusive, 2, 0, 0},
		{[]string{fast, slow}, exit.Failed, 6, 6, 39},
	} {
		code, out, log := command(t, append([]string{"compare", "-json"}, c.args...)...)
		got := compared{Store: new(compared)}
		if err := json.Unmarshal([]byte(out), &got); err != nil || code != c.code || len(got.Lines) != c.lines ||
			len(got.Store.Lines) != c.inStore || c.inStore > 0 && got.Store.Lines[c.inStore-1].N != c.samples {
			t.Errorf("%q: exit code %d, %v\n%s%s", c.args, code, err, out, log)
		}
	}
	_, out, log := command(t, "compare", "rwmutex", "epoch", "-in", short)
	contains(t, out+log, "THE STORE", "tpc-b/rows=100000", "in the store, inconclusive: 2 of 2")

	r := loadRun(t, fast)
	stored := func() string {
		text, _ := json.Marshal(r)
		file := filepath.Join(t.TempDir(), "run.json")
		testfile.Write(t, file, string(text))
		return file
	}
	r.Rows = r.Rows[2:] // without rwmutex
	refuses(t, exit.Usage, "-row 'Ycsb|Tpc' compares the store", "compare", "rwmutex", "epoch", "-in", stored())
	r.Store, r.Final = nil, nil
	_, out, _ = command(t, "compare", fast, stored())
	contains(t, out, "Only one run has a store stage")
}
