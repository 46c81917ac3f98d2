// Package study plans simulations, reduces them to predictions, and validates the simulated
// machine against measurements. docs/predicting.md has the method. Read sweep.go first.
package study
