package levels

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/mvcc"
)

// A worker runs one transaction after the other, and records them.
type worker struct {
	run  *run
	conn *mvcc.Conn[value]
	id   int
	rng  *rand.Rand

	plan   plan
	at     int // in its ops
	tx     *mvcc.Txn[value]
	rec    isolation.Txn
	points []point
	wrote  int64 // elements and names, so far
	values int   // that reads by key have found

	done                                                            []isolation.Txn
	refused                                                         []int // of done
	committed, rolledBack, conflicts, duplicates, retreats, removed int
}

// A point is a savepoint, and how many operations there were before it.
type point struct {
	mvcc.Savepoint
	ops int
}

// step takes the next step of the transaction, which begins with a step of its own.
// It reports false when there is nothing more to do.
func (w *worker) step() (more bool, err error) {
	if w.tx == nil {
		n := int(w.run.started.Add(1)) - 1
		if n >= w.run.cfg.Txns {
			return false, nil
		}
		w.plan, w.at, w.points = w.draw(n), 0, nil
		return true, w.begin(n)
	}
	if w.at < len(w.plan.ops) {
		o := w.plan.ops[w.at]
		w.at++
		return true, w.refusal(w.do(o))
	}
	if w.plan.rollback {
		w.rolledBack++
		return true, w.rollback()
	}
	err = w.tx.Commit()
	switch {
	case err == nil:
		w.committed++
		w.finish(isolation.Committed)
	case errors.Is(err, core.ErrSerialization):
		w.refused = append(w.refused, len(w.done))
		w.finish(isolation.Aborted)
		err = nil
	}
	return true, err
}

func (w *worker) begin(attempt int) (err error) {
	r := w.run
	w.rec = isolation.Txn{Name: fmt.Sprint("T", attempt), Process: int32(w.id), Level: r.level(), Invoked: r.clock.Add(1)}
	if h := r.shared.Load(); r.cfg.Handover && h != nil && w.rng.IntN(4) == 0 {
		w.tx, err = r.store.BeginAt(h.snap)
		if err == nil {
			w.rec.Invoked = h.invoked
			return nil
		}
		if !errors.Is(err, core.ErrTooOld) {
			return err
		}
	}
	if !r.cfg.Handover || w.rng.IntN(4) != 0 {
		w.tx, err = w.conn.Begin(r.cfg.Level)
	} else if w.tx, err = r.store.Begin(r.cfg.Level); err == nil { // a session's snapshot would end with its guard
		r.shared.Store(&handover{w.tx.Snapshot(), w.rec.Invoked})
	}
	return err
}

// refusal deals with a refused write: the transaction goes back to its savepoint,
// if it has one, and else ends.
func (w *worker) refusal(err error) error {
	conflict := errors.Is(err, mvcc.ErrConflict)
	switch {
	case err == nil:
		return nil
	case !conflict && !errors.Is(err, mvcc.ErrDuplicate):
		return err
	case len(w.points) > 0:
		w.retreats++
		return w.back()
	case conflict:
		w.conflicts++
	default:
		w.duplicates++
	}
	return w.rollback()
}

func (w *worker) rollback() error {
	err := w.tx.Rollback()
	w.finish(isolation.Aborted)
	return err
}

// finish ends the record, and sometimes vacuums.
func (w *worker) finish(s isolation.Status) {
	r := w.run
	w.rec.Status, w.rec.Completed = s, r.clock.Add(1)
	w.done = append(w.done, w.rec)
	w.tx = nil
	if r.ended.Add(1)%int64(r.cfg.Vacuum) == 0 {
		w.removed += r.store.Vacuum()
	}
}

func (w *worker) do(o op) error {
	switch o.what {
	case read:
		return w.read(o.key)
	case write:
		return w.write(o.key)
	case remove:
		wrote, err := w.tx.Delete(w.run.keys[o.key])
		switch over := int64(wrote.Over); {
		case err != nil:
		case wrote.Version == 0: // it has read that there is nothing
			w.note(isolation.Op{Kind: isolation.ReadRegister, Key: o.key, Value: over, Gone: over != 0})
		default:
			w.note(isolation.Op{Kind: isolation.Delete, Key: o.key, Value: int64(wrote.Version), Over: over, Knew: true})
		}
		return err
	case scan:
		return w.scan(o.key)
	case save:
		p, err := w.tx.Savepoint()
		w.points = append(w.points, point{p, len(w.rec.Ops)})
		return err
	case release, back:
		if len(w.points) == 0 { // a refusal has taken it
			return nil
		}
		if o.what == back {
			return w.back()
		}
		last := len(w.points) - 1
		p := w.points[last]
		w.points = w.points[:last]
		return w.tx.Release(p.Savepoint)
	}
	panic("levels: no such operation")
}

