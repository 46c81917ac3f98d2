package coretest

import (
	"cmp"
	"errors"
	"fmt"

	"xidlab/core"
	"xidlab/internal/sched"
)

// serializability is the layer of what committed serializable transactions are
// together. A commit that must be refused completes a dangerous structure in every
// reading of the contract; one that must not, in none.
var serializability = []check{
	{"case 35: two transactions both validate before either commits (PostgreSQL, a Berkeley DB descendant)", serializes, func(t *trial) {
		for _, on := range []item{aRow(1), anEntry("t", "a")} {
			other := on.sibling()
			a, b := t.serial(), t.serial()
			for _, x := range []core.Xid{a, b} {
				t.read(x, on)
				t.read(x, other)
			}
			t.dangerous(a, false, on)
			t.dangerous(b, false, other)
			t.commits(a, on)
			t.dangerous(b, true, other)
			t.refuses(b, a, b, a, other)
			t.dangerous(b, true, other) // nothing has changed
			t.rollback(b)
			c := t.serial() // and may be tried again
			t.read(c, on)
			t.read(c, other)
			t.commits(c, other)
			t.forget()
		}
	}},
	{"case 36: a read is recorded only after the conflicting writer has committed", serializes, func(t *trial) {
		a, b := t.serial(), t.serial()
		t.read(a, aRow(2))
		t.commits(a, aRow(1))
		t.read(b, aRow(1)) // the old one
		t.refuses(b, a, b, a, aRow(2))
		t.rollback(b)
		t.forget()

		// The same, of who comes first; often enough that the other two commit at one
		// instant, if the manager has such.
		for i := range 40 {
			for range i % 3 {
				x := t.begin()
				t.snapshot(core.None)
				t.commit(x)
			}
			in, pivot, out := t.serial(), t.serial(), t.serial()
			t.commits(out, aRow(1))
			t.read(pivot, aRow(1))
			t.commits(pivot, aRow(2))
			t.read(in, aRow(2))
			t.refuses(in, in, pivot, out, aRow(3))
			t.rollback(in)
			t.forget()
		}
	}},
	{"case 37: the read-only anomaly (Fekete, O'Neil, O'Neil 2004)", serializes, func(t *trial) {
		for _, last := range []string{"pivot", "reader"} {
			checking, savings := aRow(1), aRow(2)
			withdraw := t.serial()
			t.read(withdraw, checking)
			t.read(withdraw, savings)
			deposit := t.serial()
			t.read(deposit, savings)
			t.commits(deposit, savings)
			report := t.serial() // sees the deposit
			t.read(report, checking)
			t.read(report, savings)
			if last == "pivot" {
				t.commits(report)
				t.refuses(withdraw, report, withdraw, deposit, checking)
				t.rollback(withdraw)
			} else {
				t.commits(withdraw, checking)
				t.refuses(report, report, withdraw, deposit)
				t.rollback(report)
			}
			t.forget()
		}
	}},
	{"a read-only transaction can commit if its snapshot predates both writers' commits", serializes, func(t *trial) {
		for _, last := range []string{"pivot", "reader"} {
			checking, savings := aRow(1), aRow(2)
			withdraw, report := t.serial(), t.serial()
			t.read(withdraw, savings)
			deposit := t.serial()
			t.commits(deposit, savings)
			t.read(report, checking)
			t.read(report, savings)
			if last == "pivot" {
				t.commits(report)
				t.commits(withdraw, checking)
			} else {
				t.commits(withdraw, checking)
				t.commits(report)
			}
			t.forget()
		}
	}},
	{"the rw-conflicts Tin -> pivot -> Tout are not dangerous unless Tout commits first", serializes, func(t *trial) {
		in, pivot, out := t.serial(), t.serial(), t.serial() // the pivot is first
		t.read(in, aRow(1))
		t.read(pivot, aRow(2))
		t.commits(pivot, aRow(1))
		t.commits(out, aRow(2))
		t.commits(in, aRow(3))
		t.forget()

		in, pivot, out = t.serial(), t.serial(), t.serial() // Tin is first
		t.read(in, aRow(1))
		t.read(pivot, aRow(2))
		t.commits(in, aRow(3))
		t.snapshot(core.None) // the two commits are not of one time
		t.commits(out, aRow(2))
		t.commits(pivot, aRow(1))
	}},
	{"transactions that do not overlap have no conflict", serializes, func(t *trial) {
		old := t.serial() // nothing is forgotten
		reader := t.serial()
		t.read(reader, aRow(1))
		t.commits(reader, aRow(9))
		pivot, out := t.serial(), t.serial()
		t.read(pivot, aRow(2))
		t.commits(out, aRow(2))
		t.commits(pivot, aRow(1)) // which the reader saw before it began

		in, pivot, out := t.serial(), t.serial(), t.serial()
		t.read(pivot, aRow(3))
		t.commits(out, aRow(3))
		t.commits(pivot, aRow(4))
		after := t.serial() // sees all of them
		t.read(after, aRow(4))
		t.commits(after, aRow(5))
		t.read(in, aRow(4))
		t.refuses(in, in, pivot, out, aRow(6))
		t.rollback(in)
		t.commits(old)
	}},
	{"a serializable transaction that runs alone never gets a serialization failure", serializes, func(t *trial) {
		for range 20 {
			x := t.serial()
			other := t.begin() // takes no part
			t.read(x, aRow(1))
			t.read(x, aRow(2))
			t.commit(other)
			t.dangerous(x, false, aRow(1), aRow(2))
			t.commits(x, aRow(1), aRow(2))
			t.forget()
		}
	}},
	{"the reads of an aborted transaction cause no conflicts", serializes, func(t *trial) {
		in, pivot, out := t.serial(), t.serial(), t.serial()
		t.read(in, aRow(1))
		t.read(pivot, aRow(2))
		t.commits(out, aRow(2))
		t.rollback(in)
		t.commits(pivot, aRow(1))
	}},
	{"case 40: an insert conflicts with a predicate read of its collection", serializes, func(t *trial) {
		t.phantoms(aRow(1), aRow(2), aCollection())
	}},
	{"case 40: an insert conflicts with a predicate read of its vault scope", serializes, func(t *trial) {
		t.phantoms(anEntry("t", "a"), anEntry("t", "new"), aScope("t"))
		t.phantoms(anEntry("", "a"), anEntry("", "new"), aScope(""))
		t.phantoms(anOrphan("a"), anOrphan("new"), item{vault: &core.VaultKey{Collection: "c", NoTenant: true, Whole: true}})
	}},
	{"rows, vaults, each tenant and the no-tenant scope are separate namespaces", serializes, func(t *trial) {
		all := []item{aCollection(), aScope("t"), aScope(""), {vault: &core.VaultKey{Collection: "c", NoTenant: true, Whole: true}},
			{vault: &core.VaultKey{Collection: "d", Tenant: "t", Whole: true}}, aRow(1), anEntry("t", "a"), anEntry("", "a"), anOrphan("a")}
		in := []item{aRow(1), anEntry("t", "a"), anEntry("", "a"), anOrphan("a")}
		for i, read := range all {
			for j, wrote := range in {
				if i == j || i == len(all)-len(in)+j {
					continue
				}
				a, b := t.serial(), t.serial() // write skew, if the two keys have to do with each other
				t.read(a, read)
				t.read(b, aRow(77))
				t.commits(a, aRow(77))
				t.commits(b, wrote)
				t.forget()
			}
		}
	}},
	{"key reads still cause conflicts after they are merged into one read of their collection or scope", serializes, func(t *trial) {
		for _, n := range []uint64{5, 50, 5000} {
			a, b := t.serial(), t.serial()
			for i := range n {
				t.quietRead(b, aRow(i))
				t.quietRead(b, anEntry("t", fmt.Sprint(i)))
			}
			t.say("RecordRead(%s, each of %d rows and keys)", name(b), n)
			t.read(a, aRow(100_000))
			t.commits(a, aRow(n/2), anEntry("t", "0"))
			t.refusesSome(b, item{row: &core.RowKey{Collection: "d", ID: 1}}, aRow(100_000))
			t.rollback(b)
			t.forget()
		}
	}},
	{"a committed transaction is tracked while a concurrent one is active", serializes, func(t *trial) {
		a, b, c := t.serial(), t.serial(), t.serial()
		t.read(a, aRow(2))
		t.read(a, aCollection2())
		t.commits(a, aRow(1), anEntry("t", "a"))
		for i := range uint64(600) {
			x := t.serial()
			t.quietRead(x, aRow(1000+i))
			t.quietCommits(x, aRow(1000+i), anEntry(fmt.Sprint(i), "a"))
			t.forget()
		}
		t.read(b, aRow(1))                                                                                 // late
		if e := t.refusesSome(b, aRow(2)); cmp.Or(e.In, a) != a || e.Pivot != b || cmp.Or(e.Out, a) != a { // None is a summarized a
			t.fail("the structure is %s -> %s -> %s; want %s -> %s -> %[4]s", name(e.In), name(e.Pivot), name(e.Out), name(a), name(b))
		}
		t.rollback(b)
		t.read(c, aScope("t"))
		t.refusesSome(c, item{row: &core.RowKey{Collection: "d", ID: 1}})
		t.rollback(c)
	}},
	{"a conflict is found among the commits of many collections", serializes, func(t *trial) {
		others := func(n int) {
			for i := range n {
				t.quietCommits(t.serial(), item{row: &core.RowKey{Collection: fmt.Sprint("other", i)}})
			}
			t.say("each of the last %d commits a write in a collection of its own", n)
		}
		for before := 0; before <= 24; before += 2 {
			t.m, t.has, t.diary = t.open(), map[core.Xid]bool{}, nil
			a, b := t.serial(), t.serial()
			others(before)
			t.read(a, aRow(2))
			t.commits(a, aRow(1))
			others(30)
			t.read(b, aRow(1))
			t.refusesSome(b, aRow(2))
			t.rollback(b)
		}
	}},
	{"a scan of a tenant conflicts with one commit among those of many tenants", serializes, func(t *trial) {
		others := func() {
			for i := range 40 {
				t.quietCommits(t.serial(), anEntry(fmt.Sprint("other", i), "a"))
			}
			t.say("each of the last 40 commits a write in a tenant of its own")
		}
		for round := range 6 {
			t.m, t.has, t.diary = t.open(), map[core.Xid]bool{}, nil
			a, b := t.serial(), t.serial()
			if round%2 == 0 {
				t.read(b, aScope("t"))
			}
			others()
			t.read(a, aRow(2))
			t.commits(a, anEntry("t", "a"))
			others()
			t.read(b, aScope("t"))
			c, d := t.serial(), t.serial() // they read more scopes than a small manager keeps apart
			for i := range 8 {
				t.read(c, aScope(fmt.Sprint(i)))
				t.read(d, aScope(fmt.Sprint(i)))
			}
			others()
			t.refusesSome(b, aRow(2))
			t.rollback(b)
			t.rollback(c)
			t.rollback(d)
		}
	}},
	{"a pivot is tracked while a concurrent transaction is active", serializes, func(t *trial) {
		for _, wrote := range [][]item{nil, {aRow(3)}} {
			pivot, out := t.serial(), t.serial()
			t.read(pivot, aRow(1))
			t.commits(out, aRow(1))
			in := t.serial() // sees out
			t.commits(pivot, aRow(2))
			for range 40 { // later pivots, whose Touts are invisible to in
				p, o := t.serial(), t.serial()
				t.quietRead(p, aRow(1))
				t.quietCommits(o, aRow(1))
				t.quietCommits(p, aRow(2))
				t.forget()
			}
			t.say("40 more pairs like %s and %s commit", name(pivot), name(out))
			t.read(in, aRow(2))
			t.refusesSome(in, wrote...)
			t.rollback(in)
		}
	}},
	{"each write of a large transaction causes conflicts", serializes, func(t *trial) {
		var writes []item
		for i := range 40 { // each twice
			writes = append(writes, aRow(uint64(i/2)), anEntry("t", fmt.Sprint(i/2)), anEntry(fmt.Sprint(i/2), "a"), anOrphan(fmt.Sprint(i/2)))
		}
		reads := append([]item{aCollection(), aScope("t"), aScope("7")}, writes...)
		for _, read := range reads {
			a, b := t.serial(), t.serial()
			t.read(a, aRow(500))
			t.read(b, read)
			t.say("CommitSerializable(%s, %d keys that include it)", name(a), len(writes))
			t.quietCommits(a, writes...)
			t.refusesSome(b, aRow(500))
			t.rollback(b)
			t.forget()
		}
	}},
	{"each of many open transactions keeps its repeated reads and its predicates", serializes, func(t *trial) {
		const open = 40
		t.needOpen(2*open + 1)
		for _, wrote := range []item{aRow(1), anEntry("0", "a"), anEntry("23", "a")} {
			var readers []core.Xid
			for range open {
				x := t.serial()
				for i := range 24 {
					t.quietRead(x, aRow(uint64(i%2)))
					t.quietRead(x, aScope(fmt.Sprint(i)))
				}
				readers = append(readers, x)
			}
			t.say("each reads rows 0 and 1 in turn, and the scopes of tenants 0 to 23")
			w := t.serial()
			t.read(w, aRow(500))
			t.commits(w, wrote)
			var later []core.Xid
			for range open {
				later = append(later, t.serial())
			}
			for i, x := range readers {
				t.refusesSome(x, aRow(500))
				t.rollback(x)
				if i == open/2 { // lets the manager free records
					t.commits(t.serial(), aRow(600), aRow(601), aRow(602))
				}
			}
			for _, x := range later {
				t.rollback(x)
			}
			t.forget()
		}
	}},
	{"a serializable transaction and its savepoints commit together or not at all", serializes, func(t *trial) {
		before := t.snapshot(core.None)
		x, a, b, gone := t.serial(), t.begin(), t.begin(), t.begin()
		t.rollback(gone)
		w := declare([]item{aRow(1)})
		s := t.m.(core.Serializer)
		t.refused("CommitSerializable(x; a, gone)", s.CommitSerializable(x, w, a, gone), gone, core.Aborted, core.ErrNotActive)
		t.refused("CommitSerializable(x; a, a)", s.CommitSerializable(x, w, a, a), a, core.Active, core.ErrDuplicate)
		t.refused("CommitSerializable(x; a, x)", s.CommitSerializable(x, w, a, x), x, core.Active, core.ErrRegistered)
		t.refused("CommitSerializable(x; None)", s.CommitSerializable(x, w, core.None), core.None, core.Committed, core.ErrNotActive)
		next := t.m.PeekNext()
		t.refused("CommitSerializable(x; next)", s.CommitSerializable(x, w, a, next), next, core.Unallocated, core.ErrUnallocated)
		y := t.serial()
		t.refused("CommitSerializable(x; a, registered)", s.CommitSerializable(x, w, a, y), y, core.Active, core.ErrRegistered)
		t.refused("Commit(x)", t.m.Commit(x), x, core.Active, core.ErrRegistered) // still registered
		for _, z := range []core.Xid{x, a, b, y} {
			t.is(z, core.Active)
		}
		t.say("CommitSerializable(%s; %s, %s)", name(x), name(b), name(a))
		if err := s.CommitSerializable(x, w, b, a); err != nil {
			t.fail("the call returned %q, want nil", err)
		}
		after := t.snapshot(core.None)
		for _, z := range []core.Xid{x, a, b} {
			t.hides(before, z)
			t.includes(after, z)
			t.is(z, core.Committed)
		}
		t.rollback(y)
	}},
	{"only CommitSerializable or Rollback finishes a registered transaction, and only once", serializes, func(t *trial) {
		s := t.m.(core.Serializer)
		for range 70 { // across the blocks of a manager that allocates in blocks
			x, y := t.serial(), t.begin()
			t.refused("BeginSerializable again", begins(s, x), x, core.Active, core.ErrRegistered)
			t.refused("Commit", t.m.Commit(x), x, core.Active, core.ErrRegistered)
			if t.have.all(groupCommits) {
				g := t.m.(core.GroupCommitter)
				t.refused("CommitGroup(x)", g.CommitGroup(x), x, core.Active, core.ErrRegistered)
				t.refused("CommitGroup(y, x)", g.CommitGroup(y, x), x, core.Active, core.ErrRegistered)
			}
			t.is(y, core.Active)
			t.commits(x)
			t.refused("CommitSerializable again", s.CommitSerializable(x, core.Writes{}), x, core.Committed, core.ErrNotRegistered)
			t.refused("Commit", t.m.Commit(x), x, core.Committed, core.ErrNotActive)
			t.refused("Rollback", t.m.Rollback(x), x, core.Committed, core.ErrNotActive)
			t.refused("BeginSerializable", begins(s, x), x, core.Committed, core.ErrNotActive)
			if begins(s, y) != nil {
				t.fail("BeginSerializable(%s) failed", name(y))
			}
			t.rollback(y)
			t.refused("CommitSerializable", s.CommitSerializable(y, core.Writes{}), y, core.Aborted, core.ErrNotRegistered)
			t.refused("Rollback", t.m.Rollback(y), y, core.Aborted, core.ErrNotActive)
			t.forget()
		}
	}},
	{"transactions that did not call BeginSerializable are not checked for conflicts", serializes, func(t *trial) {
		s := t.m.(core.Serializer)
		w := newWorld(t)
		registered := t.serial()
		w.unchanged(func() {
			for x, is := range map[core.Xid]core.Status{w.active: core.Active, w.committed: core.Committed, w.aborted: core.Aborted, core.None: core.Committed,
				t.m.PeekNext(): core.Unallocated, core.MaxXid + 1: core.Unallocated} {
				t.refused("RecordRead", s.RecordRead(x, core.RowKey{}), x, is, core.ErrNotRegistered)
				t.refused("RecordCollectionRead", s.RecordCollectionRead(x, "c"), x, is, core.ErrNotRegistered)
				t.refused("RecordVaultRead", s.RecordVaultRead(x, core.VaultKey{}), x, is, core.ErrNotRegistered)
				t.refused("CommitSerializable", s.CommitSerializable(x, core.Writes{}), x, is, core.ErrNotRegistered)
				t.dangerous(x, false)
				switch is {
				case core.Active:
				case core.Unallocated:
					t.refused("BeginSerializable", begins(s, x), x, is, core.ErrUnallocated)
				default:
					t.refused("BeginSerializable", begins(s, x), x, is, core.ErrNotActive)
				}
			}
			scope := core.Writes{Vault: []core.VaultKey{{Collection: "c", Whole: true}}}
			t.refused("CommitSerializable of a scope", s.CommitSerializable(registered, scope), registered, core.Active, core.ErrWholeScope)
			if s.WouldBeDangerous(registered, scope) {
				t.fail("WouldBeDangerous reports true for a write of a whole scope, want false")
			}
		})
		for x := t.m.PeekNext() - 1; x > 0 && t.m.Status(x) == core.Reserved; x-- {
			t.refused("BeginSerializable", begins(s, x), x, core.Reserved, core.ErrNotActive)
		}
	}},
	{"the snapshot of a serializable transaction is protected until it finishes", serializes | retains | prunes, func(t *trial) {
		for _, commit := range []bool{true, false} {
			gone := t.begin()
			x := t.begin()
			s, err := t.m.(core.Serializer).BeginSerializable(x)
			if err != nil {
				t.fail("BeginSerializable(%s) returned %q", name(x), err)
			}
			snap := t.named(s)
			t.say("%s = BeginSerializable(%s)", snap.name, name(x))
			t.includes(snap, x)
			t.rollback(gone)
			y := t.begin()
			t.commit(y)
			t.prune(t.m.PeekNext(), 0)
			for range 600 { // the log of what finished grows
				t.m.Commit(t.m.Begin())
			}
			t.m.(core.Retainer).OldestRequired()
			t.hides(snap, gone)
			t.hides(snap, y)
			if commit {
				t.commits(x)
			} else {
				t.rollback(x)
			}
			t.is(gone, core.Committed) // forgotten after all
			t.required(core.None)
			if commit {
				t.includes(snap, x)
			}
			t.prune(t.m.PeekNext(), map[bool]int{true: 0, false: 1}[commit])
			t.forget()
		}
	}},
	{"committed transactions are serializable when interleaved on one thread", serializes, func(t *trial) {
		for seed := range uint64(t.times(400)) {
			t.dealsInTurns(seed, 60)
		}
	}},
	{"committed transactions are serializable on concurrent threads", serializes, func(t *trial) {
		for seed := range uint64(t.times(40)) {
			stop := sched.Perturb(seed)
			t.dealsAtOnce(seed, 4, 60)
			stop()
		}
	}},
}

