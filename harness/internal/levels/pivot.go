package levels

import (
	"fmt"
	"sync"

	"xidlab/core"
)

// Capable is the set of capabilities that PivotRule requires of a manager.
type Capable interface {
	core.Manager
	core.Retainer
	core.Pruner
	core.KeyReserver
	core.GroupCommitter
}

// PivotRule adds serializable transactions to m, using the simplest sound rule: a
// commit fails if it would make itself or an already committed transaction a
// pivot. A pivot has both an incoming and an outgoing rw-conflict with concurrent
// transactions (Cahill, Roehm, Fekete 2008, ignoring commit order). It is a
// baseline for better rules: it is slow, uses one lock, and keeps unbounded read
// sets.
func PivotRule(m Capable) core.Manager { return &pivotRule{Capable: m, txns: map[core.Xid]*pivotTxn{}} }

type pivotRule struct {
	Capable
	mu   sync.Mutex
	now  int                    // counts begins and commits
	txns map[core.Xid]*pivotTxn // registered, or committed and overlapping one that is
}

type pivotTxn struct {
	xid           core.Xid
	guard         core.Guard
	begun, ended  int // ended is 0 while it is active
	reads, writes map[any]bool
	in, out       core.Xid // a conflict from somebody, to somebody who has committed; or None
}

func (p *pivotRule) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.txns[x] != nil {
		return core.Snapshot{}, &core.XidError{Op: "begin serializable", Xid: x, Status: p.Status(x), Err: core.ErrRegistered}
	}
	if status := p.Status(x); status != core.Active {
		return core.Snapshot{}, core.FinishError("begin serializable", x, status)
	}
	p.now++
	t := &pivotTxn{xid: x, guard: p.Retain(x), begun: p.now, reads: map[any]bool{}, writes: map[any]bool{}}
	p.txns[x] = t
	return t.guard.Snapshot, nil
}

func (p *pivotRule) RecordRead(x core.Xid, row core.RowKey) error { return p.read(x, row) }

func (p *pivotRule) RecordCollectionRead(x core.Xid, collection string) error {
	return p.read(x, collection)
}

func (p *pivotRule) RecordVaultRead(x core.Xid, key core.VaultKey) error { return p.read(x, key) }

func (p *pivotRule) read(x core.Xid, key any) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	t, err := p.registered("record read", x)
	if err == nil {
		t.reads[key] = true
	}
	return err
}

func (p *pivotRule) registered(op string, x core.Xid) (*pivotTxn, error) {
	if t := p.txns[x]; t != nil && t.ended == 0 {
		return t, nil
	}
	return nil, &core.XidError{Op: op, Xid: x, Status: p.Status(x), Err: core.ErrNotRegistered}
}

// conflicts returns a key that reader has read and writer has written.
func conflicts(reader, writer *pivotTxn) (key any, ok bool) {
	for k := range writer.writes {
		whole := any(nil)
		switch k := k.(type) {
		case core.RowKey:
			whole = k.Collection
		case core.VaultKey:
			whole = k.Scope()
		}
		if reader.reads[k] || reader.reads[whole] {
			return k, true
		}
	}
	return nil, false
}

// judge returns the error of t's commit at this instant, and notes, if note is set,
// the conflicts that the commit makes.
func (p *pivotRule) judge(t *pivotTxn, note bool) error {
	in, out := t.in, t.out
	for _, o := range p.txns {
		if o == t || o.ended != 0 && o.ended < t.begun {
			continue
		}
		_, from := conflicts(o, t)
		_, to := conflicts(t, o)
		to = to && o.ended != 0
		if from {
			if in = o.xid; o.ended != 0 && o.in != core.None {
				return &core.SerializationError{Xid: t.xid, In: o.in, Pivot: o.xid, Out: t.xid}
			}
		}
		if to {
			if out = o.xid; o.out != core.None {
				return &core.SerializationError{Xid: t.xid, In: t.xid, Pivot: o.xid, Out: o.out}
			}
		}
		if note && from {
			o.out = t.xid
		}
		if note && to {
			o.in = t.xid
		}
	}
	if in != core.None && out != core.None {
		return &core.SerializationError{Xid: t.xid, In: in, Pivot: t.xid, Out: out}
	}
	if note {
		t.in, t.out = in, out
	}
	return nil
}

func (p *pivotRule) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	t, err := p.registered("", x)
	if err != nil {
		return false
	}
	t.declare(writes)
	defer clear(t.writes)
	return p.judge(t, false) != nil
}

func (t *pivotTxn) declare(writes core.Writes) {
	for _, k := range writes.Rows {
		t.writes[k] = true
	}
	for _, k := range writes.Vault {
		t.writes[k] = true
	}
}

func (p *pivotRule) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	t, err := p.registered("commit serializable", x)
	if err != nil {
		return err
	}
	for _, k := range writes.Vault {
		if k.Whole {
			return fmt.Errorf("%v: %w", k, core.ErrWholeScope)
		}
	}
	t.declare(writes)
	if err := p.judge(t, false); err != nil {
		clear(t.writes)
		return err
	}
	if err := p.Capable.CommitGroup(append([]core.Xid{x}, subs...)...); err != nil {
		clear(t.writes)
		return err
	}
	_ = p.judge(t, true) // as just now
	p.now++
	t.ended = p.now
	t.guard.Release()
	p.forget()
	return nil
}

// forget drops the committed transactions that overlap no registered one.
func (p *pivotRule) forget() {
	oldest := p.now + 1
	for _, t := range p.txns {
		if t.ended == 0 {
			oldest = min(oldest, t.begun)
		}
	}
	for x, t := range p.txns {
		if t.ended != 0 && t.ended < oldest {
			delete(p.txns, x)
		}
	}
}

func (p *pivotRule) Rollback(x core.Xid) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t := p.txns[x]; t != nil && t.ended == 0 {
		t.guard.Release()
		delete(p.txns, x)
		p.forget()
	}
	return p.Capable.Rollback(x)
}

func (p *pivotRule) Commit(x core.Xid) error { return p.CommitGroup(x) }

func (p *pivotRule) CommitGroup(xs ...core.Xid) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range xs {
		if t := p.txns[x]; t != nil && t.ended == 0 {
			return &core.XidError{Op: "commit", Xid: x, Status: core.Active, Err: core.ErrRegistered}
		}
	}
	return p.Capable.CommitGroup(xs...)
}
