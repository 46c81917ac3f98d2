package spec

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// A trial is a random history of a few transactions that read and write a few
// keys. What would overwrite is rolled back, as its caller does.
type trial struct {
	m        *Manager
	done     []*trialTx
	text     string
	refused  int
	readOnly int // committed
}

type trialTx struct {
	xid    core.Xid
	s      core.Snapshot
	reads  []any
	writes []core.RowKey
}

var trialRows = []core.RowKey{{Collection: "a", ID: 1}, {Collection: "a", ID: 2}, {Collection: "b", ID: 1}}

// run makes a history under a rule, in which all that the rule lets through commits.
func runTrial(rng *rand.Rand, r rule) *trial {
	t := &trial{m: New()}
	t.m.rule = r
	var active []*trialTx
	left := 2 + rng.IntN(4)
	for left > 0 || len(active) > 0 {
		if left > 0 && (len(active) == 0 || rng.IntN(4) == 0) {
			left--
			x := t.m.Begin()
			s, err := t.m.BeginSerializable(x)
			if err != nil {
				panic(err)
			}
			active = append(active, &trialTx{xid: x, s: s})
			t.text += fmt.Sprintf(" begin(%d)", x)
			continue
		}
		i := rng.IntN(len(active))
		x := active[i]
		if rng.IntN(3) > 0 {
			if len(x.reads) > 2 {
				continue
			}
			row := trialRows[rng.IntN(len(trialRows))]
			var read any = row
			if rng.IntN(6) == 0 {
				read = collection(row.Collection)
				_ = t.m.RecordCollectionRead(x.xid, row.Collection)
			} else {
				_ = t.m.RecordRead(x.xid, row)
			}
			x.reads = append(x.reads, read)
			t.text += fmt.Sprintf(" %d:read(%v)", x.xid, read)
			continue
		}
		active = slices.Delete(active, i, i+1)
		for range rng.IntN(3) {
			x.writes = append(x.writes, trialRows[rng.IntN(len(trialRows))])
		}
		t.finish(x, rng.IntN(12) == 0)
	}
	return t
}

func (t *trial) finish(x *trialTx, gives bool) {
	overwrites := slices.ContainsFunc(t.done, func(o *trialTx) bool {
		return !x.s.Includes(o.xid) && slices.ContainsFunc(o.writes, func(k core.RowKey) bool { return slices.Contains(x.writes, k) })
	})
	if gives || overwrites {
		_ = t.m.Rollback(x.xid)
		t.text += fmt.Sprintf(" rollback(%d)", x.xid)
		return
	}
	t.text += fmt.Sprintf(" commit(%d, %v)", x.xid, x.writes)
	if err := t.m.CommitSerializable(x.xid, core.Writes{Rows: x.writes}); err != nil {
		t.refused++
		t.text += "=refused"
		_ = t.m.Rollback(x.xid)
		return
	}
	if len(x.writes) == 0 {
		t.readOnly++
	}
	t.done = append(t.done, x) // in the order of commits
}

// cycle reports whether no serial order explains what has committed: it has an
// edge wherever one transaction must come before another, and looks for a cycle.
// It knows nothing of dangerous structures.
func (t *trial) cycle() bool {
	n := len(t.done)
	before := make([][]bool, n)
	for i := range before {
		before[i] = make([]bool, n)
	}
	for i, w := range t.done {
		for j, o := range t.done {
			if i == j {
				continue
			}
			for _, k := range w.writes {
				if i < j && slices.Contains(o.writes, k) {
					before[i][j] = true // o overwrites
				}
				if slices.Contains(o.reads, any(k)) || slices.Contains(o.reads, any(collection(k.Collection))) {
					if o.s.Includes(w.xid) {
						before[i][j] = true // o reads what w wrote, or younger
					} else {
						before[j][i] = true // o reads something older
					}
				}
			}
		}
	}
	for k := range n {
		for i := range n {
			for j := range n {
				before[i][j] = before[i][j] || before[i][k] && before[k][j]
			}
		}
	}
	for i := range n {
		if before[i][i] {
			return true
		}
	}
	return false
}

