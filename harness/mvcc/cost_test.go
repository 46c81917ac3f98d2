package mvcc

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// A load runs a random pattern of writes, readers, pins and idle passes, and counts the work of the vacuums.
type load struct {
	*Store[int]
	conn *Conn[int]

	holders []func()    // each ends a reader, a writer or a pin that lasts for whole phases
	short   []*Txn[int] // readers that last for a few turns
	unpin   func()      // of a pin that does so, or nil
	cold    int         // the last row that was written once

	writes, visited, read int
}

const shortReaders, hotRow = 5, 0

// costCases lists the designs with each kind of hint: none, CSNs, CSNs only from a Conn, stamps, and both.
func costCases() (names []string) {
	for _, variant := range []string{"rwmutex", "epoch", "readview", "hekaton", "osic"} {
		names = append(names, variant+" plain", variant+" hints", variant+" intervals")
	}
	return names
}

func newLoad(name string) *load {
	var variant, options string
	_, err := fmt.Sscan(name, &variant, &options)
	wantError(err, nil)
	v, err := variants.Find(variant)
	wantError(err, nil)
	s := Open[int](v.New(), Options{Stripes: 1, Hints: options != "plain", Intervals: options == "intervals"})
	return &load{Store: s, conn: s.Connect()}
}

func begun(txn *Txn[int], err error) *Txn[int] { wantError(err, nil); return txn }

func (l *load) put(txn *Txn[int], ids ...int) *Txn[int] {
	for _, id := range ids {
		_, err := txn.Put(rowKey(id), id)
		wantError(err, nil)
		l.writes++
	}
	return txn
}

func (l *load) commit(ids ...int) {
	wantError(l.put(begun(l.conn.Begin(Snapshot)), ids...).Commit(), nil)
}

func (l *load) newRow() int { l.cold++; return l.cold }

func (l *load) pass() *pass {
	p := l.vacuum(new(pass))
	l.visited, l.read = l.visited+p.visited, l.read+p.read
	return p
}

func (l *load) pin() (unpin func()) {
	p, ok := l.m.(core.Pinner)
	if !ok {
		return func() {}
	}
	x := l.m.PeekNext()
	wantError(p.Pin(x), nil)
	return func() { p.Unpin(x) }
}

// loadTurns has what a phase may do before each of its vacuums.
var loadTurns = []func(l *load){
	func(l *load) { id := l.newRow(); l.commit(id); l.commit(id) },
	func(l *load) { l.commit(1 + l.writes*7919%max(l.cold, 1)) },
	func(l *load) { l.commit(hotRow) },
	func(l *load) { l.commit(hotRow, hotRow) }, // the first version gets no hint
	func(l *load) { wantError(l.put(begun(l.Begin(Snapshot)), hotRow).Commit(), nil) },
	func(l *load) { wantError(l.put(begun(l.conn.Begin(Snapshot)), hotRow).Rollback(), nil) },
	func(l *load) {
		txn := l.put(begun(l.conn.Begin(Snapshot)), l.newRow())
		_, err := txn.Delete(rowKey(l.cold))
		wantError(err, nil)
		wantError(txn.Commit(), nil)
	},
	func(l *load) {
		if l.short = append(l.short, begun(l.Begin(Snapshot))); len(l.short) > shortReaders {
			wantError(l.short[0].Commit(), nil)
			l.short = l.short[1:]
		}
	},
	func(l *load) {
		if l.unpin == nil {
			l.unpin = l.pin()
		} else {
			l.unpin()
			l.unpin = nil
		}
	},
	func(l *load) { l.pass() },
}

