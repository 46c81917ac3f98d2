package pglog

import (
	"math"
	"slices"
	"time"

	"xidlab/harness/trace"
)

// A session is the state of a server process: it turns statements into operations.
type session struct {
	im        *importer
	qualifier string // of its tables, if the log has several databases
	ops       *opList
	now       time.Duration
	seq       int // of the record that is being read
	pos       position
	latest    time.Duration // the latest time of a record so far
	ended     bool          // the session has ended, and no statement has followed

	block    bool // in a transaction block: the client has to end it
	failed   bool // … which has failed: the client has to roll back
	open     bool // a transaction is open
	snapshot bool // it has a snapshot that lasts
	iso      trace.Isolation
	initial  trace.Isolation // before BEGIN or SET TRANSACTION changed iso
	began    int             // the index of its Begin in ops
	beginAt  int             // the offset in ops at which its Begin starts
	drawAt   int             // the offset at which its Draw ends, if levels[0].drawn
	levels   []savepoint     // of the open transaction; the first is the transaction
	names    map[string]int  // how many levels have each name
	lastUsed int             // the level of its latest query

	// SET is transactional: standard is default_transaction_isolation as the last
	// transaction left it, and setting is its value in the current one.
	standard, setting trace.Isolation

	local     uint32 // of the latest transaction's virtual id; 0: unknown
	continues bool   // an implicit transaction goes on with the next record
	afterGap  bool   // lines since the latest statement may be missing
}

type savepoint struct {
	name     string
	drawn    bool
	notifies bool            // at commit, which then allocates an xid
	setting  trace.Isolation // when it was opened
}

func (s *session) emit(op trace.Op) {
	op.At = s.now
	before := s.ops.memory()
	if op.Kind.Opens() { // no earlier operation will be corrected
		s.ops.flush(s.im.store)
		s.began, s.beginAt = s.ops.n, len(s.ops.data)
	}
	s.ops.add(sessionOp{op: op, seq: s.seq})
	s.im.ops, s.im.listMemory = s.im.ops+1, s.im.listMemory+s.ops.memory()-before
}

func (s *session) note(k Kind) { s.im.notes.add(k, 1, s.pos) }

func (s *session) object(o trace.Object) uint32 {
	o.Table = s.qualifier + o.Table
	return s.im.object(o)
}

// believeXid takes the server's word that the open transaction has an xid.
func (s *session) believeXid(xid uint64) {
	if xid == 0 || !s.open {
		return
	}
	if !s.levels[0].drawn {
		s.note(unseenWrite)
		s.draw(min(s.lastUsed, len(s.levels)-1))
	}
	s.ops.setXid(s.drawAt, xid)
}

// execute executes a statement that does not fail and is no query.
func (s *session) execute(st *stmt, alone bool) {
	switch st.verb {
	case vBegin:
		if s.block {
			s.note(nestedBegin)
		}
		s.ensureOpen()
		s.block = true // with what the line has done so far
		s.isolate(st.iso)
	case vCommit, vRollback, vPrepare:
		s.finish(st)
	case vCommitPrepared, vRollbackPrepared:
		s.finishPrepared(st)
	case vNotify:
		s.ensureOpen()
		s.levels[len(s.levels)-1].notifies = true
	case vSetTx:
		if !alone {
			s.ensureOpen()
		}
		if s.open {
			s.isolate(st.iso)
		}
	case vSetDefault:
		s.setting = st.iso.level
	case vSavepoint:
		switch {
		case !s.block: // an error to the server
			s.note(UnknownSavepoint)
		case len(s.levels) > math.MaxUint16:
			s.note(NotUnderstood)
		default:
			if s.names == nil {
				s.names = map[string]int{}
			}
			s.names[st.name]++
			s.levels = append(s.levels, savepoint{name: st.name, setting: s.setting})
			s.emit(trace.Op{Kind: trace.Savepoint, Level: uint16(len(s.levels) - 1)})
		}
	case vRelease, vRollbackTo:
		s.toSavepoint(st)
	}
}

func (s *session) isolate(iso isolation) {
	if iso.set && !s.snapshot {
		s.iso = iso.level
		s.ops.setIsolation(s.beginAt, iso.level)
	}
}

func (s *session) ensureOpen() {
	if !s.open {
		s.begin(s.standard)
	}
}

func (s *session) begin(iso trace.Isolation) {
	s.open, s.snapshot, s.iso, s.initial = true, false, iso, iso
	s.levels, s.names, s.lastUsed = append(s.levels[:0], savepoint{}), nil, 0
	s.emit(trace.Op{Kind: trace.Begin, Isolation: iso})
}