// TestSerializable: whatever the rule lets through can be serialized, in random
// histories; and where a part of the rule is left out something cannot.
func TestSerializable(t *testing.T) {
	change := func(f func(*rule)) rule { r := exact; f(&r); return r }
	nothing := change(func(r *rule) { r.first = func(_, _ *serial) bool { return false } })
	shared := change(func(r *rule) { r.first = func(out, other *serial) bool { return out.era <= other.era } })
	for _, c := range []struct {
		name  string
		rule  rule
		sound bool
	}{
		{"exact", exact, true},
		{"vague", vague, true},
		{"shared commit numbers", shared, true},
		{"an active In counts", change(func(r *rule) { r.active = true }), true},
		{"nothing is refused", nothing, false},
		{"strict, so that R = W is left out", change(func(r *rule) {
			r.first = func(out, other *serial) bool { return out.committed < other.committed }
		}), false},
		{"strict with shared commit numbers", change(func(r *rule) {
			r.first = func(out, other *serial) bool { return out.era < other.era || out == other }
		}), false},
		{"reads recorded after the writer's commit do not count", change(func(r *rule) {
			r.counts = func(read uint64, w *serial) bool { return read < w.committed }
		}), false},
		{"reads recorded before the writer's commit do not count", change(func(r *rule) {
			r.counts = func(read uint64, w *serial) bool { return read > w.committed }
		}), false},
		{"an In that wrote nothing is never dangerous", change(func(r *rule) {
			r.spares = func(_, _ *serial) bool { return true }
		}), false},
		{"the refinement the wrong way round", change(func(r *rule) {
			r.spares = func(in, out *serial) bool { return in.sees(out) }
		}), false},
		{"collection reads do not count", change(func(r *rule) {
			r.reads = func(t *serial) map[any]uint64 {
				rows := map[any]uint64{}
				for k, at := range t.reads {
					if k != coarse(k) {
						rows[k] = at
					}
				}
				return rows
			}
		}), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			histories := 10_000
			if c.name == "exact" && testsize.Long() {
				histories = 100_000
			}
			rng := rand.New(rand.NewPCG(6, 35))
			transactions, refused, readOnly := 0, 0, 0
			for i := range histories {
				h := runTrial(rng, c.rule)
				transactions += len(h.done) + h.refused
				refused += h.refused
				readOnly += h.readOnly
				if !h.cycle() {
					continue
				}
				if c.sound {
					t.Fatalf("no serial order explains this:%s", h.text)
				}
				t.Logf("history %d:%s", i, h.text)
				return
			}
			t.Logf("%d transactions, %d refused, %d committed that wrote nothing", transactions, refused, readOnly)
			if !c.sound {
				t.Errorf("in %d histories this lets nothing wrong through", histories)
			} else if refused == 0 || refused > transactions/2 || readOnly == 0 {
				t.Errorf("histories that test little")
			}
		})
	}
}

