// Package predict runs managers on a simulated machine with many cores.
//
// [Run] takes a [Config] with a machine, workloads and a [Simulator], and returns the predicted curves. [Validate]
// returns the model's error on published measurements, and on a run. [Build] compiles the simulator. docs/predicting.md
// has the method. Read predict.go first.
package predict