// An item is what can be read or, unless it is a whole, written: one of the three.
type item struct {
	row        *core.RowKey
	vault      *core.VaultKey
	collection string
}

func aRow(id uint64) item { return item{row: &core.RowKey{Collection: "c", ID: id}} }

func anEntry(tenant, key string) item {
	return item{vault: &core.VaultKey{Collection: "c", Tenant: tenant, Key: key}}
}

func anOrphan(key string) item {
	return item{vault: &core.VaultKey{Collection: "c", NoTenant: true, Key: key}}
}

func aScope(tenant string) item {
	return item{vault: &core.VaultKey{Collection: "c", Tenant: tenant, Whole: true}}
}

func aCollection() item { return item{collection: "c"} }

func aCollection2() item { return item{collection: "d"} }

// sibling is another item in the same whole.
func (i item) sibling() item {
	if i.row != nil {
		return aRow(i.row.ID + 1)
	}
	return anEntry(i.vault.Tenant, i.vault.Key+"'")
}

func (i item) String() string {
	switch {
	case i.row != nil:
		return i.row.String()
	case i.vault != nil:
		return i.vault.String()
	}
	return i.collection
}

func declare(items []item) (w core.Writes) {
	for _, i := range items {
		if i.row != nil {
			w.Rows = append(w.Rows, *i.row)
		} else {
			w.Vault = append(w.Vault, *i.vault)
		}
	}
	return w
}

