package base

import (
	"context"
	"runtime"

	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/harness/gate"
	"xidlab/harness/measure"
	"xidlab/harness/predict"
	"xidlab/internal/evidence"
	"xidlab/internal/host"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// A System is what commands need from the machine, and the runs that end by its
// clock. Tests substitute a fixed machine and runs that end by count.
type System struct {
	host.Machine
	Measure func(context.Context, measure.Config) (*measure.Report, error)
	Check   func(context.Context, check.Config) (*check.Report, error)
	Survey  func(context.Context, survey.Config) (*survey.Report, error)
	Gate    func(context.Context, gate.Config) (*gate.Report, error)

	HardwareClock func() error // why it is unavailable
	Simulator     func(context.Context, *Invocation, *SimulatorFlags) (*predict.Simulator, error)
	Published     func(ctx context.Context, seed uint64) ([]evidence.Trial, error) // nil fits the real ones
}

func RealSystem() System {
	return System{
		Machine: host.Real(), Measure: measure.Run, Check: check.Run, Survey: survey.Run, Gate: gate.Run, HardwareClock: checkHardwareClock,
		Simulator: BuildSimulator,
	}
}

// checkHardwareClock runs the check within the CPU quota, but with the two threads that it needs.
func checkHardwareClock() error {
	procs := max(host.ReadLimits().Threads(len(pin.ReadTopology().Order())), 2)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(procs))
	return variants.CheckHardwareClock()
}
