// Package gate decides whether one build of a program is slower than another, even on a noisy machine.
//
// [Run] takes a [Config] with a base commit and the benchmarks. It builds and measures both sides, writes the reports,
// and returns the verdict. [SelfTest] returns the gate's error rates on this machine. Read run.go first.
//
// # Method
//
// A benchmark is measured in blocks of four fresh processes that do the same work. A fair coin
// chooses the order ABBA or BAAB, where A is the base and B is the build under test. A block
// yields one number, x = ln((B·B)/(A·A))/2, from the four times. The tests use only the sign of x
// and whether x is below a limit. Each test has an e-value, a number that grows
// with the evidence against chance, and a rule turns those into a verdict. A block affected by
// external load is dropped; that decision does not depend on the measured times.
//
// False FAILs are bounded as follows. If the builds are equal, the four processes of a block run
// the same code, however noisy, drifting or autocorrelated the machine is. The coin alone decides
// which of them are called A, and the opposite toss would turn x into -x. The signs are therefore
// independent fair coin flips, and the e-value is a martingale. By Ville's inequality it reaches
// m/alpha with probability at most alpha/m, so any of m benchmarks does so with probability at
// most alpha, whenever the run stops. This test needs no other assumption. The rate at which real
// slowdowns are detected depends on the noise; [SelfTest] measures it. A gross slowdown and a rise
// in allocations fail by quicker rules, which assume independent samples. TestQuickErrorRates has their rates.
//
// Samples are short, so that a verdict is cheap. Long samples check it in the steady state. They and
// each custom metric add tests of the same kind, among which a benchmark's alpha/m is divided.
//
// The gate runs Go test binaries with equal settings and reads only their output and resource usage,
// so it works on any module. Each side behaves as under go test in a clone of its own.
//
// # Samples and blocks
//
// Both sides are calibrated, and both run the iteration count that suits the slower one; a much
// faster side therefore shows its ns/op with cold caches. Set-up inside the timer lengthens a
// sample, up to a second. A RunParallel case on several CPUs that takes less than 1 µs and
// allocates nothing runs for a fixed time instead, so that it can size its batches.
//
// The rule for external load reads the first thread's wait for a CPU, steal time, idle time, and
// the metric co-run (a worker's smallest CPU share) if the benchmark reports it. It sees neither
// the measured time nor the side. Frequent waits on otherwise idle CPUs count as the benchmark's
// own. No block is dropped if calibration found the working tree three times slower.
//
// # Quick rules
//
//   - Allocations cause a FAIL if every sample of the working tree allocates more than every sample of the base, in
//     seven blocks. The difference must also exceed -alloc-tolerance. If the budget ends, three blocks are enough for a
//     count that is constant on each side. Go rounds these counts down, so the gate checks a rise by one against a
//     memory profile.
//   - The time causes a FAIL if every sample of the working tree takes over twice as long as every sample of the base.
//     That takes four blocks for one benchmark and six for 300, or three if the budget ends. A threefold slowdown in
//     calibration counts as one of them. The rule is the same for short and for long samples.
//
// # Large suites
//
// The first look runs all benchmarks of a package in one process, as go test does, for a tenth of a sample each. It
// takes up to seven rounds on each side. If that is too long for a package with unchanged code, the sides take turns in
// parts. The look then misses a slowdown that one benchmark function causes in a later one. The look alone passes no
// changed code, because its samples are too short to include periodic work. The budget then goes to these, in order:
//
//  1. Benchmarks that look slower, or allocate more.
//  2. The others, one by one. Cheap ones go first, and those for which the look has ruled out least.
//  3. Benchmarks that do not reach the change, if they need measuring.
//  4. Long samples. The first FAIL gets one at once.
//
// Benchmarks with unchanged code are not traced for concurrency.
//
// # Code layout
//
// The blocks take turns among [Config.Layouts] random link orders, and as many others confirm a FAIL. From Go 1.25,
// each function also starts on a cache line. Orders still differ, so the error bounds are approximate, and a benchmark
// that may be slower gets further ones, unless Layouts is 1. A Go before 1.23 has one order, and a note warns of that.
//
// In simulations, the bound on a false PASS holds while a benchmark's time has a standard deviation of up to 4.5 %
// between link orders. Go 1.23 and 1.24 widen that. The first command measures it, and the others repeat the
// simulations:
//
//	go test ./harness/gate/internal/experiment -run '^$' -bench LinkOrders -benchtime 1x \
//		-linked "$PWD/harness/gate/workloads" -linked-bench 'Workload/^txn$/^variant=epoch$'
//	go test ./harness/gate/internal/experiment -run LinkOrderErrorRates -v -simulations 1000
//	go test ./harness/gate/internal/experiment -run QuickErrorRates -v -simulations 200
//
// # Unchanged code
//
// If the test binaries differ, the gate compiles the changed packages and their importers again, and compares the
// compiled symbols. It follows every reference from the benchmark function, from TestMain and from the package
// initializers. So it also finds a changed constant, struct layout or rarely executed branch. A function's
// sub-benchmarks count together. As in the linker, a type's methods count only if reached code can put the type into an
// interface, or reflection can derive it from such a type. They always count with Go 1.20, or if a linked package
// finds types by their names, as reflect2 does.
//
// A benchmark that can start a process counts as changed, because it may build and run any program of the repository.
// That holds for equal binaries too.
//
// Any file of the working tree may differ from the base's, so the same references show whether a benchmark can open a
// file. If it can only open files, it runs once while Linux records which ones. It is unchanged if those are equal on
// both sides. That run is as long as a long sample if the budget allows it, and otherwise at least as long as a short
// one. Like a measurement, it misses a file that is first opened after that. A benchmark that can also ask for a file's
// size or existence is measured. So are all that can open a file, if a link to an outside folder differs.
//
// The gate measures all benchmarks of a package in these cases:
//
//   - An initializer or TestMain reaches the change or can start a process, or the order of initialization has changed.
//   - Assembly, C, an embedded file, the default GODEBUG or a dependency has changed. A newly linked package of the
//     standard library counts as a dependency.
//   - GOFLAGS has -gcflags, -asmflags or -toolexec, or a profile guides the compiler, and the binaries differ.
//   - The gate does not understand the compiler's listing.
//   - There is a -setup, GOFLAGS has -exec, or a linked package has cgo. This also applies to equal binaries.
//
// The gate misses a dependence on unused global variables, through false sharing or the Go GC. A benchmark that is
// worse in every round of the first look is still measured in full.
//
// # Long samples
//
// Both sides run the same count. It aims at the chosen length on the faster side, at most twice as
// much on the slower one, and at most four times as much untimed work.
//
// A long block agrees if it is nearer to the short estimate than to the opposite verdict; that
// boundary is kept between one and two thresholds. The short verdict stands early if three or more
// blocks all agree, and lie farther from the boundary than from each other. Otherwise the long
// blocks feed the tests above, without a confirmation, and their majority counts if the budget ends
// first. Long blocks follow the short ones, FAILs first; a run's first FAIL is checked at once if
// that takes at most a tenth of the budget. One long block upholds or refutes a FAIL of
// allocations, even under external load; growth that only long samples show needs seven.
//
// The check takes about half a minute for each benchmark of a changed package, or two minutes if the samples disagree.
//
// A cost that each process pays once is left out, with a note. It still counts if it causes less than half of the
// growth in a long sample, or doubles that sample's time. It also counts if a long sample has fewer than three times
// the iterations of a short one. Beside such a cost, up to 3 B/op can pass as rounding.
//
// # Reports
//
// The table leaves out a PASS unless it is 5 % slower, allocates more or has a changed metric. The change comes from
// samples that ran next to each other, and the time applies it to the base's median. Each end of the interval is a 95 %
// bound. With fewer than seven blocks, the table has only their range. The profiles of a FAIL stay in
// .git/xbench-gate-profiles.
//
//	outcome                            JSON list                  JUnit
//	PASS, FAIL, ERROR                  benchmarks                 passed, failure, error
//	INCONCLUSIVE                       benchmarks                 skipped
//	accepted with -accept              benchmarks, with accepted  skipped
//	new, with -allow-new               new                        skipped
//	removed, with -allow-removed       removed                    skipped
//	calls b.Skip on both sides         skipped                    skipped
//	optional, with only a first look   unmeasured                 skipped
//	a gap                              gaps                       skipped
//
// A gap is INCONCLUSIVE unless it is accepted. The five rows above it do not affect the exit code.
//
// If all benchmarks are new, the gate exits with 0. If some were removed and none was compared, the run is
// INCONCLUSIVE. A benchmark with unchanged code has the field identical, and also unreached if the binaries differ. Its
// long.status is agreed if the short verdict stands, and decided if the long samples replace it. It is disputed if they
// contradict it without a verdict, which is INCONCLUSIVE. It is unchecked if they were too few.
//
// The reports have the names of benchmarks and metrics, but nothing else that another program prints. If a benchmark
// fails or skips itself, the log gets the first line of its panic, or else its last 40 lines on each stream, unchanged.
// It gets all that a failed go command, git or -setup has printed.
//
// An interrupted gate resumes from .git/xbench-gate, unless a file has changed that could affect it. Give -fresh if an
// input outside the repository has changed.
//
// # Differences from go test
//
// The base is a clone in GOTMPDIR, TMPDIR, /tmp, /var/tmp or beside the working tree, whichever is the first
// outside the repository. Each side has its own GOBIN, first on its PATH.
//
//   - A benchmark cannot use what an earlier benchmark or test has left in memory. If it passes alone, but is worse
//     after the earlier benchmarks in the first look, it is INCONCLUSIVE.
//   - The base lacks the files that git ignores, unless -setup creates them. A replace directive or a symbolic link
//     into the repository leads into the base's clone.
//   - Both sides share HOME, TMPDIR, GOPATH, Go's caches and replaced modules outside the repository. An absolute
//     path in the source leads both to the same file. A go.work outside needs GOWORK=off.
//   - A relative path that leaves the repository finds nothing on the base.
//   - A path to git-ignored files in a variable or in -test-flags stays as it is on the base. That is a gap if a
//     benchmark can use it.
//   - A benchmark must run a tool from -setup by its name. If the tool includes C or assembly of the repository, use
//     an empty GOCACHE.
//   - Packages are built with -trimpath unless they ask for source paths, and go vet does not run.
//   - A benchmark's name must not depend on its folder or on chance. Benchmarks are listed with testing.Verbose set.
//   - A sub-benchmark that exists only because of a git-ignored file counts as new, unless it is named after the file.
//   - A goroutine that starts before the benchmark function is detected only if that waits for it. Else give -cpu 1,2.
//   - A benchmark counts as hung after a tenth of the budget, and at least 5 s. TestMain gets three times that.
//
// On the base, any other path of the repository in a variable or in -test-flags leads into the base's clone. If -setup
// fails because of that or of GOBIN, and prints the missing path, the gate runs it again, up to four times. The command
// then gets the caller's GOBIN, or up to 512 MiB of copies of the git-ignored files. A symbolic link that it makes to
// such files leads to those in the working tree. Such copies and links are a gap.
//
// A failure on the base counts as repaired, with -allow-new, unless the base lacks a file that the benchmark may
// need or the new code fails in the base's folder too. A run without a verdict removes its JUnit file and earlier
// summaries.
package gate
