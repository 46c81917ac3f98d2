package stall

import "fmt"

// windows are the lengths of runs, in transactions. Growth is measured over the last three
// quarters. A stall passes in the first run without a finding, so a cost that levels off
// or a horizon that lags by a constant is no failure.
var windows = [...]int{96, 512, 4096}

// historySlack is how many bytes a stalled call may hold beyond the reference in [longHistory].
const historySlack = 4 << 10

// check adds every stall of s to r.
func (s scenario) check(r *Result) error {
	if s.need&newTransaction != 0 && s.state.Name == newManager && !s.load.guards {
		if err := s.checkLateWork(r); err != nil {
			return err
		}
	}
	var references [len(windows)]*measurement
	for write := 1; ; write++ {
		f := Finding{Operation: s.op.Name, State: s.state.Name, Load: s.load.name, Call: s.call}
		for i, n := range windows {
			got, err := s.run(write, n)
			if err != nil {
				return fmt.Errorf("stalled after step %d in %s: %w", got.point.Step, got.point.Where, err)
			}
			if !got.stalled {
				return nil
			}
			if references[i] == nil {
				want, err := s.run(noStall, n)
				if err == nil && want.blocked != "" {
					err = fmt.Errorf("deadlock: %s", want.wait)
				}
				if err != nil {
					return fmt.Errorf("without a stall: %w", err)
				}
				references[i] = &want
			}
			f.Point = got.point
			f.Kind, f.Detail = s.judge(got, *references[i], n)
			// Long runs are slow, and need not confirm a known failure again.
			if f.Kind == "" || f.Kind == got.blocked || r.has(f.Point, f.Load, f.Kind) {
				break
			}
		}
		r.add(f)
	}
}

// judge compares a run of n transactions with the reference. It returns "" if the run passes.
func (s scenario) judge(got, want measurement, n int) (Kind, string) {
	measured := n - n/4
	allowed := measured // a byte for each transaction
	if want.guarded {
		allowed += max(want.growth, 0) * 5 / 4
	}
	required := got.mark
	if want.horizon < want.mark {
		required = min(required, want.horizon)
	}
	switch {
	case got.growth > allowed:
		return Grows, fmt.Sprintf("by %d bytes in %d transactions, want at most %d", got.growth, measured, allowed)
	case got.blocked != "":
		return got.blocked, got.wait
	case got.horizon < required:
		return HorizonStalls, fmt.Sprintf("at xid %d after %d transactions, want at least %d", got.horizon, n, required)
	case s.state.Name == longHistory.Name && got.bytes > want.bytes+historySlack:
		return KeepsHistory, fmt.Sprintf("%d bytes are in use, but only %d if a guard is held in place of the stalled call", got.bytes, want.bytes)
	}
	return "", ""
}
