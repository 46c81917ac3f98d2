package replay

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"xidlab/core"
	"xidlab/harness/trace"
	"xidlab/harness/workload"
)

// Outcomes holds a manager's answers in a serial replay.
type Outcomes struct {
	trace  *trace.Trace
	events []event
}

// An event is one answer, at one operation of the trace, about one transaction.
type event struct {
	op, tx uint32
	what   answer
}

type answer uint8

const (
	committed       answer = iota // a commit was accepted
	rolledBack                    // a rollback was accepted
	cannotSerialize               // a commit was refused: it is rolled back next
	included                      // the snapshot in use includes the transaction
	hidden                        // it does not
	isCommitted
	isAborted
)

var answerNames = [...]string{
	"committed", "rolled back", "aborted by a serialization failure", "in the snapshot", "not in the snapshot",
	"committed in the end", "aborted in the end",
}

// Len returns the number of answers.
func (o *Outcomes) Len() int { return len(o.events) }

// Count returns how many transactions were committed and rolled back, and how many visibility
// checks found a transaction visible and invisible.
func (o *Outcomes) Count() (commits, rollbacks, yes, no int) {
	for _, e := range o.events {
		switch e.what {
		case committed:
			commits++
		case rolledBack:
			rollbacks++
		case included:
			yes++
		case hidden:
			no++
		}
	}
	return
}

// Refused returns the number of commits that ended in a serialization failure. Count includes them
// among the rollbacks.
func (o *Outcomes) Refused() (n int) {
	for _, e := range o.events {
		if e.what == cannotSerialize {
			n++
		}
	}
	return n
}

// Diff returns the first difference between two replays of one trace, in words,
// or "" if there is none.
func Diff(a, b *Outcomes) string {
	for i := range min(len(a.events), len(b.events)) {
		if x, y := a.events[i], b.events[i]; x != y {
			return fmt.Sprintf("%s; the other replay says: %s", a.describe(x), b.describe(y))
		}
	}
	if len(a.events) != len(b.events) {
		return fmt.Sprintf("%d answers; the other replay has %d", len(a.events), len(b.events))
	}
	return ""
}

func (o *Outcomes) describe(e event) string {
	if int(e.op) >= len(o.trace.Ops) {
		return fmt.Sprintf("transaction %d is %s", e.tx, answerNames[e.what])
	}
	op := o.trace.Ops[e.op]
	return fmt.Sprintf("operation %d (%v of session %s at %v, transaction %d): transaction %d is %s",
		e.op, op.Kind, o.trace.Sessions[op.Session], op.At, op.Tx, e.tx, answerNames[e.what])
}

// Probes specifies how many queries a serial replay makes.
type Probes struct {
	// PerUse is the number of transactions whose visibility is checked each time a snapshot is used.
	// Half of them are chosen among recent transactions, and the rest among all earlier ones.
	PerUse int
	// HorizonEvery is the number of snapshot uses between checks of the horizons against their exact
	// values; 0 means never. Each check takes time proportional to the trace.
	HorizonEvery int
	// Seed seeds the choice of transactions to check.
	Seed uint64
}

// Serial replays t on the fresh manager m in global order, from one goroutine, and records the
// answers. It also checks that only serializable commits fail, xids are fresh, savepoints commit or
// abort with their transaction, horizons are exact (because nothing else runs), and
// CheckpointExcluded, if supported, lists exactly the active and aborted xids. It returns the first
// contract violation as an error.
func Serial(m core.Manager, t *trace.Trace, p Probes) (*Outcomes, error) {
	if err := t.Validate(); err != nil {
		return nil, fmt.Errorf("replay: %w", err)
	}
	s := &serial{
		m: m, probes: p,
		rng: rand.New(rand.NewPCG(p.Seed, 0)), subRNG: rand.New(rand.NewPCG(p.Seed, 1)),
		out:      &Outcomes{trace: t},
		sessions: make([]serialSession, len(t.Sessions)),
		seen:     map[core.Xid]bool{core.None: true},
		active:   map[core.Xid]bool{},
	}
	s.group, _ = m.(core.GroupCommitter)
	s.retainer, _ = m.(core.Retainer)
	s.serial, _ = m.(core.Serializer)
	for i, op := range t.Ops {
		s.at = uint32(i)
		if err := s.step(op); err != nil {
			return nil, fmt.Errorf("replay: operation %d (%v of session %s at %v, transaction %d): %w",
				i, op.Kind, t.Sessions[op.Session], op.At, op.Tx, err)
		}
	}
	s.at = uint32(len(t.Ops))
	for _, d := range s.drawn {
		switch st := m.Status(d.xid); st {
		case core.Committed:
			s.log(d.tx, isCommitted)
		case core.Aborted:
			s.log(d.tx, isAborted)
		default:
			return nil, fmt.Errorf("replay: at the end, xid %d of transaction %d is %v", d.xid, d.tx, st)
		}
	}
	return s.out, s.horizons()
}

