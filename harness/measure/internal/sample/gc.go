package sample

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strconv"
	"time"
)

// A GC is the setting of the Go GC while a sample is measured.
type GC string

const (
	// GCOff turns the Go GC off unless memory runs short, so that its work is not charged to an
	// arbitrary sample.
	GCOff GC = "off"
	// GCBallast runs the Go GC with a large live heap, as in a server; without that heap, the GC would
	// run after every few megabytes of allocation. The heap carries over between samples, so even for
	// a short sample the expected number of collections is proportional to what the sample allocates.
	GCBallast GC = "ballast"
)

const ballastBytes = 64 << 20

// ParseGC parses "off", "ballast", or a GOGC percentage of at least 1. The error lists these choices.
func ParseGC(s string) (GC, error) {
	if n, err := strconv.Atoi(s); GC(s) != GCOff && GC(s) != GCBallast && (err != nil || n < 1) {
		return "", fmt.Errorf("invalid Go GC setting %q: want off, ballast, or a GOGC percentage", s)
	}
	return GC(s), nil
}

// apply switches the collector to g. The result undoes it.
func (g GC) apply(limits memoryLimits) (undo func()) {
	percent := 100
	var ballast []byte
	switch g {
	case GCOff:
		percent = -1
	case GCBallast:
		ballast = make([]byte, limits.ballast)
	default:
		percent, _ = strconv.Atoi(string(g)) // as ParseGC saw it
	}
	was := debug.SetGCPercent(percent)
	limit := debug.SetMemoryLimit(limits.always)
	switch g {
	case GCOff:
		debug.SetMemoryLimit(limits.gcOff)
	case GCBallast:
		runtime.GC()
		makeRoom(limits.ballast) // maps the pages of one GC cycle
		runtime.GC()
	}
	return func() {
		debug.SetGCPercent(was)
		debug.SetMemoryLimit(limit)
		runtime.KeepAlive(ballast)
	}
}

// Room for a slice. A page that the system has yet to map takes as long as hundreds of
// transactions, and on some virtual machines as thousands; a program that has run for long
// has what it needs. So a slice finds mapped what it will allocate.
//
// leastRoom is what it may allocate beyond that; mostRoom, with g applied, what helps: with
// the collector off all of it, within the limit. Beside a ballast, lacksWarmUp takes its
// place. What a percentage costs is the runtime's affair, with all that
// it maps and gives back.
const leastRoom = 1 << 20

func (g GC) mostRoom() int64 {
	if g == GCOff {
		return debug.SetMemoryLimit(-1) / 2
	}
	return 0
}

// makeRoom maps so many bytes for what comes after the next collection, which has to follow
// at once: the runtime keeps about as much as was in use when it last collected.
func makeRoom(bytes int64) {
	const page, chunk = 4 << 10, 32 << 10 // in small chunks, which get the places that a slice gets
	room := make([][]byte, bytes/chunk)
	for i := range room {
		room[i] = make([]byte, chunk)
		for k := 0; k < chunk; k += page {
			room[i][k] = 1
		}
	}
}

// lacksWarmUp reports, once, that c allocates fast enough to need a warm-up, and
// sets it. While other rows run, the runtime returns pages to the system; faulting them
// in again would slow a short window more than it slows a server.
func (c *cell) lacksWarmUp(allocated uint64, in time.Duration) bool {
	const fast = 1.5e9 // bytes per second; the warm-up then covers most of a GC cycle
	if c.mode.GC != GCBallast || c.warmUp > 0 || float64(allocated) < fast*in.Seconds() {
		return false
	}
	c.warmUp = 30 * time.Millisecond
	return true
}
