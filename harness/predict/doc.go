// Package predict runs managers on a simulated machine with many cores.
//
// [Run] takes a [Config] with a machine, workloads and a [Simulator], and returns the predicted curves. [Validate]
// returns the model's error on published measurements, and on a run. [Build] compiles the simulator. docs/predicting.md
// has the errors of the model, and package machine has the model. Read predict.go first.
//
// A simulation covers 4 ms of virtual time, or 200 times the work if that is longer, and twelve times as much if
// threads sleep on a lock. Each figure is the median over the seeds. A worker spends half of its work before Begin and
// half before Commit, and each half varies at random by up to 50 %. A workload with work runs on all profiles, unless
// one is named. The answer is for the profile with the fewest missing figures, and the field others has the rest.
//
// # Where curves end
//
// The field withheld lists the points without a figure. Unless the user has calibrated the profile, these are the
// cases:
//
//   - The simulation has more than 64 cores, or spans several groups of cores. The groups of xeon have 32 cores, and
//     those of epyc have 8.
//   - Goroutines wait for a lock that is acquired more than two million times a second. The model lets one goroutine
//     keep such a lock for too long.
//   - More than 16 goroutines wait to be woken as a group, as in procarray. Go's scheduler then decides the throughput.
//   - padding=false is contended on a profile whose cache lines move in under 60 ns. The model makes a short operation
//     too slow, which hides the cost of false sharing.
//
// # Profiles
//
// All built-in profiles take the costs of ordinary instructions from lab. A fit uses a run's undisturbed samples with
// one thread, and those of the hardware itself. The samples with several threads then test it. It starts from the
// profile that -machine names, and keeps its groups of cores. For two sockets, start from a copy of profile/xeon.json
// with your core counts. The type Profile of xidlab/internal/evidence explains the fields.
//
// The fit also keeps the times of spinning, yielding and waking, although they decide where a lock stops scaling. The
// first command measures those five in nanoseconds, for you to copy. The second compares the measured gain from a
// second CPU with the prediction, on a lock that stops scaling there:
//
//	go test ./harness/predict -run - -bench Runtime
//	go test ./harness/predict -run - -bench SecondCPU -benchtime 15x -machine "$PWD/my.json"
package predict