type serial struct {
	m        core.Manager
	group    core.GroupCommitter // nil: savepoints share the xid of their transaction
	retainer core.Retainer       // nil: snapshots are not guarded
	serial   core.Serializer     // nil: serializable transactions are those of snapshot isolation
	probes   Probes
	rng      *rand.Rand
	subRNG   *rand.Rand // apart, as only some managers have savepoints to ask about
	out      *Outcomes
	at       uint32 // the operation
	uses     int

	sessions []serialSession
	drawn    []drawn           // the transactions with an xid, in order of drawing
	seen     map[core.Xid]bool // xids handed out
	active   map[core.Xid]bool // unfinished xids, of savepoints too
	aborted  []core.Xid
	commits  []core.Xid // in order
	subs     []family   // of savepoints, once their transaction has ended
}

type drawn struct {
	tx  uint32
	xid core.Xid
}

// A family is a savepoint's xid and how it ended, beside its transaction's.
type family struct {
	sub, top core.Xid
	undone   bool // rolled back by itself
}

type serialSession struct {
	tx      uint32
	iso     trace.Isolation
	has     bool // a snapshot
	snap    core.Snapshot
	guard   core.Guard
	guarded bool
	owned   bool         // it has taken a Snapshot with its xid
	since   int          // len(commits) when the guard or the first such snapshot was captured
	levels  [][]core.Xid // live xids by level; the first of level 0 is the transaction's
	subs    []family     // of this transaction

	registered core.Xid // from its snapshot on, if it is serializable and a Serializer knows
	writes     core.Writes
	marks      []int // by level above 0, how many writes there were at the savepoint
}

func (ss *serialSession) top() core.Xid {
	if len(ss.levels) == 0 || len(ss.levels[0]) == 0 {
		return ss.registered
	}
	return ss.levels[0][0]
}

func (s *serial) log(tx uint32, what answer) {
	s.out.events = append(s.out.events, event{s.at, tx, what})
}

func (s *serial) step(op trace.Op) error {
	ss := &s.sessions[op.Session]
	switch op.Kind {
	case trace.Begin:
		*ss = serialSession{tx: op.Tx, iso: op.Isolation, levels: make([][]core.Xid, 1)}
	case trace.AllocateCommitted:
		x := core.AllocateCommitted(s.m)
		if err := s.fresh(op.Tx, x); err != nil {
			return err
		}
		s.commits = append(s.commits, x)
		s.log(op.Tx, committed)
	case trace.Snapshot:
		if err := ss.release(); err != nil { // a trace may take it anew
			return err
		}
		if err := ss.capture(s); err != nil {
			return err
		}
		return s.use(ss)
	case trace.Draw:
		return s.draw(ss, int(op.Level))
	case trace.Read, trace.Write:
		if err := s.touch(ss, op); err != nil {
			return err
		}
		return s.use(ss)
	case trace.Savepoint:
		ss.levels = append(ss.levels, nil)
		ss.marks = append(ss.marks[:op.Level-1], len(ss.writes.Rows))
	case trace.Release:
		for _, xs := range ss.levels[op.Level:] {
			ss.levels[op.Level-1] = append(ss.levels[op.Level-1], xs...)
		}
		ss.levels = ss.levels[:op.Level]
	case trace.RollbackTo:
		for _, xs := range ss.levels[op.Level:] {
			for _, x := range xs {
				if err := s.rollback(x); err != nil {
					return err
				}
				ss.subs = append(ss.subs, family{sub: x, top: ss.top(), undone: true})
			}
		}
		ss.levels = append(ss.levels[:op.Level], nil)
		ss.writes.Rows = ss.writes.Rows[:ss.marks[op.Level-1]]
	case trace.Commit, trace.Rollback:
		return s.end(ss, op.Kind)
	}
	return nil
}

