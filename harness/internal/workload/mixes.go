package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
)

// idleFamily has one parameter, how many transactions stay open.
const idleFamily = "txn-snapshot/active="

// maxActive bounds the parameter, lest a typing error eat the memory.
const maxActive = 1 << 20

// All returns the mixes that are run when none is named, in the order in which
// they are run and shown.
func All() []*Mix {
	mixes := []*Mix{autocommit(), txn()}
	for _, n := range []int{0, 16, 256, 4096} {
		mixes = append(mixes, txnSnapshot(n))
	}
	return append(mixes, readMostly(), longReaders(), rollback(), retain(), everything(), scan())
}

// Find returns the mixes with the given name from [All], [Operations] and [Stored]. The name
// selects one mix or a family of mixes, such as "ssi" or "txn-snapshot". "txn-snapshot/active=N"
// is accepted for any N up to 2^20. "session-guarded/work=20us/active=N" adds CPU time to each
// transaction, and N idle ones. For an unknown name, the error suggests the most similar known
// name. others lists further names that the caller accepts, so that the error can suggest them
// too.
func Find(name string, others ...string) ([]*Mix, error) {
	if strings.HasPrefix(name, guardedFamily+"/") {
		return findGuarded(name)
	}
	if n, ok := strings.CutPrefix(name, idleFamily); ok {
		active, err := strconv.Atoi(n)
		if err != nil || active < 0 || active > maxActive {
			return nil, fmt.Errorf("workload %q: the number of active transactions must be between 0 and %d", name, maxActive)
		}
		return []*Mix{txnSnapshot(active)}, nil
	}
	var found []*Mix
	var known []string
	for _, l := range slices.Concat(All(), Operations(), Stored()) {
		if family, _, _ := strings.Cut(l.name, "/"); l.name == name || family == name {
			found = append(found, l)
		}
		known = append(known, l.name)
	}
	if found == nil {
		return nil, format.CheckName("workload", name, append(known, others...))
	}
	return found, nil
}

func autocommit() *Mix {
	return &Mix{
		name:    "autocommit",
		summary: "single-row autocommit writes: AllocateCommitted",
		unit:    "write",
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			const batch = 64
			for range batch {
				w.committed(c.a.AllocateCommitted(), nil)
			}
			return batch
		},
	}
}

func txn() *Mix {
	return &Mix{
		name:    "txn",
		summary: "short transactions: Begin, Commit",
		unit:    "transaction",
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			const batch = 32
			for range batch {
				x := c.m.Begin()
				w.committed(x, c.m.Commit(x))
			}
			return batch
		},
	}
}

func txnSnapshot(active int) *Mix {
	beside := "with no other transaction open"
	if active > 0 {
		beside = fmt.Sprintf("while %d idle transactions are open", active)
	}
	return &Mix{
		name:    idleFamily + strconv.Itoa(active),
		summary: "short transactions: Begin, Snapshot, Commit, " + beside,
		unit:    "transaction",
		active:  active,
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			// What snapshots answer is checked once in some transactions: asking
			// costs as much as taking them.
			const batch, checked = 8, 8
			plain := batch
			if w.tick++; w.tick%checked == 0 {
				plain--
			}
			for range plain {
				x := c.m.Begin()
				s := c.m.Snapshot(x)
				if s.Bound() == 0 { // keeps the compiler from dropping it
					w.broken("a snapshot has the invalid bound 0")
				}
				w.committed(x, c.m.Commit(x))
			}
			if plain == batch {
				return batch
			}
			x := c.m.Begin()
			s := c.m.Snapshot(x)
			if w.contradicts(s, x, true) {
				w.broken("the snapshot of xid %d does not include its own write", x)
			}
			if misses(s, w.latest(0)) {
				w.broken("a snapshot does not include xid %d, which committed before it", w.latest(0))
			}
			if n := uint(len(w.run.idle)); n > 0 && w.contradicts(s, w.run.idle[w.n%n], false) {
				w.broken("a snapshot includes xid %d, which is active", w.run.idle[w.n%n])
			}
			err := c.m.Commit(x)
			if err == nil && w.contradicts(s, x, true) {
				w.broken("the snapshot of xid %d no longer includes its own write", x)
			}
			w.committed(x, err)
			return batch
		},
	}
}
