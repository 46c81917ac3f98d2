package command

import (
	"context"
	"runtime"
	"time"

	"xidlab/cli/internal/cpuload"
	"xidlab/cli/internal/endure"
	"xidlab/cli/internal/predict"
	"xidlab/harness"
	"xidlab/harness/evidence"
	"xidlab/harness/gate"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stress"
	"xidlab/harness/survey"
	"xidlab/variants"
)

// A system is what commands need from the machine, and the runs that end by its
// clock. Tests substitute a fixed machine and runs that end by count.
type system struct {
	topology func() pin.Topology
	tryPins  func(cpus []int) error
	clock    func() pin.Clock
	now      func() time.Time
	sleep    func(time.Duration)
	measure  func(context.Context, harness.Config, *result.Recorder) (notes []string, err error)
	stress   func(context.Context, stress.Config) (*stress.Report, error)
	endure   func(context.Context, endure.Config) (result.Endurance, error)
	survey   func(context.Context, survey.Config) (*survey.Report, error)
	gate     func(context.Context, *gate.Config, *gate.State) error

	watchLoad     func() (busy func() bool)
	hardwareClock func() error // why it is unavailable
	simulator     func(context.Context, *invocation, *predictFlags) (*simulator, error)
	published     func(ctx context.Context, seed uint64) ([]evidence.Trial, error)
}

func realSystem() system {
	return system{
		topology: pin.ReadTopology, tryPins: tryPins, clock: pin.NewClock, now: time.Now, sleep: time.Sleep,
		measure: harness.Measure, stress: stress.Run, survey: survey.Run, gate: gate.Run, hardwareClock: checkHardwareClock,
		simulator: buildSimulator, published: predict.Published, endure: endure.Run, watchLoad: cpuload.Watch,
	}
}

// checkHardwareClock runs the check with the GOMAXPROCS that measurements have.
func checkHardwareClock() error {
	defer setProcs(pin.ReadTopology())()
	return variants.CheckHardwareClock()
}

// tryPins reports whether a thread can be pinned to each of the CPUs.
func tryPins(cpus []int) error {
	for _, cpu := range cpus {
		failed := make(chan error)
		go func() { // it stays locked, and its thread ends with it
			_, err := pin.Thread(cpu)
			failed <- err
		}()
		if err := <-failed; err != nil {
			return err
		}
	}
	return nil
}

// setProcs makes GOMAXPROCS the number of CPUs, whatever quotas and variables
// say: it is the same for all rows, and a part of the machine's fingerprint.
func setProcs(top pin.Topology) (undo func()) {
	was := runtime.GOMAXPROCS(len(top.Order()))
	return func() { runtime.GOMAXPROCS(was) }
}