func begins(s core.Serializer, x core.Xid) error {
	_, err := s.BeginSerializable(x)
	return err
}

// serial begins a serializable transaction.
func (t *trial) serial() core.Xid {
	t.Helper()
	x := t.m.Begin()
	t.has[x] = true
	_, err := t.m.(core.Serializer).BeginSerializable(x)
	t.say("%s = Begin(), BeginSerializable", name(x))
	if err != nil {
		t.fail("the call returned %q, want nil", err)
	}
	return x
}

func (t *trial) read(x core.Xid, i item) {
	t.Helper()
	t.say("%s reads %v", name(x), i)
	t.quietRead(x, i)
}

func (t *trial) quietRead(x core.Xid, i item) {
	t.Helper()
	s := t.m.(core.Serializer)
	var err error
	switch {
	case i.row != nil:
		err = s.RecordRead(x, *i.row)
	case i.vault != nil:
		err = s.RecordVaultRead(x, *i.vault)
	default:
		err = s.RecordCollectionRead(x, i.collection)
	}
	if err != nil {
		t.fail("the call returned %q, want nil", err)
	}
}

// dangerous claims what WouldBeDangerous says.
func (t *trial) dangerous(x core.Xid, want bool, wrote ...item) {
	t.Helper()
	got := t.m.(core.Serializer).WouldBeDangerous(x, declare(wrote))
	t.say("WouldBeDangerous(%s, %v) = %v", name(x), wrote, got)
	if got != want {
		t.fail("want %v", want)
	}
}

