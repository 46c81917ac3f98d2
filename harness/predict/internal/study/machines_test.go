package study

import (
	"context"
	"slices"
	"testing"
	"time"

	"xidlab/harness/predict/profile"
	"xidlab/internal/machine/job"
	"xidlab/internal/measured"
)

func TestAFailureOnAnotherMachineRemovesEveryCurve(t *testing.T) {
	onlyOnXeon := func(ctx context.Context, jobs []job.Job) ([]job.Outcome, error) {
		outcomes, err := formula(ctx, jobs)
		for i, j := range jobs {
			if j.Variant == "calls" && j.Machine.Name == "xeon" {
				outcomes[i] = job.Outcome{Failure: "lost a commit"}
			}
		}
		return outcomes, err
	}
	variants, workloads, cores := []string{"ops", "calls", "wrong"}, []Workload{{Name: "w"}}, []int{1, 2, 128}
	on := func(name string) Settings { return Settings{Machine: load(t, name), Seed: 1, Seeds: 1, Length: 1} }
	p, err := Sweep(t.Context(), onlyOnXeon, on("lab"), variants, workloads, cores)
	for _, name := range []string{"epyc", "xeon"} {
		if err == nil {
			err = AddMachine(t.Context(), p, onlyOnXeon, on(name), variants, workloads, cores)
		}
	}
	if err != nil || len(p.Others) != 2 || len(p.Failures) != 2 || p.Failures[1].Row != "seed 1 on xeon" {
		t.Fatalf("%+v, %v", p, err)
	}
	for _, m := range append(p.Others, p) {
		if !slices.Equal(m.Variants(), []string{"ops"}) || len(m.Withheld) != 1 {
			t.Errorf("%s has %+v and %+v", m.Machine.Name, m.Curves, m.Withheld)
		}
	}
}

func TestASimulationHasRoomForTheWork(t *testing.T) {
	for work, want := range map[time.Duration]float64{0: 2e6, 5 * time.Microsecond: 2e6, time.Millisecond: 1e8} {
		s := Settings{Seeds: 1, Length: 0.5}
		if got := s.jobs("v", Workload{Work: work}, 1, false)[0].Limits.Time; got != want {
			t.Errorf("with %v, a simulation lasts %v ns, want %v", work, got, want)
		}
	}
}

// The fit must not explain the work by slower instructions.
func TestCalibrationKnowsTheWork(t *testing.T) {
	const work = 20 * time.Microsecond
	truth := load(t, profile.Default)
	r := measuredOn(t, truth, 1)
	for _, row := range r.Rows {
		if s := &row.Slices[0]; row.Variant != measured.Reference {
			s.Seconds += float64(s.Ops) * work.Seconds() / float64(row.Threads)
		}
	}
	m, err := NewMeasurement(r, func(_, name string) (Workload, string) { return Workload{Name: name, Work: work}, "" })
	if err != nil {
		t.Fatal(err)
	}
	trial, err := m.Trial(t.Context(), formula, Settings{Machine: truth, Seed: 1, Seeds: 1, Length: 1})
	if err != nil || trial.Machine.Costs != truth.Costs {
		t.Errorf("%+v, %v", trial, err)
	}
}

func TestTheWorkLimitsTheBand(t *testing.T) {
	s := Settings{Machine: load(t, "xeon"), Seed: 1, Seeds: 1, Length: 1}
	s.Machine.Costs.Op, s.Machine.Band = 1, 2 // a core does a million units in a second
	for work, want := range map[time.Duration]float64{100: 8e6, 800: 5e6, 1001: 4e6} {
		p, err := Sweep(t.Context(), formula, s, []string{"ops"}, []Workload{{Name: "w", Work: work}}, []int{4})
		if err != nil || p.Curves[0].Last().High != want || p.Curves[0].Last().Low != 2e6 {
			t.Errorf("with %v: %+v, %v", work, p.Curves, err)
		}
	}
}
