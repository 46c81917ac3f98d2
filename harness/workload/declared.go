package workload

import (
	"fmt"
	"regexp"

	"xidlab/core"
)

// The gate builds this package in older commits, so it names neither core.Lagger nor core.Limiter.

func unwrapped(m core.Manager) core.Manager {
	if p, ok := m.(Proxy); ok {
		m, _ = p.Proxied()
	}
	return m
}

// NeedOpen returns an error that wraps [ErrUnsupported] if m, or the manager behind it, states a
// limit below n open transactions.
func NeedOpen(m core.Manager, n int) error {
	if l, ok := unwrapped(m).(interface{ MaxOpen() int }); ok && l.MaxOpen() > 0 && l.MaxOpen() < n {
		return fmt.Errorf("room for more than %d open transactions: %w", l.MaxOpen(), ErrUnsupported)
	}
	return nil
}

var lacking = regexp.MustCompile(`core\.\w+|room for more than \d+ open transactions|a vacuum`)

// Lacks returns what a manager lacks according to an error that wraps [ErrUnsupported].
func Lacks(err error) string {
	if what := lacking.FindString(err.Error()); what != "" {
		return what
	}
	return "a capability"
}

// beginAll begins n transactions beside the idle ones.
func (r *mixRun) beginAll(n int) (xs []core.Xid, err error) {
	if err := NeedOpen(r.m, len(r.idle)+n); err != nil {
		return nil, err
	}
	defer func() {
		if len(xs) > 0 && len(xs) < n {
			err = fmt.Errorf("with %d transactions open, Begin panicked: %v; if that is a limit by design, add the method MaxOpen() int", len(r.idle)+len(xs), recover())
		}
	}()
	for range n {
		xs = append(xs, r.m.Begin())
	}
	return xs, nil
}

// beginYoung begins the n young transactions.
func (r *mixRun) beginYoung(n int) error {
	xs, err := r.beginAll(n)
	for _, x := range xs {
		r.young = append(r.young, decided{xid: x})
	}
	return err
}

// The wording of internal/horizon.
const (
	tooHigh = "too high: vacuum would remove versions that are needed"
	tooLow  = "too low: look for a guard that was kept; only a core.Lagger may have an inexact horizon"
)

func horizonLags(m core.Manager) bool {
	l, ok := unwrapped(m).(interface{ HorizonLags() bool })
	return ok && l.HorizonLags()
}

// CheckHorizon calls OldestRequired of an idle manager, and compares the result with the exact
// horizon. None stands for PeekNext. A manager whose horizon lags may return less.
func CheckHorizon(m core.Manager, r core.Retainer, exact core.Xid) error {
	h, required := r.OldestRequired()
	next, fault := m.PeekNext(), ""
	if exact == core.None {
		exact = next
	}
	switch {
	case h > exact:
		fault = tooHigh
	case h < exact && !horizonLags(m):
		fault = tooLow
	case required != (h < next):
		fault = "the boolean must say whether it is below PeekNext"
	default:
		return nil
	}
	return fmt.Errorf("OldestRequired = %d, %v, want %d, %v; %s", h, required, exact, exact < next, fault)
}