// commits claims that x, having written these, may commit.
func (t *trial) commits(x core.Xid, wrote ...item) {
	t.Helper()
	t.say("CommitSerializable(%s, %v)", name(x), wrote)
	t.quietCommits(x, wrote...)
}

func (t *trial) quietCommits(x core.Xid, wrote ...item) {
	t.Helper()
	if err := t.m.(core.Serializer).CommitSerializable(x, declare(wrote)); err != nil {
		t.fail("the call returned %q, want nil", err)
	}
	t.is(x, core.Committed)
}

// refuses claims that x, having written these, may not commit, since that would
// complete the structure in -> pivot -> out.
func (t *trial) refuses(x, in, pivot, out core.Xid, wrote ...item) {
	t.Helper()
	e := t.refusesSome(x, wrote...)
	if e.In != in || e.Pivot != pivot || e.Out != out {
		t.fail("the structure is %s -> %s -> %s; want %s -> %s -> %s", name(e.In), name(e.Pivot), name(e.Out), name(in), name(pivot), name(out))
	}
}

// refusesSome claims that x, having written these, may not commit.
func (t *trial) refusesSome(x core.Xid, wrote ...item) *core.SerializationError {
	t.Helper()
	t.say("CommitSerializable(%s, %v)", name(x), wrote)
	err := t.m.(core.Serializer).CommitSerializable(x, declare(wrote))
	var e *core.SerializationError
	if !errors.As(err, &e) || !errors.Is(err, core.ErrSerialization) {
		t.fail("the call returned %v, want a serialization failure: %v", err, core.ErrSerialization)
	}
	if e.Xid != x || e.In != x && e.Pivot != x || x == e.In && e.InKey == "" || x == e.Pivot && (e.InKey == "" || e.OutKey == "") {
		t.fail("the dangerous structure in the error does not contain %s, or has the wrong keys: %q", name(x), err)
	}
	t.is(x, core.Active)
	return e
}

// phantoms claims that a read of the whole that old and fresh are in conflicts with
// a write of either, whoever comes first.
func (t *trial) phantoms(old, fresh, all item) {
	t.Helper()
	for _, wrote := range []item{old, fresh} {
		a, b := t.serial(), t.serial() // b reads before a commits, or after
		t.read(a, aRow(500))
		t.read(b, all)
		t.commits(a, wrote)
		t.refuses(b, a, b, a, aRow(500))
		t.rollback(b)

		a, b = t.serial(), t.serial()
		t.read(a, aRow(500))
		t.commits(a, wrote)
		t.read(b, all)
		t.refuses(b, a, b, a, aRow(500))
		t.rollback(b)

		a, b = t.serial(), t.serial() // the other way round: who read it all is first
		t.read(a, all)
		t.read(b, aRow(500))
		t.commits(a, aRow(500))
		t.refuses(b, a, b, a, wrote)
		t.rollback(b)
		t.forget()
	}
}
