package check

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"testing"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/stress"
	"xidlab/harness/check/script"
	"xidlab/harness/internal/workload"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/spectest"
	"xidlab/variants/rwmutex"
)

func TestWorkersFitTheRoom(t *testing.T) {
	modes := []stress.Mode{{Workers: 16}, {Workers: 16, Pressure: true}, {Workers: 64}}
	for _, c := range []struct {
		room                  int
		sessionsOnly, lowered bool
		want                  string
	}{
		{1, true, false, "[16 16 64]"},
		{2, true, true, "[2 2]"},
		{63, true, true, "[16 16 63]"},
		{64, true, false, "[16 16 64]"},
		{8, false, true, "[8 2 8 2]"},
		{159, false, false, "[16 15 16 15 64]"},
		{160, false, false, "[16 16 64]"},
		{math.MaxInt, false, false, "[16 16 64]"},
	} {
		fitted, lowered := fitModes(modes, c.room, c.sessionsOnly)
		var workers []int
		for _, m := range fitted {
			workers = append(workers, m.Workers)
		}
		if fmt.Sprint(workers) != c.want || lowered != c.lowered {
			t.Errorf("%+v: got %v, %v", c, workers, lowered)
		}
	}
}

func TestScriptRoom(t *testing.T) {
	for _, load := range stress.Scripts() {
		m := &spectest.Engine{Full: rwmutex.New(), Sessions: 3 * script.Room, Declared: true}
		if _, err := load.Start(m, 3, 1); errors.Is(err, workload.ErrUnsupported) {
			t.Error(err)
		}
	}
}

// The limits of time in a config must have no effect.
func TestCountsLimitTheWork(t *testing.T) {
	cfg := counted(t, mine(enginetest.Xids{Limit: 1000}.New))
	cfg.Suite, cfg.Workers, cfg.ScaleWorkers, cfg.Recordings = nil, []int{2, 3}, StoreWorkers, t.TempDir()
	cfg.Counts = &Counts{Rounds: 1, Steps: 2, Free: 12, Commits: 300}
	r, _ := cfg.run(t, exit.OK)
	files, _ := filepath.Glob(filepath.Join(cfg.Recordings, "*"))
	if e := r.Evidence.Subjects[0]; e.Recordings != 16 || len(files) != 16 || e.Workers != 256 || e.ReaderAge != 300 ||
		e.Ages.Writer != 300 {
		t.Errorf("%+v, with %d files", e, len(files))
	}
}

// The first four recordings take turns. Only the managers of one kind of recording are wrong.
func TestEachKindOfRecordingCanFail(t *testing.T) {
	for _, takingTurns := range []bool{true, false} {
		cfg := Config{Workers: []int{2, 3}, Counts: &Counts{Rounds: 1, Steps: 2, Free: 2}}
		recording, _ := cfg.recording()
		recorded := 0
		recording.Recorded = func(stress.Cell, *history.History) error { recorded++; return nil }
		recording.Manager = func() core.Manager {
			if takingTurns && recorded == 0 || !takingTurns && recorded >= 4 {
				return enginetest.Xids{Bug: enginetest.IdleZero}.New()
			}
			return enginetest.Xids{}.New()
		}
		if r, err := cfg.record(t.Context(), recording); err != nil || r.Violation == nil {
			t.Errorf("taking turns %v: no violation, and the error %v", takingTurns, err)
		}
	}
}