// TestMayRefuseCommit: what another manager may refuse contains what must be
// refused, and is not everything.
func TestMayRefuseCommit(t *testing.T) {
	row := func(n uint64) core.RowKey { return core.RowKey{Collection: "a", ID: n} }
	rows := func(ns ...uint64) (w core.Writes) {
		for _, n := range ns {
			w.Rows = append(w.Rows, row(n))
		}
		return w
	}
	begin := func(m *Manager) core.Xid {
		x := m.Begin()
		if _, err := m.BeginSerializable(x); err != nil {
			t.Fatal(err)
		}
		return x
	}
	commit := func(m *Manager, x core.Xid, w core.Writes) {
		t.Helper()
		if err := m.CommitSerializable(x, w); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name      string
		may, must bool
		do        func(m *Manager) (core.Xid, core.Writes)
	}{
		{"write skew", true, true, func(m *Manager) (core.Xid, core.Writes) {
			x, y := begin(m), begin(m)
			_, _ = m.RecordRead(x, row(1)), m.RecordRead(y, row(2))
			commit(m, x, rows(2))
			return y, rows(1)
		}},
		{"nobody overlaps", false, false, func(m *Manager) (core.Xid, core.Writes) {
			x := begin(m)
			_ = m.RecordRead(x, row(1))
			commit(m, x, rows(2))
			y := begin(m)
			_ = m.RecordRead(y, row(2))
			return y, rows(1)
		}},
		{"one conflict", false, false, func(m *Manager) (core.Xid, core.Writes) {
			x, y := begin(m), begin(m)
			_ = m.RecordRead(y, row(2))
			commit(m, x, rows(2))
			return y, rows(1)
		}},
		{"an active In", true, false, func(m *Manager) (core.Xid, core.Writes) {
			in, pivot, out := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(in, row(1)), m.RecordRead(pivot, row(2))
			commit(m, out, rows(2))
			return pivot, rows(1)
		}},
		{"In had been active when Pivot committed", true, true, func(m *Manager) (core.Xid, core.Writes) {
			in, pivot, out := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(in, row(1)), m.RecordRead(pivot, row(2))
			commit(m, out, rows(2))
			commit(m, pivot, rows(1))
			return in, rows(3)
		}},
		{"the reader has rolled back", false, false, func(m *Manager) (core.Xid, core.Writes) {
			x, y, z := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(z, row(1)), m.RecordRead(y, row(2))
			commit(m, x, rows(2))
			_ = m.Rollback(z)
			return y, rows(1)
		}},
		{"In committed before Out, at nearly the same time", true, false, func(m *Manager) (core.Xid, core.Writes) {
			in, pivot, out := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(in, row(1)), m.RecordRead(pivot, row(2))
			commit(m, in, rows(3))
			commit(m, out, rows(2))
			return pivot, rows(1)
		}},
		{"In committed before Out, and one was registered in between", false, false, func(m *Manager) (core.Xid, core.Writes) {
			in, pivot, out := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(in, row(1)), m.RecordRead(pivot, row(2))
			commit(m, in, rows(3))
			begin(m)
			commit(m, out, rows(2))
			return pivot, rows(1)
		}},
		{"In wrote nothing and is older than Out's commit", false, false, func(m *Manager) (core.Xid, core.Writes) {
			in, pivot, out := begin(m), begin(m), begin(m)
			_, _ = m.RecordRead(in, row(1)), m.RecordRead(pivot, row(2))
			commit(m, out, rows(2))
			commit(m, pivot, rows(4))
			return in, core.Writes{}
		}},
		{"one read that is remembered as more", false, false, func(m *Manager) (core.Xid, core.Writes) {
			x, y := begin(m), begin(m)
			_, _ = m.RecordRead(x, row(1)), m.RecordRead(y, row(5))
			commit(m, x, rows(2))
			return y, rows(1)
		}},
		{"many reads that are remembered as more", true, false, func(m *Manager) (core.Xid, core.Writes) {
			x, y := begin(m), begin(m)
			_, _, _ = m.RecordRead(x, row(1)), m.RecordRead(y, row(5)), m.RecordRead(y, row(6))
			commit(m, x, rows(2))
			return y, rows(1)
		}},
		{"many reads of other scopes", false, false, func(m *Manager) (core.Xid, core.Writes) {
			x, y := begin(m), begin(m)
			_ = m.RecordRead(x, row(1))
			_ = m.RecordVaultRead(y, core.VaultKey{Collection: "a", Key: "2"})
			_ = m.RecordVaultRead(y, core.VaultKey{Collection: "a", Key: "3"})
			commit(m, x, rows(2))
			return y, rows(1)
		}},
	} {
		m := New()
		x, w := c.do(m)
		if got := m.MayRefuseCommit(x, w); got != c.may {
			t.Errorf("%s: may be refused: %v, want %v", c.name, got, c.may)
		}
		if got := m.WouldBeDangerous(x, w); got != c.must {
			t.Errorf("%s: would be dangerous: %v, want %v", c.name, got, c.must)
		}
		err := m.CommitSerializable(x, w)
		var e *core.SerializationError
		if got := errors.As(err, &e); got != c.must || !got && err != nil {
			t.Errorf("%s: %v, refused: want %v", c.name, err, c.must)
		} else if got && !m.Explains(e, w) {
			t.Errorf("%s: %v does not explain itself", c.name, err)
		}
	}
}

// TestExplains has errors that do not say what was refused.
func TestExplains(t *testing.T) {
	row := func(n uint64) core.RowKey { return core.RowKey{Collection: "a", ID: n} }
	m := New()
	in, pivot, out := m.Begin(), m.Begin(), m.Begin()
	for _, x := range []core.Xid{in, pivot, out} {
		_, _ = m.BeginSerializable(x)
	}
	_, _ = m.RecordRead(in, row(1)), m.RecordCollectionRead(pivot, "a")
	_ = m.CommitSerializable(out, core.Writes{Rows: []core.RowKey{row(2)}})
	w := core.Writes{Rows: []core.RowKey{row(1)}}
	right := core.SerializationError{Xid: pivot, In: in, Pivot: pivot, Out: out, InKey: "a[1]", OutKey: "a"}
	if !m.Explains(&right, w) {
		t.Errorf("%v: it is right", &right)
	}
	for _, change := range []func(*core.SerializationError){
		func(e *core.SerializationError) { e.Xid = in },
		func(e *core.SerializationError) { e.In = out },
		func(e *core.SerializationError) { e.Out = in },
		func(e *core.SerializationError) { e.Pivot = in },
		func(e *core.SerializationError) { e.InKey = "a[2]" },
		func(e *core.SerializationError) { e.InKey = "a" }, // one read is not many
		func(e *core.SerializationError) { e.OutKey = "a[2]" },
		func(e *core.SerializationError) { e.OutKey = "" }, // the pivot has not finished
	} {
		wrong := right
		if change(&wrong); m.Explains(&wrong, w) {
			t.Errorf("%v: it is wrong", &wrong)
		}
	}
	// Once the pivot has finished nobody needs to know what it read.
	m = New()
	for range 3 {
		_, _ = m.BeginSerializable(m.Begin())
	}
	_, _ = m.RecordRead(1, row(1)), m.RecordRead(2, row(2))
	_ = m.CommitSerializable(3, core.Writes{Rows: []core.RowKey{row(2)}})
	_ = m.CommitSerializable(2, w)
	if e := (&core.SerializationError{Xid: 1, In: 1, Pivot: 2, Out: 3, InKey: "a[1]"}); !m.Explains(e, core.Writes{Rows: []core.RowKey{row(4)}}) {
		t.Errorf("%v: it is right", e)
	}
}

