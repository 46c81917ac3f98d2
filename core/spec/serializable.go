package spec

import (
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
)

// A serial is a transaction that is registered as serializable, or was when it
// committed. One that rolls back is forgotten.
type serial struct {
	xid    core.Xid
	v      *view  // of its snapshot
	token  uint64 // of the guard that protects it
	reads  map[any]uint64
	writes map[any]bool

	committed uint64 // when, 0 while it is active
	era       uint64 // of the commit: how many had been registered before
}

// A collection is the key of its rows as a whole. The other keys are
// core.RowKey and core.VaultKey.
type collection string

func (c collection) String() string { return string(c) }

// entry returns k without what does not count in it.
func entry(k core.VaultKey) core.VaultKey {
	if k.Whole {
		return k.Scope()
	}
	if k.NoTenant {
		k.Tenant = ""
	}
	return k
}

// coarse returns the whole that contains a key.
func coarse(read any) any {
	switch k := read.(type) {
	case core.RowKey:
		return collection(k.Collection)
	case core.VaultKey:
		return k.Scope()
	}
	return read
}

// touches reports whether what was read contains what was written.
func touches(read, write any) bool {
	return read == write || read == coarse(read) && read == coarse(write)
}

// many is how many single reads of a transaction a manager may remember as
// reads of the wholes that contain them. One is not many.
const many = 2

// remembered returns what another manager may have for t's reads: the single
// ones as well, and the wholes.
func (t *serial) remembered() map[any]uint64 {
	single := 0
	all := maps.Clone(t.reads)
	for k, at := range t.reads {
		if whole := coarse(k); whole != k {
			single++
			if _, ok := all[whole]; !ok {
				all[whole] = at
			}
		}
	}
	if single < many {
		return t.reads
	}
	return all
}

// sees reports whether t's snapshot includes o.
func (t *serial) sees(o *serial) bool { return o.committed != 0 && o.committed < t.v.at }

func overlap(a, b *serial) bool { return !a.sees(b) && !b.sees(a) }

// A rule says which structures are dangerous. What it does not say is the same
// for all: In -> Pivot -> Out of transactions that overlap, of which In reads
// what Pivot writes, and Pivot what Out writes; In may be Out. All have committed,
// or one of In and Pivot commits now; In may still be active.
type rule struct {
	active bool // whether an active In counts, as one that is going to write
	reads  func(*serial) map[any]uint64
	counts func(read uint64, w *serial) bool // whether W's writes meet a read of then
	first  func(out, other *serial) bool     // whether Out committed before another, or is it
	spares func(in, out *serial) bool        // whether it is harmless if In wrote nothing
}

// exact is the rule of a manager that does no more than it must. An active In will be
// refused at its own commit, if it still has to be.
var exact = rule{
	reads:  func(t *serial) map[any]uint64 { return t.reads },
	counts: func(uint64, *serial) bool { return true },
	first:  func(out, other *serial) bool { return out.committed <= other.committed },
	spares: func(in, out *serial) bool { return !in.sees(out) },
}

// vague is what another manager may do instead: an active In counts already,
// commits between which nobody was registered are simultaneous, each before the
// other, and many single reads are reads of the whole.
var vague = rule{
	active: true,
	reads:  (*serial).remembered,
	counts: exact.counts,
	first:  func(out, other *serial) bool { return out.era <= other.era },
	spares: exact.spares,
}

// meeting returns what R read that W wrote, in order of their names; nothing if
// they do not overlap.
func (r rule) meeting(in, out *serial) (keys []string) {
	if in == out || !overlap(in, out) {
		return nil
	}
	for read, at := range r.reads(in) {
		for write := range out.writes {
			if touches(read, write) && r.counts(at, out) {
				keys = append(keys, fmt.Sprint(read))
				break
			}
		}
	}
	slices.Sort(keys)
	return keys
}