// phase starts or ends a holder, and then repeats some turns.
func (l *load) phase(rng *rand.Rand, turns int) {
	switch n := rng.IntN(7); {
	case n < 2 || len(l.holders) == 0 && n > 3:
		txn := begun(l.Begin(Snapshot))
		l.holders = append(l.holders, func() { wantError(txn.Commit(), nil) })
	case n == 2:
		l.holders = append(l.holders, l.pin())
	case n == 3: // holds the horizon, but no read point
		txn := begun(l.Begin(ReadCommitted))
		for range turns { // rows of its own
			l.put(txn, 1<<30+l.writes)
		}
		l.holders = append(l.holders, func() { wantError(txn.Commit(), nil) })
	case n < 6:
		i := rng.IntN(len(l.holders))
		l.holders[i]()
		l.holders = slices.Delete(l.holders, i, i+1)
	}
	chosen := rng.Uint32() & (rng.Uint32() | rng.Uint32())
	for range turns {
		for i, turn := range loadTurns {
			if chosen>>i&1 != 0 {
				turn(l)
			}
		}
		l.pass()
	}
}

const loadPhases = 6

var loadSize = flag.Int("turns", 150, "of each phase in the tests TestVacuumCosts*, or their readers")

// A write pays for the visits of its row while that is dirty, and for one visit at each kind of event that releases
// it. A pass that reads all waiting rows, or all waiting versions of a row, exceeds these bounds many times.
//
//ci:skip sim,race -- It runs one goroutine.
func TestVacuumCostsFollowWrites(t *testing.T) {
	const visitsEach, versionsEach = visitsPerWrite + 2, 30
	seeds := testsize.Pick[uint64](8, 400)
	for i, name := range costCases() {
		for seed := uint64(i) * seeds; seed < uint64(i+1)*seeds; seed++ {
			l, rng := newLoad(name), rand.New(rand.NewPCG(seed, 0))
			for phase := range loadPhases {
				l.phase(rng, *loadSize)
				for range visitsPerWrite {
					l.pass()
				}
				at := fmt.Sprintf("%s, seed %d, phase %d", name, seed, phase)
				if l.visited > visitsEach*l.writes || l.read > versionsEach*l.writes {
					t.Fatalf("%s: %d writes cost %d visits, which read %d versions", at, l.writes, l.visited, l.read)
				}
				if idle, entries := l.pass().visited, backlogOf(l.Store).byCSN; idle > 0 || entries > l.Versions() {
					t.Fatalf("%s: an idle pass visits %d rows; %d versions have %d entries",
						at, idle, l.Versions(), entries)
				}
			}
		}
	}
}

// Each reader keeps its own version of one row, and half of them end before one pass. An older reader stays, so that
// the horizon frees nothing.
//
//ci:skip sim,race -- It runs one goroutine.
func TestVacuumCostsAmongManyReaders(t *testing.T) {
	const versionsEach = 10
	l := newLoad("epoch intervals")
	begun(l.Begin(Snapshot))
	var readers []*Txn[int]
	for range *loadSize {
		l.commit(hotRow)
		readers = append(readers, begun(l.Begin(Snapshot)))
	}
	l.commit(hotRow)
	l.limits.surplus = -1 << 40 // each pass trims
	for first := range 2 {
		l.pass()
		for i := first; i < len(readers); i += 2 {
			wantError(readers[i].Commit(), nil)
		}
	}
	l.pass()
	waits := l.scope(new(rowKey(0)), true).rows.stripes[0].data.Read().byCSN
	if l.read > versionsEach*l.writes || cap(waits.readers) > 0 || l.Versions() != 1 {
		t.Errorf("%d writes cost reads of %d versions; %d versions and room for %d readers are left",
			l.writes, l.read, l.Versions(), cap(waits.readers))
	}
}

// A reader that ends hands its groups to the next one. That must not cost a step for each of them.
func TestQueueAbsorbsTheShorter(t *testing.T) {
	const long, short, depth = 1000, 3, 11
	for _, sizes := range [][2]int{{long, short}, {short, long}} {
		var moves, unused int32
		var queues [2]queue[uint64]
		for i, rng := 0, rand.New(rand.NewPCG(1, 0)); i < len(queues); i++ {
			for range sizes[i] {
				key := rng.Uint64()
				queues[i].add(key, key)
			}
		}
		queues[0].position = func(uint64) *int32 { moves++; return &unused }
		if queues[0].absorb(queues[1].waiters); moves > short*depth {
			t.Errorf("merging queues of %v makes %d moves", sizes, moves)
		}
		var keys []uint64
		queues[0].release(math.MaxUint64, func(w waiter[uint64]) { keys = append(keys, w.item) })
		if len(keys) != long+short || !slices.IsSorted(keys) {
			t.Errorf("queues of %v release %d keys, sorted: %v", sizes, len(keys), slices.IsSorted(keys))
		}
	}
}

