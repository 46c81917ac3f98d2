//go:build sim

package tsc

import "xidlab/internal/sched"

// Read is [sched.ReadCounter] under a scheduler, and the processor's counter otherwise.
func Read() uint64 {
	if sched.Controlled() {
		return sched.ReadCounter()
	}
	return read()
}

// Check returns the skew of the counter that Read reads; real.go has the contract.
func Check() (skew uint64, err error) {
	if sched.Controlled() {
		return sched.CounterSkew, nil
	}
	return checkOnce()
}
