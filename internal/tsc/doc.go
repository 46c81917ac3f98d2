// Package tsc reads the processor's time stamp counter, and checks whether its readings
// can order events across CPUs.
//
// Reading a precedes reading b if one thread takes a first, or if shared memory shows that
// order: b's thread loaded what a's thread stored after a, or a's thread, after a, missed
// what b's thread stored before b. With the skew that [Check] returns, then
//
//	b + skew > a
//
// So skew 0 means that readings increase strictly, and skew 1 that they may tie.
//
// Under the sim tag, a model in package sched replaces the counter while the model
// checker or a Pacer runs.
package tsc
