package pglog

import (
	"fmt"
	"unsafe"

	"xidlab/harness/trace"
)

// storeMemory is how much of the records, and of a wrapped log, stays in memory.
const storeMemory = 8 << 20

// checkLimits returns an error if the store has failed, or if what has been read so far
// needs more than maxMemory.
func (im *importer) checkLimits() error {
	if im.maxMemory > 0 && im.memoryNeeded() > im.maxMemory {
		return fmt.Errorf("the memory for the trace %w of %d MiB; import a shorter part of the log, or allow more memory", ErrLimit, im.maxMemory>>20)
	}
	return im.store.Err()
}

// memoryNeeded estimates the memory to build the trace and to encode it. The packed operations and
// the names count once as they are, and once more for the file and for what the Go GC has yet to free.
func (im *importer) memoryNeeded() int64 {
	const (
		op      = int64(unsafe.Sizeof(trace.Op{}))
		object  = int64(unsafe.Sizeof(trace.Object{})) + 24 // with its place in the name table
		process = 200                                       // its name, its span in a file, and later its list
	)
	return op*im.ops + object*int64(im.objects.len()) + process*int64(max(im.processes.len(), len(im.sessions))) +
		2*(im.packedBytes+im.objects.bytes)
}
