package coretest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"xidlab/core"
	"xidlab/internal/stack"
)

// A bank is a small multi-version store on a manager: the versions of each key are
// named by the xids that wrote them. Whoever writes a key has it to itself until it
// finishes, and must have seen the last version (first updater wins), so the
// versions of a key are in one order. Every transaction is serializable, and the
// bank knows in the end whether those that committed were (see acyclic).
type bank struct {
	m    core.Manager
	s    core.Serializer
	keys []*account

	mu        sync.Mutex
	committed []*deal
}

// An account is a key and its versions.
type account struct {
	mu       sync.Mutex
	owner    core.Xid   // who may write it now
	versions []core.Xid // in order; the last one is the owner's, if it has written
}

// Keys come in pairs of kinds: half are rows of two collections, half entries of two
// scopes.
const bankKeys = 12

func newBank(m core.Manager) *bank {
	b := &bank{m: m, s: m.(core.Serializer)}
	for range bankKeys {
		b.keys = append(b.keys, &account{versions: []core.Xid{core.None}})
	}
	return b
}

// whole returns which whole key i is in: 0 and 1 are collections, 2 and 3 scopes.
func whole(i int) int { return i * 4 / bankKeys }

func rowKey(i int) core.RowKey {
	return core.RowKey{Collection: []string{"savings", "checking"}[whole(i)], ID: uint64(i)}
}

func vaultKey(i int) core.VaultKey {
	return core.VaultKey{Collection: "vault", Tenant: []string{"", "north"}[whole(i)-2], NoTenant: whole(i) == 2, Key: fmt.Sprint("k", i)}
}

func isRow(i int) bool { return whole(i) < 2 }

// A deal is one transaction of a bank, and what it saw. Its steps may be taken by
// one thread, between those of others, or each by a thread of its own.
type deal struct {
	b      *bank
	x      core.Xid
	snap   core.Snapshot
	reads  map[int]core.Xid // key -> version
	writes []int
	plan   []int // what is left to do: keys to read, then -1-key to write, or a whole to read
	subs   []core.Xid
	over   bool
}

// readWhole is the step that reads whole w by a predicate.
const readWhole = 1000

func (b *bank) open(rng *rand.Rand) (*deal, error) {
	d := &deal{b: b, x: b.m.Begin(), reads: map[int]core.Xid{}}
	var err error
	if d.snap, err = b.s.BeginSerializable(d.x); err != nil {
		return nil, fmt.Errorf("BeginSerializable(%s) returned %q, want nil", name(d.x), err)
	}
	for range 1 + rng.IntN(4) {
		d.plan = append(d.plan, rng.IntN(bankKeys))
	}
	if rng.IntN(4) == 0 {
		d.plan = append(d.plan, readWhole+rng.IntN(4))
	}
	if rng.IntN(5) > 0 {
		for range 1 + rng.IntN(2) {
			d.plan = append(d.plan, -1-rng.IntN(bankKeys))
		}
	}
	return d, nil
}

// step takes the next step of d.
func (d *deal) step(rng *rand.Rand) error {
	if len(d.plan) == 0 {
		d.over = true
		return d.end(rng)
	}
	i := d.plan[0]
	d.plan = d.plan[1:]
	switch {
	case i >= readWhole:
		return d.readAll(i - readWhole)
	case i >= 0:
		return d.read(i, rng.IntN(2) == 0)
	default:
		if !d.write(-1 - i) {
			d.over = true
			return d.giveUp()
		}
		return nil
	}
}

func (d *deal) record(i int) error {
	if isRow(i) {
		return d.b.s.RecordRead(d.x, rowKey(i))
	}
	return d.b.s.RecordVaultRead(d.x, vaultKey(i))
}

// read reads key i, and records that before or after.
func (d *deal) read(i int, first bool) error {
	if first {
		if err := d.record(i); err != nil {
			return err
		}
	}
	d.look(i)
	if !first {
		return d.record(i)
	}
	return nil
}

