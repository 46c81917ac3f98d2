package pglog

import (
	"fmt"
	"runtime"
	"unsafe"

	"xidlab/harness/trace"
)

// storeMemory is how much of the records, and of a wrapped log, stays in memory.
const storeMemory = 8 << 20

// checkLimits returns an error if the store has failed, or if what has been read so far
// needs more than maxMemory.
func (im *importer) checkLimits() error {
	if im.maxMemory > 0 && im.memoryNeeded() > im.maxMemory {
		return fmt.Errorf("the memory for the trace %w of %d MiB; import a shorter part of the log, or allow more memory", errLimit, im.maxMemory>>20)
	}
	return im.store.Err()
}

// fitsUnwritten counts the bytes that the store keeps in place of its file, and reports whether they fit.
func (im *importer) fitsUnwritten(bytes int64) bool {
	im.unwritten = bytes
	return im.maxMemory <= 0 || im.memoryNeeded() <= im.maxMemory
}

// memoryNeeded estimates the memory to build the trace. The lists and the texts count half as much
// again, for what the Go GC has yet to free.
func (im *importer) memoryNeeded() int64 {
	const (
		op       = int64(unsafe.Sizeof(trace.Op{}))
		object   = int64(unsafe.Sizeof(trace.Object{})) + 24 // with its place in the name table
		process  = 250                                       // its name, its span in a file, and later its list
		prepared = 400                                       // with a text of the usual length
		preparer = 2 << 10                                   // the map of a process that has some
	)
	return op*im.ops + object*int64(im.objects.len()) + process*int64(max(im.processes.len(), len(im.sessions))) +
		prepared*int64(im.nPrepared) + preparer*int64(len(im.prepared)) +
		(im.listMemory+im.objects.bytes+im.unwritten)*3/2
}

// collect runs the Go GC before a large part of the trace is allocated, so that the part can take the
// place of garbage. The Go heap never returns address space, which ulimit -v limits.
func (im *importer) collect() {
	if im.memoryNeeded() > 8*storeMemory {
		runtime.GC()
	}
}