// TestVaultKeys: a scope read meets every key of its scope, an absent tenant is a
// scope of its own, and what does not count in a key does not.
func TestVaultKeys(t *testing.T) {
	key := func(tenant, key string) core.VaultKey {
		return core.VaultKey{Collection: "v", Tenant: tenant, Key: key}
	}
	none := core.VaultKey{Collection: "v", NoTenant: true, Key: "k"}
	for _, c := range []struct {
		read, write core.VaultKey
		meet        bool
	}{
		{key("t", "k"), key("t", "k"), true},
		{key("t", "k"), key("t", "l"), false},
		{key("t", "k"), key("u", "k"), false},
		{key("t", "k").Scope(), key("t", "l"), true},
		{key("t", "k").Scope(), key("u", "k"), false},
		{key("", "k").Scope(), none, false},
		{none.Scope(), key("", "k"), false},
		{none.Scope(), none, true},
		{core.VaultKey{Collection: "v", NoTenant: true, Tenant: "t", Key: "k"}, none, true},
		{core.VaultKey{Collection: "v", Tenant: "t", Key: "k", Whole: true}, key("t", "l"), true},
		{core.VaultKey{Collection: "w", Tenant: "t", Key: "k"}, key("t", "k"), false},
	} {
		if got := touches(entry(c.read), entry(c.write)); got != c.meet {
			t.Errorf("read %v, write %v: they meet: %v, want %v", c.read, c.write, got, c.meet)
		}
	}
	for _, c := range []struct{ read, write any }{
		{collection("v"), key("t", "k")}, {core.RowKey{Collection: "v", ID: 1}, key("t", "1")}, {key("t", "k").Scope(), core.RowKey{Collection: "v", ID: 1}},
	} {
		if touches(c.read, c.write) {
			t.Errorf("read %v, write %v: they meet, though vaults and rows are name spaces of their own", c.read, c.write)
		}
	}
}

// TestProtectsSnapshot: a registered transaction holds back what a guard would, until
// it has finished, or its caller is told.
func TestProtectsSnapshot(t *testing.T) {
	for _, commits := range []bool{true, false} {
		for _, lingers := range []bool{true, false} {
			m := New()
			if lingers {
				m.LetLinger()
			}
			a, w, x := m.Begin(), m.Begin(), m.Begin()
			s, _ := m.BeginSerializable(x)
			_ = m.Rollback(a)
			_ = m.Commit(w)
			if n := m.PruneAborted(9); n != 0 {
				t.Errorf("%d forgotten that a registered transaction hides", n)
			}
			if commits {
				_ = m.CommitSerializable(x, core.Writes{})
			} else {
				_ = m.Rollback(x)
			}
			if lingers {
				if h, _ := m.OldestRequired(); h != w || m.Status(a) != core.Aborted {
					t.Errorf("horizon %v and %v before the call has returned, want %v and aborted", h, m.Status(a), w)
				}
				if g, err := m.RetainSnapshot(s); err != nil || !g.Release() {
					t.Error(err)
				}
				m.Leave(x)
			}
			if h, ok := m.OldestRequired(); h != 4 || ok {
				t.Errorf("horizon %v, %v when all has finished, want 4", h, ok)
			}
			if m.Status(a) != core.Committed {
				t.Errorf("the prune that waited has not happened: %v", m.Status(a))
			}
			m.Leave(x)
			m.Leave(x)
		}
	}
}