// dangerous reports whether in -> pivot -> out is. Pivot has committed, and out,
// or would.
func (r rule) dangerous(in, pivot, out *serial) bool {
	switch {
	case in.committed == 0 && !r.active, in.committed != 0 && !r.first(out, in), !r.first(out, pivot):
		return false
	case in.committed != 0 && len(in.writes) == 0 && r.spares(in, out):
		return false
	}
	return r.meeting(in, pivot) != nil && r.meeting(pivot, out) != nil
}

// completed calls f with each structure that x would complete if it committed now,
// until f returns false.
func (m *Manager) completed(r rule, x core.Xid, writes core.Writes, f func(in, pivot, out *serial) bool) {
	t := m.serials[x]
	if t == nil || t.committed != 0 {
		return
	}
	would := *t
	would.committed, would.era, would.writes = m.now+1, m.registered, written(writes)
	var all []*serial
	for _, o := range slices.Sorted(maps.Keys(m.serials)) {
		if all = append(all, m.serials[o]); o == x {
			all[len(all)-1] = &would
		}
	}
	for _, pivot := range all {
		ins := all
		if pivot != &would {
			ins = []*serial{&would}
		}
		for _, in := range ins {
			if pivot.committed == 0 || !overlap(in, pivot) {
				continue
			}
			for _, out := range all {
				if out.committed != 0 && out != &would && r.dangerous(in, pivot, out) && !f(in, pivot, out) {
					return
				}
			}
		}
	}
}

func written(w core.Writes) map[any]bool {
	set := map[any]bool{}
	for _, k := range w.Rows {
		set[k] = true
	}
	for _, k := range w.Vault {
		set[entry(k)] = true
	}
	return set
}

func wholeScope(w core.Writes) bool {
	return slices.ContainsFunc(w.Vault, func(k core.VaultKey) bool { return k.Whole })
}

// refusal returns the first structure that x would complete, nil if none.
func (m *Manager) refusal(x core.Xid, writes core.Writes) (e *core.SerializationError) {
	m.completed(m.rule, x, writes, func(in, pivot, out *serial) bool {
		e = &core.SerializationError{
			Xid: x, In: in.xid, Pivot: pivot.xid, Out: out.xid,
			InKey: m.rule.meeting(in, pivot)[0], OutKey: m.rule.meeting(pivot, out)[0],
		}
		return false
	})
	return e
}

// exactRecords is how many reads and writes of concurrent commits a manager must remember
// before it may summarize any.
const exactRecords = 8

// maySummarize reports whether a manager may have summarized the commits that are concurrent
// with the active x, or with a commit that x does not see.
func (m *Manager) maySummarize(x core.Xid) bool {
	if !m.IsRegistered(x) {
		return false
	}
	t := m.serials[x]
	for _, old := range m.serials {
		if old != t && (old.committed == 0 || t.sees(old)) {
			continue
		}
		records := 0
		for _, o := range m.serials {
			if o != old && o.committed != 0 && overlap(old, o) {
				records += len(o.reads) + len(o.writes)
			}
		}
		if records > exactRecords {
			return true
		}
	}
	return false
}

// MayRefuseCommit reports whether an implementation is allowed to refuse the commit of x with
// these writes, even if m would accept it. A refusal is a serialization failure from
// CommitSerializable or WouldBeDangerous.
func (m *Manager) MayRefuseCommit(x core.Xid, writes core.Writes) (may bool) {
	m.completed(vague, x, writes, func(_, _, _ *serial) bool { may = true; return false })
	return may || m.maySummarize(x)
}

// Explains reports whether the structure and the keys in e justify a
// serialization failure of e.Xid with these writes.
func (m *Manager) Explains(e *core.SerializationError, writes core.Writes) (ok bool) {
	if e.In == core.None || e.Pivot == core.None || e.Out == core.None {
		return (e.In == e.Xid || e.Pivot == e.Xid) && m.maySummarize(e.Xid)
	}
	m.completed(vague, e.Xid, writes, func(in, pivot, out *serial) bool {
		named := func(key string, r, w *serial) bool {
			finished := r.xid != e.Xid && w.xid != e.Xid
			return key == "" && finished || slices.Contains(vague.meeting(r, w), key)
		}
		ok = in.xid == e.In && pivot.xid == e.Pivot && out.xid == e.Out &&
			named(e.InKey, in, pivot) && named(e.OutKey, pivot, out)
		return !ok
	})
	return ok
}

