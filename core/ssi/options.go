package ssi

import (
	"cmp"
	"math/bits"
	"runtime"
)

// Options are the sizes of a [Tracker]. A zero field selects the default, which follows
// the other fields and the value of GOMAXPROCS at [New]. Tests use small sizes to reach
// the slow paths often.
type Options struct {
	// Parts is the number of lock partitions for single keys, and Groups the number
	// for collections and scopes. Each group has Stripes locks: a writer takes one,
	// and a predicate reader takes all. Buckets is the number of lock partitions
	// for registered transactions; calls in the same bucket wait for each other.
	// Each is rounded up to a power of two. The defaults are 256, 16, 16 and 64. On a
	// large machine there are four parts and four buckets per CPU, and a stripe per four CPUs.
	Parts, Groups, Stripes, Buckets int

	// Block is the number of consecutive xids that share a bucket, rounded up to a power
	// of two. Set it to the number of consecutive xids that one processor is likely to
	// get. Default 1.
	Block int

	// Reads limits the single-key reads that are tracked for one transaction. At this
	// number, the tracker replaces them by reads of their whole collections or scopes.
	// Default 1024.
	Reads int

	// Least is the minimum capacity of a partition, in read and write records. With
	// 1, every insertion looks for obsolete records. Default 8.
	Least int

	// Most is the maximum capacity of a partition. It is rounded up to a power of two, and is
	// at least 8 and at least Least. A full partition summarizes its oldest records, which can
	// cause more serialization failures. The default is 1024, or with fewer than 256 Parts
	// as much more as keeps their total capacity. Values above 2^30 count as 2^30, so
	// math.MaxInt in effect turns the summaries off.
	Most int

	// Unlocked disables locking. The caller must serialize all calls.
	Unlocked bool

	// Collide makes every key hash to 0, so that tests can force collisions.
	Collide bool
}

// Small returns small sizes, with which tests reach the slow paths often.
func Small() Options {
	return Options{Parts: 2, Groups: 1, Stripes: 2, Buckets: 4, Block: 1, Reads: 3, Least: 1, Most: 8}
}

// sizes holds every size and threshold of a tracker. The thresholds fall with the options,
// so that a few operations cross them all in a [Small] tracker.
type sizes struct {
	parts, groups, stripes, buckets int  // stripes is per group
	block                           uint // log2
	reads                           int

	// The capacity of a ring is cold at first and after a trim, and otherwise between warm and most. A ring
	// that fills up costs a scan of the buckets, so warm grows with their number.
	least, cold, warm, most int

	slack     int64 // the total capacity beyond cold that rings may keep while they are unused
	few       int   // up to so many transactions, writes or predicates are searched one by one
	fewMarks  int   // a ring of up to this capacity uses the chain heads in its shelf
	spareKeys int   // the largest slice of keys that is kept for the next transaction
	watched   int   // the most scopes in a watchList
}

func (o Options) sizes() sizes {
	const maxCPUs, defaultParts, defaultMost = 1024, 256, 1024
	cpus := min(runtime.GOMAXPROCS(0), maxCPUs)
	if o.Unlocked {
		cpus = 1
	}
	s := sizes{
		parts:   powerOfTwo(cmp.Or(o.Parts, max(defaultParts, 4*cpus))),
		groups:  powerOfTwo(cmp.Or(o.Groups, 16)),
		stripes: powerOfTwo(cmp.Or(o.Stripes, max(16, cpus/4))),
		buckets: powerOfTwo(cmp.Or(o.Buckets, max(64, 4*cpus))),
		block:   uint(bits.TrailingZeros(uint(powerOfTwo(o.Block)))),
		reads:   cmp.Or(o.Reads, 1024),
		least:   cmp.Or(o.Least, 8),
	}
	s.most = powerOfTwo(max(cmp.Or(o.Most, defaultMost*max(1, defaultParts/s.parts)), s.least, 8))
	s.cold = powerOfTwo(max(s.least, perChunk))
	s.warm = min(max(s.cold, s.buckets/8), s.most)
	s.slack = int64(min(4, s.most/32)*(s.parts+s.groups*s.stripes) + s.stripes*(s.warm-s.cold)) // one group may be busy
	s.few, s.fewMarks, s.spareKeys = min(16, s.most/8), min(32, s.most/2), min(128, s.most/2)
	s.watched = s.most / 2
	return s
}

// powerOfTwo rounds n up to a power of two, but at most to 2^30, which fits an int and a ring's places.
func powerOfTwo(n int) int { return 1 << min(bits.Len(uint(max(n, 1)-1)), 30) }