// TestSerializableMisuse: every error of the operations, with nothing changed.
func TestSerializableMisuse(t *testing.T) {
	m := New()
	x, y, plain := m.Begin(), m.Begin(), m.Begin()
	_, _ = m.BeginSerializable(x)
	_, _ = m.BeginSerializable(y)
	done := m.Begin()
	_ = m.Commit(done)
	scope := core.Writes{Vault: []core.VaultKey{{Collection: "v", Whole: true}}}
	none := core.Writes{}
	begin := func(x core.Xid) error { _, err := m.BeginSerializable(x); return err }
	for i, c := range []struct {
		got  error
		want error
		xid  core.Xid
	}{
		{begin(x), core.ErrRegistered, x},
		{begin(done), core.ErrNotActive, done},
		{begin(9), core.ErrUnallocated, 9},
		{m.RecordRead(plain, core.RowKey{}), core.ErrNotRegistered, plain},
		{m.RecordCollectionRead(done, "a"), core.ErrNotRegistered, done},
		{m.RecordVaultRead(9, core.VaultKey{}), core.ErrNotRegistered, 9},
		{m.Commit(x), core.ErrRegistered, x},
		{m.CommitGroup(plain, x), core.ErrRegistered, x},
		{m.CommitSerializable(plain, none), core.ErrNotRegistered, plain},
		{m.CommitSerializable(x, scope), core.ErrWholeScope, x},
		{m.CommitSerializable(x, none, y), core.ErrRegistered, y},
		{m.CommitSerializable(x, none, x), core.ErrRegistered, x},
		{m.CommitSerializable(x, none, done), core.ErrNotActive, done},
		{m.CommitSerializable(x, none, plain, plain), core.ErrDuplicate, plain},
	} {
		var e *core.XidError
		if !errors.Is(c.got, c.want) || !errors.As(c.got, &e) || e.Xid != c.xid {
			t.Errorf("misuse %d: %v, want %v of %d", i+1, c.got, c.want, c.xid)
		}
	}
	if m.WouldBeDangerous(plain, none) || m.WouldBeDangerous(9, none) || m.MayRefuseCommit(plain, none) {
		t.Error("who is not registered is in danger")
	}
	if err := m.CommitSerializable(x, none, plain); err != nil || m.Status(x) != core.Committed || m.Status(plain) != core.Committed {
		t.Errorf("%v: %v, %v, want both committed", err, m.Status(x), m.Status(plain))
	}
	if err := m.RecordRead(x, core.RowKey{}); !errors.Is(err, core.ErrNotRegistered) {
		t.Errorf("%v of one that has finished, want %v", err, core.ErrNotRegistered)
	}
}

// TestFingerprintSerial: managers that were used in different ways and have the
// same fingerprint answer alike, whatever comes.
func TestFingerprintSerial(t *testing.T) {
	keys := []core.RowKey{{Collection: "a", ID: 1}, {Collection: "a", ID: 2}}
	do := func(m *Manager, b byte) string {
		x, row := core.Xid(b&3+1), keys[b>>2&1]
		w := core.Writes{Rows: keys[b>>2&1 : b>>2&1+b>>3&1]}
		switch b >> 4 & 7 {
		case 0, 1:
			_, err := m.BeginSerializable(x)
			return fmt.Sprint(err)
		case 2, 3:
			return fmt.Sprint(m.RecordRead(x, row))
		case 4:
			return fmt.Sprint(m.RecordCollectionRead(x, "a"))
		case 5:
			return fmt.Sprint(m.Rollback(x), m.OldestRequiredAs(1, true))
		}
		return fmt.Sprint(m.MayRefuseCommit(x, w), m.CommitSerializable(x, w))
	}
	run := func(past []byte) *Manager {
		m := New()
		for range 4 {
			m.Begin()
		}
		for _, b := range past {
			do(m, b)
		}
		return m
	}
	rng := rand.New(rand.NewPCG(5, 6))
	random := func(n int) []byte {
		bs := make([]byte, n)
		for i := range bs {
			bs[i] = byte(rng.IntN(128))
		}
		return bs
	}
	pasts := map[string][][]byte{}
	pairs := 0
	for range 10_000 {
		past := append([]byte{0, 1, 2, 32, 37, 96 | 8, 96 | 13}, random(rng.IntN(3))...)
		rng.Shuffle(len(past), func(i, j int) { past[i], past[j] = past[j], past[i] })
		key := string(run(past).Fingerprint(nil))
		for _, other := range pasts[key] {
			a, b := run(past), run(other)
			pairs++
			future := random(8)
			for _, o := range future {
				if p, q := do(a, o), do(b, o); p != q {
					t.Fatalf("uses %v and %v have the same fingerprint; then, with %v, they answer %q and %q", past, other, future, p, q)
				}
			}
		}
		if len(pasts[key]) < 2 {
			pasts[key] = append(pasts[key], past)
		}
	}
	if t.Logf("%d fingerprints, %d pairs", len(pasts), pairs); pairs < 1000 {
		t.Error("it tells apart what is the same")
	}
}
