package workload

import (
	"cmp"
	"fmt"
	"regexp"

	"xidlab/core"
	"xidlab/internal/horizon"
)

func unwrapped(m core.Manager) core.Manager {
	if p, ok := m.(Proxy); ok {
		m, _ = p.Proxied()
	}
	return m
}

// NeedOpen returns an error that wraps [ErrUnsupported] if m, or the manager behind it, states a
// limit below n open transactions.
func NeedOpen(m core.Manager, n int) error {
	if room := core.MaxOpen(unwrapped(m)); room < n {
		return fmt.Errorf("room for more than %d open transactions: %w", room, ErrUnsupported)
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

// CheckHorizon calls OldestRequired of an idle manager, and compares the result with the exact
// horizon. None stands for PeekNext. A manager whose horizon lags may return less.
func CheckHorizon(m core.Manager, r core.Retainer, exact core.Xid) error {
	h, required := r.OldestRequired()
	next, lags := m.PeekNext(), core.HorizonLags(unwrapped(m))
	exact = cmp.Or(exact, next)
	flagged := required == (h < next)
	if flagged && (h == exact || h < exact && lags) {
		return nil
	}
	return fmt.Errorf("OldestRequired = %d, %v, want %d, %v; %s", h, required, exact, exact < next,
		horizon.Fault(h, exact, flagged, lags))
}