func (s *serial) fresh(tx uint32, x core.Xid) error {
	if err := s.unseen(x); err != nil {
		return err
	}
	s.drawn = append(s.drawn, drawn{tx, x})
	return nil
}

func (s *serial) unseen(x core.Xid) error {
	if s.seen[x] || x > core.MaxXid || x >= s.m.PeekNext() {
		return fmt.Errorf("the new xid %d was used before, or is not below PeekNext", x)
	}
	s.seen[x] = true
	return nil
}

func (s *serial) draw(ss *serialSession, level int) error {
	if level > 0 && s.group == nil {
		return nil
	}
	if level == 0 && ss.registered != core.None {
		// Asked about are those that have written, with whatever manager.
		s.drawn = append(s.drawn, drawn{ss.tx, ss.registered})
		ss.levels[0] = append(ss.levels[0], ss.registered)
		return nil
	}
	x := s.m.Begin()
	if level == 0 {
		if err := s.fresh(ss.tx, x); err != nil {
			return err
		}
		if ss.has {
			ss.snap = ss.snap.WithOwner(x)
		}
	} else if s.seen[x] {
		return fmt.Errorf("xid %d was allocated twice", x)
	}
	s.seen[x] = true
	s.active[x] = true
	ss.levels[level] = append(ss.levels[level], x)
	return nil
}

func (ss *serialSession) capture(s *serial) error {
	if ss.iso == trace.Serializable && s.serial != nil {
		return s.register(ss)
	}
	if ss.iso == trace.ReadCommitted || s.retainer == nil {
		ss.snap = s.m.Snapshot(ss.top())
		if !ss.owned && ss.top() != core.None {
			ss.owned, ss.since = true, len(s.commits)
		}
	} else {
		ss.guard = s.retainer.Retain(ss.top())
		ss.snap, ss.guarded, ss.since = ss.guard.Snapshot, true, len(s.commits)
	}
	ss.has = true
	return nil
}

// register registers a transaction, with an xid that it draws for that, and takes
// its snapshot.
func (s *serial) register(ss *serialSession) error {
	if ss.registered != core.None {
		return nil // taken anew, which is not to be had
	}
	x := ss.top()
	if x == core.None {
		x = s.m.Begin()
		if err := s.unseen(x); err != nil {
			return err
		}
		s.active[x] = true
	}
	snap, err := s.serial.BeginSerializable(x)
	if err != nil {
		return err
	}
	ss.snap, ss.has, ss.registered, ss.since = snap, true, x, len(s.commits)
	return nil
}

// touch tells the Serializer what a registered transaction reads, and keeps what it
// writes.
func (s *serial) touch(ss *serialSession, op trace.Op) error {
	if ss.iso != trace.Serializable || s.serial == nil {
		return nil
	}
	key := touch(s.out.trace, op.Object)
	if op.Kind == trace.Write {
		ss.writes.Rows = append(ss.writes.Rows, key.row)
	}
	if ss.registered == core.None {
		return nil
	}
	return key.record(s.serial, ss.registered)
}

// use asks the snapshot about the transaction itself, some recent ones and some
// older ones.
func (s *serial) use(ss *serialSession) error {
	if !ss.has {
		return nil
	}
	top := ss.top()
	for _, xs := range ss.levels {
		for _, x := range xs {
			if in, err := ss.snap.Lookup(x); err != nil {
				return fmt.Errorf("looking up the transaction's own xid %d: %w", x, err)
			} else if in != (x == top) {
				return fmt.Errorf("a snapshot gives the wrong answer for its transaction's own xid %d (is a savepoint: %v, visible: %v)", x, x != top, in)
			}
		}
	}
	const recent = 16
	for i := range s.probes.PerUse {
		if len(s.drawn) == 0 {
			break
		}
		d := s.drawn[s.rng.IntN(len(s.drawn))]
		if i%2 == 0 {
			d = s.drawn[len(s.drawn)-1-s.rng.IntN(min(recent, len(s.drawn)))]
		}
		what := hidden
		if in, err := ss.snap.Lookup(d.xid); err != nil {
			return fmt.Errorf("xid %d: %w", d.xid, err)
		} else if in {
			what = included
		}
		s.log(d.tx, what)
	}
	if n := len(s.subs); n > 0 {
		f := s.subs[n-1-s.subRNG.IntN(min(recent, n))]
		sub, err := ss.snap.Lookup(f.sub)
		top, err2 := ss.snap.Lookup(f.top)
		if err := errors.Join(err, err2); err != nil {
			return fmt.Errorf("xids %d and %d: %w", f.sub, f.top, err)
		}
		if sub != (top && !f.undone) {
			return fmt.Errorf("a snapshot is inconsistent about savepoint xid %d (rolled back: %v, visible: %v) and its transaction %d (visible: %v)",
				f.sub, f.undone, sub, f.top, top)
		}
	}
	if s.uses++; s.probes.HorizonEvery > 0 && s.uses%s.probes.HorizonEvery == 0 {
		return s.horizons()
	}
	return nil
}