// end ends the transaction, which has operations only if it is open.
func (s *session) end(k trace.Kind) {
	if s.open {
		if k == trace.Commit && s.notifiesFrom(0) {
			s.draw(0)
		}
		s.emit(trace.Op{Kind: k})
	}
	if k == trace.Commit {
		s.standard = s.setting
	}
	s.open, s.snapshot, s.setting = false, false, s.standard
}

// notifiesFrom reports whether the level or one above it has a pending notification.
func (s *session) notifiesFrom(level int) bool {
	return slices.ContainsFunc(s.levels[level:], func(l savepoint) bool { return l.notifies })
}

func (s *session) closeBlock(k trace.Kind) {
	s.end(k)
	s.block, s.failed = false, false
}

// finish is COMMIT, ROLLBACK or PREPARE TRANSACTION.
func (s *session) finish(st *stmt) {
	k, iso, stray := trace.Rollback, s.iso, !s.block && !s.open
	if st.verb != vRollback && !s.failed {
		k = trace.Commit
	}
	if st.verb == vPrepare && s.open && !s.failed {
		s.draw(0) // also for a transaction that only read
		end := sessionOp{op: trace.Op{At: s.now, Kind: k}, seq: s.seq}
		s.im.addPhase(phase{sessionOp: end, gid: st.name, pos: s.pos, session: s.ops.session, begin: s.began, end: s.ops.n})
	}
	s.closeBlock(k)
	switch {
	case stray:
		s.note(strayEnd)
	case st.chain:
		s.begin(iso)
		s.block = true
	}
}

func (s *session) toSavepoint(st *stmt) {
	if !s.open || s.names[st.name] == 0 {
		s.note(UnknownSavepoint)
		return
	}
	n := len(s.levels) - 1
	for ; s.levels[n].name != st.name; n-- {
		s.names[s.levels[n].name]--
	}
	if st.verb == vRelease {
		s.emit(trace.Op{Kind: trace.Release, Level: uint16(n)})
		s.names[st.name]--
		s.levels[n-1].notifies = s.notifiesFrom(n - 1)
		s.levels, s.lastUsed = s.levels[:n], min(s.lastUsed, n-1)
		return
	}
	s.rollBackTo(n)
	s.failed = false
}

func (s *session) rollBackTo(n int) {
	s.emit(trace.Op{Kind: trace.RollbackTo, Level: uint16(n)})
	s.levels, s.lastUsed = s.levels[:n+1], min(s.lastUsed, n-1)
	s.levels[n].drawn, s.levels[n].notifies, s.setting = false, false, s.levels[n].setting
}

// fail is an error. Outside a block, the server runs every statement in a transaction.
func (s *session) fail() {
	switch n := len(s.levels) - 1; {
	case s.failed:
	case !s.block:
		s.ensureOpen()
		s.end(trace.Rollback)
	case n > 0:
		s.rollBackTo(n)
		s.failed = true
	default:
		s.end(trace.Rollback)
		s.failed, s.iso = true, s.initial // which AND CHAIN then copies
	}
}

// query is a statement that reads or writes. If draws is false, it wrote no row.
func (s *session) query(st *stmt, draws bool) {
	s.ensureOpen()
	s.lastUsed = len(s.levels) - 1
	if st.iso.set {
		s.setting = st.iso.level
	}
	if s.iso == trace.ReadCommitted || !s.snapshot {
		s.emit(trace.Op{Kind: trace.Snapshot})
		s.snapshot = true
	}
	for _, obj := range st.reads {
		s.emit(trace.Op{Kind: trace.Read, Object: s.object(obj)})
	}
	if st.xids&xidAtCommit != 0 {
		s.levels[s.lastUsed].notifies = true
	}
	switch {
	case draws && st.xids&xidOfSavepoint != 0:
		s.draw(s.lastUsed)
	case draws && st.xids&xidOfTransaction != 0:
		s.draw(0)
	}
	kind := trace.Read
	if len(st.writes) > 0 && (draws || s.levels[s.lastUsed].drawn) {
		kind = trace.Write
		s.draw(s.lastUsed)
	}
	for _, obj := range st.writes {
		s.emit(trace.Op{Kind: kind, Object: s.object(obj)})
	}
}

// draw draws an xid for the level and those below it.
func (s *session) draw(level int) {
	l := level + 1
	for l > 0 && !s.levels[l-1].drawn {
		l--
	}
	for ; l <= level; l++ {
		s.levels[l].drawn = true
		s.emit(trace.Op{Kind: trace.Draw, Level: uint16(l)})
		if l == 0 {
			s.drawAt = len(s.ops.data)
		}
	}
}