func (d *deal) readAll(w int) error {
	var err error
	switch w {
	case 0, 1:
		err = d.b.s.RecordCollectionRead(d.x, rowKey(w*bankKeys/4).Collection)
	default:
		err = d.b.s.RecordVaultRead(d.x, vaultKey(w*bankKeys/4).Scope())
	}
	for i := range bankKeys {
		if whole(i) == w {
			d.look(i)
		}
	}
	return err
}

// look finds the version of key i that d sees.
func (d *deal) look(i int) {
	a := d.b.keys[i]
	a.mu.Lock()
	defer a.mu.Unlock()
	for j := len(a.versions) - 1; j >= 0; j-- {
		if v := a.versions[j]; v != d.x && d.snap.Includes(v) {
			d.reads[i] = v
			return
		}
	}
}

// write adds d's version of key i, or reports that somebody else came first.
func (d *deal) write(i int) bool {
	a := d.b.keys[i]
	a.mu.Lock()
	defer a.mu.Unlock()
	last := a.versions[len(a.versions)-1]
	if a.owner != d.x && (a.owner != core.None || !d.snap.Includes(last)) {
		return false
	}
	if a.owner != d.x {
		a.owner, a.versions = d.x, append(a.versions, d.x)
		d.writes = append(d.writes, i)
	}
	return true
}

func (d *deal) declared() (w core.Writes) {
	for _, i := range d.writes {
		if isRow(i) {
			w.Rows = append(w.Rows, rowKey(i))
		} else {
			w.Vault = append(w.Vault, vaultKey(i))
		}
	}
	return w
}

func (d *deal) end(rng *rand.Rand) error {
	if rng.IntN(8) == 0 {
		return d.giveUp()
	}
	if rng.IntN(4) == 0 {
		d.subs = append(d.subs, d.b.m.Begin())
	}
	w := d.declared()
	if rng.IntN(4) == 0 {
		d.b.s.WouldBeDangerous(d.x, w)
	}
	err := d.b.s.CommitSerializable(d.x, w, d.subs...)
	var e *core.SerializationError
	switch {
	case errors.As(err, &e):
		if e.Xid != d.x || e.In != d.x && e.Pivot != d.x || e.In == e.Pivot || e.Pivot == e.Out && e.Pivot != core.None {
			return fmt.Errorf("CommitSerializable(%s) failed without reporting a dangerous structure: %v", name(d.x), err)
		}
		for _, s := range d.subs {
			if err := d.b.m.Rollback(s); err != nil {
				return fmt.Errorf("after a failed commit, Rollback(%s) of a savepoint returned %q, want nil", name(s), err)
			}
		}
		return d.giveUp()
	case err != nil:
		return fmt.Errorf("CommitSerializable(%s) returned %q, want nil or %q", name(d.x), err, core.ErrSerialization)
	}
	d.b.mu.Lock()
	d.b.committed = append(d.b.committed, d)
	d.b.mu.Unlock()
	d.leave(false)
	return nil
}

func (d *deal) giveUp() error {
	d.leave(true)
	if err := d.b.m.Rollback(d.x); err != nil {
		return fmt.Errorf("Rollback(%s) of a serializable transaction returned %q, want nil", name(d.x), err)
	}
	return nil
}

// leave lets others write what d wrote; its versions go if it is rolled back.
func (d *deal) leave(remove bool) {
	for _, i := range d.writes {
		a := d.b.keys[i]
		a.mu.Lock()
		a.owner = core.None
		if remove {
			a.versions = a.versions[:len(a.versions)-1]
		}
		a.mu.Unlock()
	}
}