func (w *worker) note(o isolation.Op) { w.rec.Ops = append(w.rec.Ops, o) }

// is reports whether a key is of a kind.
func (r *run) is(k kind, key uint32) bool {
	first, n := r.kinds[k][0], r.kinds[k][1]
	return int(key) >= first && int(key) < first+n
}

func (w *worker) read(key uint32) error {
	f, err := w.tx.Get(w.run.keys[key])
	if err != nil {
		return err
	}
	if f.OK {
		w.values++
	}
	if w.run.is(list, key) {
		w.note(isolation.Op{Kind: isolation.ReadList, Key: key, List: f.Value.list})
	} else {
		w.note(isolation.Op{Kind: isolation.ReadRegister, Key: key, Value: int64(f.Version), Gone: !f.OK && f.Version != 0})
	}
	return nil
}

func (w *worker) write(key uint32) (err error) {
	k := w.run.keys[key]
	w.wrote++
	var wrote mvcc.Wrote
	switch {
	case w.run.is(list, key):
		element := int64(w.id+1)<<32 | w.wrote
		_, err = w.tx.Update(k, func(old *value) value {
			if old == nil {
				return value{list: []int64{element}}
			}
			n := len(old.list)
			return value{list: append(old.list[:n:n], element)}
		})
		if err == nil {
			w.note(isolation.Op{Kind: isolation.Append, Key: key, Value: element})
		}
		return err
	case w.run.is(named, key):
		// Fewer names than entries: most are taken.
		name := fmt.Sprint("name", w.rng.IntN(w.run.kinds[named][1]))
		wrote, err = w.tx.PutUnique(k, value{name: name}, name)
	default:
		wrote, err = w.tx.Put(k, value{})
	}
	if err == nil {
		w.note(isolation.Op{Kind: isolation.Write, Key: key, Value: int64(wrote.Version), Over: int64(wrote.Over), Knew: true})
	}
	return err
}

// scan reads a scope. No two of its entries may have one unique name.
func (w *worker) scan(scope uint32) error {
	all, err := w.tx.Scan(w.run.scopes[scope])
	if err != nil {
		return err
	}
	o := isolation.Op{Kind: isolation.Scan, Key: scope, Knew: true} // the store knows what it has deleted
	holds := map[string]mvcc.Key{}
	for _, f := range all {
		if !f.OK && f.Version == 0 {
			continue // a history does not name what nobody had written
		}
		o.Seen = append(o.Seen, isolation.Seen{Key: w.run.names[f.Key], Gone: !f.OK, Value: int64(f.Version)})
		if name := f.Value.name; name != "" {
			if other, held := holds[name]; held {
				return fmt.Errorf("%v and %v both hold the unique key %q", other, f.Key, name)
			}
			holds[name] = f.Key
		}
	}
	w.note(o)
	return nil
}

// back rolls back to the innermost savepoint. What was written since is recorded as
// of a transaction of its own, that aborted; what was read since stays, unless it
// may be one's own that was written since.
func (w *worker) back() error {
	last := len(w.points) - 1
	p := w.points[last]
	w.points = w.points[:last]
	if err := w.tx.RollbackTo(p.Savepoint); err != nil {
		return err
	}
	since := w.rec.Ops[p.ops:]
	undone := isolation.Txn{
		Name: w.rec.Name + "'", Process: int32(w.id + w.run.cfg.Workers + 1), Level: w.rec.Level, Status: isolation.Aborted,
		Invoked: w.rec.Invoked, Completed: w.run.clock.Add(1),
	}
	touched := map[uint32]bool{} // keys, and scopes beyond all keys
	scopes := uint32(len(w.run.keys))
	for _, o := range since {
		switch o.Kind {
		case isolation.Append, isolation.Write, isolation.Delete:
			undone.Ops = append(undone.Ops, o)
			touched[o.Key] = true
			if s := w.run.hist.Keys[o.Key].Scope; s != 0 {
				touched[scopes+s-1] = true
			}
		}
	}
	kept := w.rec.Ops[:p.ops:p.ops]
	for _, o := range since {
		key := o.Key
		if o.Kind == isolation.Scan {
			key += scopes
		}
		if !touched[key] {
			kept = append(kept, o)
		}
	}
	w.rec.Ops = kept
	if len(undone.Ops) > 0 {
		w.done = append(w.done, undone)
	}
	return nil
}
