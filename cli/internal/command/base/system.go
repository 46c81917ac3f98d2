package base

import (
	"context"
	"runtime"
	"time"

	"xidlab/cli/internal/cpuload"
	"xidlab/cli/internal/endure"
	"xidlab/cli/internal/limits"
	"xidlab/harness"
	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/harness/gate"
	"xidlab/harness/predict"
	"xidlab/harness/result"
	"xidlab/internal/affinity"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A System is what commands need from the machine, and the runs that end by its
// clock. Tests substitute a fixed machine and runs that end by count.
type System struct {
	Topology func() pin.Topology
	Limits   func() limits.Limits
	Confine  func(cpus []int) (undo func(), err error)
	TryPins  func(cpus []int) error
	Clock    func() pin.Clock
	Now      func() time.Time
	Sleep    func(time.Duration)
	Measure  func(context.Context, harness.Config, *result.Recorder) (notes []string, err error)
	Check    func(context.Context, check.Config) (*check.Report, error)
	Endure   func(context.Context, endure.Config) (measured.Endurance, error)
	Survey   func(context.Context, survey.Config) (*survey.Report, error)
	Gate     func(context.Context, gate.Config) (*gate.Report, error)

	WatchLoad     func() (busy func() bool)
	HardwareClock func() error // why it is unavailable
	Simulator     func(context.Context, *Invocation, *SimulatorFlags) (*predict.Simulator, error)
	Published     func(ctx context.Context, seed uint64) ([]evidence.Trial, error) // nil fits the real ones
}

func RealSystem() System {
	return System{
		Topology: pin.ReadTopology, TryPins: tryPins, Clock: pin.NewClock, Now: time.Now, Sleep: time.Sleep,
		Measure: harness.Measure, Check: check.Run, Survey: survey.Run, Gate: gate.Run, HardwareClock: checkHardwareClock,
		Simulator: BuildSimulator, Endure: endure.Run, WatchLoad: cpuload.Watch,
		Limits: limits.Read, Confine: limits.Confine,
	}
}

// checkHardwareClock runs the check within the CPU quota, but with the two threads that it needs.
func checkHardwareClock() error {
	procs := max(limits.Read().Threads(len(pin.ReadTopology().Order())), 2)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(procs))
	return variants.CheckHardwareClock()
}

// TryPins reports whether a thread can be pinned to each of the CPUs.
func tryPins(cpus []int) error {
	for _, cpu := range cpus {
		failed := make(chan error)
		go func() { // it stays locked, and its thread ends with it
			_, err := affinity.Thread(cpu)
			failed <- err
		}()
		if err := <-failed; err != nil {
			return err
		}
	}
	return nil
}
