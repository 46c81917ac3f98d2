package epoch

import "xidlab/core/ssi"

// Options configure a [Manager]. Sizes are rounded up to powers of two. A zero field selects its default, which follows
// the other fields and the value of GOMAXPROCS at creation, so that a segment holds one block per cursor.
type Options struct {
	// Segment is the number of xids in a segment of the commit log, and at least twice Block. Larger
	// segments are allocated less often, but the newest few are always kept whole. The default
	// is 4096 (32 KiB), or 16384 with the Hardware clock and no Block. It grows to hold Cursors blocks, up to 2 MiB.
	// A Segment of at most 4 is meant for tests, and makes every internal threshold small too.
	Segment int

	// Block is the number of xids that are reserved at a time. With 1, all goroutines share one
	// counter, and the manager is Ordered. The default is 64. With the Hardware clock and no Segment,
	// it is 256 or 512. It is smaller if the cursors' blocks would not fit in a Segment.
	Block int

	// Cursors is the number of blocks that are in use at a time. The default is four times GOMAXPROCS,
	// or as many as fit in a Segment. Set it if GOMAXPROCS will rise much later on. If Block is set too and
	// Segment is not, Cursors is an upper limit: the segment is no larger than with only one of the two.
	Cursors int

	// Fan is the fan-out of the tree that holds the older segments, and at least 2. Up to twice as
	// many of the newest segments are found in one step. The default is 64.
	Fan int

	// Reclaim selects how the memory of compacted segments is freed.
	Reclaim Reclaim

	// Clock is the source of CSNs. [Manager.Fallback] tells whether it was available.
	Clock Clock

	// Serializable sizes the tracker of serializable transactions. Its Block defaults to the one above.
	Serializable ssi.Options

	// Unpadded lets the shared cursors lie next to each other, so that a benchmark can show the cost of false
	// sharing. The cursor of a session keeps its padding.
	Unpadded bool
}

// Reclaim selects how the memory of compacted segments is freed.
type Reclaim int

const (
	// Collect leaves the memory to the Go GC. An unregistered snapshot keeps its log segments alive, so
	// its lookups keep working. Only after a prune can it return [core.ErrTooOld]: from InProgress, or
	// for an owner that began after the snapshot.
	Collect Reclaim = iota

	// Recycle reuses the memory at once, so the log allocates almost nothing in the steady state. An
	// unregistered snapshot gets [core.ErrTooOld] if it needs a status word that was overwritten.
	Recycle
)

func (r Reclaim) String() string { return [...]string{"collect", "recycle"}[r] }

// Clock names a source of commit sequence numbers (CSNs).
type Clock int

const (
	// Logical is a counter in shared memory. It works on every machine.
	Logical Clock = iota

	// Hardware is the processor's time stamp counter, with which snapshots and commits
	// write no shared cache line. A reading costs more than an uncontended Logical clock.
	//
	// It needs linux/amd64, and counters that pass a check. The first manager of a process
	// runs the check, which takes milliseconds on an idle machine and gives up after about
	// three seconds. If it fails, managers use the Logical clock: see [Manager.Fallback].
	// It needs an invariant counter from Intel, AMD, Centaur, Hygon or Zhaoxin, and tsc among the kernel's
	// clock sources. The counters may differ by 8192 ticks. Measuring that on several CPUs needs GOMAXPROCS above 1.
	//
	// The counters must stay as they were checked. Do not choose Hardware if the machine
	// may be suspended or migrated, or the process moved to other CPUs. A manager that
	// notices a counter going backwards panics, but it cannot notice every such step.
	Hardware
)

func (c Clock) String() string { return [...]string{"logical", "hardware"}[c] }