func (m *Manager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	if err := m.Register(x); err != nil {
		return core.Snapshot{}, err
	}
	return m.Capture(x), nil
}

// Register is the first half of BeginSerializable, for implementations that take
// the snapshot at a later instant. It registers x, which has no protected
// snapshot yet.
func (m *Manager) Register(x core.Xid) error {
	switch s := m.Status(x); {
	case s != core.Active:
		return core.FinishError("begin serializable", x, s)
	case m.serials[x] != nil:
		return &core.XidError{Op: "begin serializable", Xid: x, Status: s, Err: core.ErrRegistered}
	}
	m.registered++
	m.serials[x] = &serial{xid: x, v: &view{m: m, at: m.now}, reads: map[any]uint64{}}
	return nil
}

// Capture is the second half of BeginSerializable: it takes the snapshot of the
// registered x.
func (m *Manager) Capture(x core.Xid) core.Snapshot {
	s := m.capture(x)
	t := m.serials[x]
	t.v, _ = m.own(s)
	m.guard(s)
	t.token = m.tokens
	return s
}

func (m *Manager) record(x core.Xid, read any) error {
	t := m.serials[x]
	if t == nil || t.committed != 0 {
		return &core.XidError{Op: "record read", Xid: x, Status: m.Status(x), Err: core.ErrNotRegistered}
	}
	if t.reads[read] == 0 {
		t.reads[read] = m.tick()
	}
	return nil
}

func (m *Manager) RecordRead(x core.Xid, row core.RowKey) error { return m.record(x, row) }

func (m *Manager) RecordCollectionRead(x core.Xid, name string) error {
	return m.record(x, collection(name))
}

func (m *Manager) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	return m.record(x, entry(key))
}

func (m *Manager) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	return !wholeScope(writes) && m.refusal(x, writes) != nil
}

// CommitSerializable fails only where the contract requires it. MayRefuseCommit
// describes the false positives that implementations may add.
func (m *Manager) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	const op = "serializable commit"
	t := m.serials[x]
	if t == nil || t.committed != 0 {
		return &core.XidError{Op: op, Xid: x, Status: m.Status(x), Err: core.ErrNotRegistered}
	}
	if wholeScope(writes) {
		return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrWholeScope}
	}
	if err := m.mayGroup(op, subs); err != nil {
		return err
	}
	if e := m.refusal(x, writes); e != nil {
		return e
	}
	at := m.tick()
	for _, sub := range subs {
		m.finish(m.txs[sub], at, false)
	}
	m.finish(m.txs[x], at, false)
	t.committed, t.era, t.writes = at, m.registered, written(writes)
	m.unprotect(t)
	return nil
}

// IsRegistered reports whether x is active and registered as serializable.
func (m *Manager) IsRegistered(x core.Xid) bool {
	t := m.serials[x]
	return t != nil && t.committed == 0
}

// forgetSerial ends the registration of x, which has rolled back.
func (m *Manager) forgetSerial(x core.Xid) {
	if t := m.serials[x]; t != nil {
		delete(m.serials, x)
		m.unprotect(t)
	}
}

// unprotect lets go of the snapshot of t, which has finished.
func (m *Manager) unprotect(t *serial) {
	if m.lingers {
		m.lingering[t.xid] = t
	} else {
		(*holder)(m).Release(t.token)
	}
}

// LetLinger tells m that the implementation under test protects a serializable
// transaction's snapshot until the commit or rollback call returns, not just until it
// takes effect. Call Leave when that call returns.
func (m *Manager) LetLinger() { m.lingers, m.lingering = true, map[core.Xid]*serial{} }

// Leave ends the protection of the snapshot of x, if x has finished.
func (m *Manager) Leave(x core.Xid) {
	if t := m.lingering[x]; t != nil {
		delete(m.lingering, x)
		(*holder)(m).Release(t.token)
	}
}