// The counters of a pass miss work that nobody has thought of counting. So this test counts how often each statement of
// the store runs. With eight times the rows and passes, one that reads all waiting rows runs 64 times as often.
func TestNoStatementIsQuadratic(t *testing.T) {
	testsize.Compiles(t)
	t.Setenv("XIDLAB_LONG", "0")
	const turns, factor, allowed = 100, 8, 24 // a queue also gets deeper
	const rare = 20_000                       // below this, chance decides how often a statement runs
	counts := func(turns int) map[string]int {
		profile := filepath.Join(t.TempDir(), "profile")
		if out, err := exec.Command("go", "test", "-covermode=count", "-coverprofile="+profile,
			"-run=^TestVacuumCosts", fmt.Sprint("-turns=", turns)).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		blocks := map[string]int{}
		_, lines, _ := strings.Cut(testfile.Read(t, profile), "\n")
		for line := range strings.Lines(lines) {
			var block string
			var statements, count int
			_, err := fmt.Sscan(line, &block, &statements, &count)
			wantError(err, nil)
			blocks[block] = count
		}
		return blocks
	}
	small, large := counts(turns), counts(factor*turns)
	if len(large) == 0 {
		t.Error("the profile is empty")
	}
	for block, count := range large {
		if count > rare && count > allowed*small[block] {
			t.Errorf("%s runs %d times, but only %d times at 1/%d of the size", block, count, small[block], factor)
		}
	}
}

// Readers end in any order. Each pass visits only the rows in which it removes a version.
//
//ci:skip sim,race -- It runs one goroutine.
func TestReadersWakeOnlyTheirRows(t *testing.T) {
	const readers, rows = 30, 200
	for _, name := range []string{"epoch intervals", "hekaton intervals", "readview intervals"} {
		l, rng := newLoad(name), rand.New(rand.NewPCG(1, 0))
		begun(l.Begin(Snapshot)) // holds the horizon
		var open []*Txn[int]
		for range readers {
			for range rows / 4 {
				l.commit(rng.IntN(rows))
			}
			open = append(open, begun(l.Begin(Snapshot)))
		}
		for range visitsPerWrite {
			l.pass()
		}
		for _, i := range rng.Perm(readers) {
			wantError(open[i].Commit(), nil)
			if p := l.pass(); p.visited != p.removed {
				t.Fatalf("%s: after reader %d, a pass visits %d rows and removes %d versions",
					name, i, p.visited, p.removed)
			}
		}
		if n := l.Versions(); n > rows {
			t.Errorf("%s: %d versions of %d rows are left", name, n, rows)
		}
	}
}

// Batches of updates alternate with passes that find few writes or none. However many batches follow, the rows allocate
// their arrays only a few times.
//
//ci:skip sim,race -- It runs one goroutine.
func TestIdlePassesKeepHotArrays(t *testing.T) {
	const rows, versions, batches = 4, 16, 100
	const growths, trims = 4, 8 // an array doubles until it has room for the versions; the window doubles at a trim
	for seed := range uint64(12) {
		l, rng := newLoad(costCases()[seed]), rand.New(rand.NewPCG(seed, 0))
		l.limits.surplus = 0
		longest, trickle, arrays := 1<<rng.IntN(6), rng.IntN(2), 0
		write := func(id int) {
			d := l.scope(new(rowKey(0)), true).rows.stripes[0].data.Read()
			before := d.arrays.capacity
			if l.commit(id); d.arrays.capacity != before {
				arrays++
			}
		}
		for range batches {
			for i := range rows * versions {
				write(i % rows)
			}
			for l.Vacuum(); rng.IntN(longest+1) > 0; l.Vacuum() {
				for range trickle {
					write(0)
				}
			}
		}
		if arrays < rows || arrays > rows*growths*trims {
			t.Errorf("seed %d: %d batches allocate %d arrays for %d rows", seed, batches, arrays, rows)
		}
	}
}