func (s *serial) rollback(x core.Xid) error {
	if err := s.m.Rollback(x); err != nil {
		return err
	}
	delete(s.active, x)
	s.aborted = append(s.aborted, x)
	return nil
}

func (s *serial) end(ss *serialSession, k trace.Kind) error {
	if err := s.use(ss); err != nil {
		return err
	}
	top := ss.top()
	xs := slices.Concat(ss.levels...)
	for _, x := range xs {
		if x != top {
			ss.subs = append(ss.subs, family{sub: x, top: top})
		}
	}
	if ss.registered != core.None && len(xs) == 0 {
		xs = append(xs, top) // it has written nothing
	}
	refused := false
	if k == trace.Commit && ss.registered != core.None {
		err := s.serial.CommitSerializable(top, ss.writes, xs[1:]...)
		if refused = errors.Is(err, core.ErrSerialization); err != nil && !refused {
			return err
		}
		if refused {
			s.log(ss.tx, cannotSerialize)
		}
	}
	switch {
	case k == trace.Rollback || refused:
		for _, x := range xs {
			if err := s.rollback(x); err != nil {
				return err
			}
		}
		s.log(ss.tx, rolledBack)
	default:
		var err error
		switch {
		case ss.registered != core.None: // above
		case len(xs) == 1:
			err = s.m.Commit(top)
		case len(xs) > 1:
			err = s.group.CommitGroup(xs...)
		}
		if err != nil {
			return err
		}
		for _, x := range xs {
			delete(s.active, x)
		}
		s.commits = append(s.commits, xs...)
		s.log(ss.tx, committed)
	}
	s.subs = append(s.subs, ss.subs...)
	ss.has, ss.owned, ss.registered = false, false, core.None
	return ss.release()
}

func (ss *serialSession) release() error {
	if ss.guarded && !ss.guard.Release() {
		return errors.New("a guard was already released before its Release")
	}
	ss.guarded = false
	return nil
}

// horizons compares every bound with the exact one.
func (s *serial) horizons() error {
	next := s.m.PeekNext()
	oldest, any := next, false
	for x := range s.active {
		oldest, any = min(oldest, x), true
	}
	if x, ok := s.m.OldestActive(); ok != any || ok && x != oldest {
		return fmt.Errorf("OldestActive = %d, %v, want %d, %v", x, ok, oldest, any)
	}
	if s.retainer != nil {
		want := oldest
		for i := range s.sessions {
			if ss := &s.sessions[i]; ss.guarded || ss.owned || ss.registered != core.None {
				for _, x := range s.commits[ss.since:] {
					want = min(want, x)
				}
			}
		}
		if err := workload.CheckHorizon(s.m, s.retainer, want); err != nil {
			return err
		}
	}
	if c, ok := s.m.(core.Checkpointer); ok {
		_, excluded := c.CheckpointExcluded()
		for _, x := range excluded {
			if st := s.m.Status(x); st == core.Committed {
				return fmt.Errorf("CheckpointExcluded names xid %d, which is %v", x, st)
			}
		}
		for x := range s.active {
			if !excluded.Has(x) {
				return fmt.Errorf("CheckpointExcluded leaves out xid %d, which is active", x)
			}
		}
		for _, x := range s.aborted {
			if !excluded.Has(x) {
				return fmt.Errorf("CheckpointExcluded leaves out xid %d, which has aborted", x)
			}
		}
	}
	return nil
}
