package study

import (
	"context"
	"slices"

	"xidlab/internal/evidence"
)

// AddMachine also predicts the variants of p on s.Machine. A variant that fails on any machine has no curve on any.
func AddMachine(ctx context.Context, p *evidence.Prediction, simulate Simulator, s Settings, variants []string,
	workloads []Workload, cores []int) error {
	other, err := Sweep(ctx, simulate, s, variants, workloads, cores)
	if err != nil {
		return err
	}
	failed := func(variant, workload string) bool {
		return slices.ContainsFunc(p.Failures, func(x evidence.Failure) bool {
			return x.Variant == variant && x.Workload == workload
		})
	}
	for _, x := range other.Failures {
		if x.Row += " on " + s.Machine.Name; !failed(x.Variant, x.Workload) {
			p.Failures = append(p.Failures, x)
		}
	}
	other.Failures, p.Others = nil, append(p.Others, other)
	for _, on := range slices.Concat([]*evidence.Prediction{p}, p.Others) {
		on.Curves = slices.DeleteFunc(on.Curves, func(c evidence.Curve) bool { return failed(c.Variant, c.Workload) })
		on.Withheld = slices.DeleteFunc(on.Withheld, func(w evidence.Withheld) bool {
			return failed(w.Variant, w.Workload)
		})
	}
	p.Others = slices.DeleteFunc(p.Others, func(on *evidence.Prediction) bool { return len(on.Curves) == 0 })
	return nil
}