// acyclic reports a cycle of what committed, as a sentence: "" if there is a serial
// order. A version's writer comes before those who read it, and before the writer
// of the next version; and before that writer come those who read the version.
func (b *bank) acyclic() string {
	of := map[core.Xid]*deal{}
	for _, d := range b.committed {
		of[d.x] = d
	}
	type edge struct {
		to  core.Xid
		why string
	}
	after := map[core.Xid][]edge{}
	add := func(from, to core.Xid, why string, i int) {
		if from != to && from != core.None && to != core.None {
			after[from] = append(after[from], edge{to, fmt.Sprintf("%s %d", why, i)})
		}
	}
	next := func(i int, v core.Xid) core.Xid {
		vs := b.keys[i].versions
		if j := slices.Index(vs, v) + 1; j > 0 && j < len(vs) {
			return vs[j]
		}
		return core.None
	}
	for i, a := range b.keys {
		for j, v := range a.versions {
			if j > 0 {
				add(a.versions[j-1], v, "wrote the previous version of key", i)
			}
		}
	}
	for _, d := range b.committed {
		for i, v := range d.reads {
			add(v, d.x, "wrote the version that the next transaction read from key", i)
			if n := next(i, v); n != d.x {
				add(d.x, n, "did not see the next transaction's write of key", i)
			}
		}
	}
	const (
		onPath = 1
		done   = 2
	)
	state := map[core.Xid]int{}
	var path []string
	var visit func(x core.Xid) string
	visit = func(x core.Xid) string {
		state[x] = onPath
		for _, e := range after[x] {
			path = append(path, fmt.Sprintf("%s %s -> %s", name(x), e.why, name(e.to)))
			switch state[e.to] {
			case onPath:
				return fmt.Sprint(path)
			case 0:
				if found := visit(e.to); found != "" {
					return found
				}
			}
			path = path[:len(path)-1]
		}
		state[x] = done
		return ""
	}
	for _, d := range b.committed {
		if state[d.x] == 0 {
			if found := visit(d.x); found != "" {
				return found
			}
		}
	}
	return ""
}

// tell is the committed history, for a failure.
func (b *bank) tell() string {
	text := ""
	for _, d := range b.committed {
		text += fmt.Sprintf("\n%s read %v, wrote %v", name(d.x), d.reads, d.writes)
	}
	return text
}

// bankOpen bounds the transactions and savepoints of four deals.
const bankOpen = 8

// dealsInTurns runs deals of four at a time, one step after the other as the seed
// says.
func (t *trial) dealsInTurns(seed uint64, deals int) {
	rng := rand.New(rand.NewPCG(seed, 35))
	t.needOpen(bankOpen)
	b := newBank(t.open())
	slots := make([]*deal, 2+rng.IntN(3))
	for deals > 0 {
		i := rng.IntN(len(slots))
		var err error
		if d := slots[i]; d == nil || d.over {
			slots[i], err = b.open(rng)
			deals--
		} else {
			err = d.step(rng)
		}
		t.ops++
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	if cycle := b.acyclic(); cycle != "" {
		t.Fatalf("seed %d: the committed transactions are not serializable: %s%s", seed, cycle, b.tell())
	}
}

// dealsAtOnce runs deals in as many threads.
func (t *trial) dealsAtOnce(seed uint64, threads, deals int) {
	t.needOpen(bankOpen)
	b := newBank(t.open())
	var wg sync.WaitGroup
	errs := make([]error, threads)
	for i := range threads {
		rng := rand.New(rand.NewPCG(seed, uint64(i)))
		wg.Go(func() {
			defer func() {
				if p := stack.Recovered(recover()); p != nil {
					errs[i] = errors.New("panic: " + stack.Panic(p))
				}
			}()
			for n := 0; n < deals && errs[i] == nil; n++ {
				d, err := b.open(rng)
				for err == nil && !d.over {
					err = d.step(rng)
				}
				errs[i] = err
			}
		})
	}
	wg.Wait()
	t.ops += threads * deals
	if err := errors.Join(errs...); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	if cycle := b.acyclic(); cycle != "" {
		t.Fatalf("seed %d, %d threads: the committed transactions are not serializable: %s", seed, threads, cycle)
	}
}
