// Package measure times managers on real threads.
//
// [Run] takes variants, and a [Config] that may select workloads, CPUs and a duration. It plans its stages, and runs
// them: a short check, the endurance runs, the workloads, and the stages on the store. It saves the samples in a result
// file as it goes, and returns that file. [Fitness] says whether a machine suits such measurements, and package
// workloads is the catalogue. Read configure.go first, which makes the plan, and then stages.go. Package
// internal/sample takes the samples.
//
// # The plan
//
// A default run plans 52 s. The check takes 1 s for each built-in variant and 3 s for one from -with, and the endurance
// run takes 4.5 s. The curve over work gets up to 10 rounds and the store up to 20, or fewer if the time requires it.
// -duration sets the time of all stages after the endurance runs. A stage exceeds its share if the fewest samples for a
// ranking take longer. So does a run on a machine that sets samples up slowly, or with an engine whose commits take
// milliseconds.
//
// The curve over work has 64 workers, or one for each CPU if that is more. It does not change the choice. A variant
// that has failed the check runs last, because it may crash or block. Only the JSON file has its samples.
//
// # Disturbed samples
//
// A sample is disturbed if one thread waited for a CPU for over 5 % of its time, and all threads together for over
// 2.5 % of theirs. It is also disturbed if the hypervisor took over 5 %. Some workers wait on an idle machine too:
// those of the store, those that outnumber the CPUs, and those of a run that is ranked unpinned. Their waits count only
// for the latency of a call. Instead, the run checks about twice a second whether other processes or the hypervisor
// took over a fifth of the CPUs.
//
// # Pinning
//
// A pinned worker is locked to its thread, which sleeps in the kernel when the worker waits for another goroutine.
// After the first round, the run therefore takes the three cases of each variant whose workers slept most. It compares
// up to seven pairs of a pinned and an unpinned sample, except with -costs and -pace. Unpinned figures scatter more,
// because the kernel sometimes keeps two threads on one CPU. Workers that outnumber the CPUs are never pinned.
//
// # Latency, lag and scaling
//
// Latency is measured in one extra sample, in which every 31st call is timed. With more threads than CPUs, every call
// is timed. The store's workloads report no latencies. With -rate, a request is one batch of its workload.
//
// The horizon's lag counts transactions, so gaps between xids do not count. A worker knows only its own transactions,
// and assumes that the others keep pace. If workers take turns on a CPU, the lag of xids with gaps can be too high by
// their number.
//
// With five or more thread counts up to the number of CPUs, -details fits the Universal Scalability Law to the
// throughputs.
//
// # Containers
//
// A CPU quota lowers the default threads and GOMAXPROCS, rounded down. A memory limit lowers the endurance run's cap to
// a quarter of it. A row of the store needs about 300 bytes, and a table that exceeds the limit is refused. A table
// that takes over half of it gets a note, because its old versions and the garbage may still get the process killed. A
// result goes to the machine's usual folder in any case. Its env.gomaxprocs counts all allowed CPUs, and facts.procs
// has the value in use.
package measure
