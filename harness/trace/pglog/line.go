package pglog

import (
	"iter"
	"math"
	"slices"
	"time"

	"xidlab/harness/trace"
)

// A line is the statements of one record, with what the records around it say.
type line struct {
	*record
	following []record // of the session, up to and including next
	next      *record  // the next statement, error or end of the session, or nil
	done      *record  // shows the line's end by a duration, or is nil
	failed    *record  // its error or FATAL, or nil

	stateAfter state // of the session, if the statement after the failure shows it

	// Virtual transaction ids, or 0: of the first and the last transaction of the line.
	start, last uint32
	shown       bool // start is from the log, not counted on from the line before
}

// run interprets the records of a session, in order. It holds only those that an event looks
// ahead to: up to the next event, and one more.
func (s *session) run(recs iter.Seq[record]) error {
	var window []record
	var seen between
	for r := range recs {
		if !seen.matters(&r) {
			continue
		}
		s.im.packer.unpack(&r)
		window = append(window, r)
		if n := len(window) - 2; n > 0 && window[n].isEvent() {
			s.runFirst(n, window)
			window = slices.Delete(window, 0, n)
			if err := s.im.checkLimits(); err != nil {
				return err
			}
		}
	}
	s.runFirst(len(window), window)
	return s.im.checkLimits()
}

// between describes the records since the latest event. A function may log any number of them.
type between struct {
	some, duration, gap bool
	xid                 bool   // one of them shows an xid
	local               uint32 // of the latest that does
}

// matters takes the next record, and reports whether it tells more than those before it.
func (b *between) matters(r *record) bool {
	if r.isEvent() {
		*b = between{}
		return true
	}
	before := *b
	b.some, b.duration, b.gap = true, b.duration || r.kind == rDuration, b.gap || r.afterGap
	if r.xid != 0 && !r.atEnd {
		b.xid, b.local = true, r.local
	}
	return *b != before
}

// runFirst interprets the first n of recs.
func (s *session) runFirst(n int, recs []record) {
	for i := range n {
		r := &recs[i]
		s.afterGap = s.afterGap || r.afterGap
		if !r.isEvent() {
			continue
		}
		s.seq, s.pos = r.seq, r.pos
		if r.at < s.latest {
			s.note(clockBack)
		}
		s.latest = max(s.latest, r.at)
		s.now = max(s.now, r.at-r.took)
		switch {
		case r.dealtWith, s.ended && r.kind != rStatement:
		case len(r.stmts) > 0:
			l := s.lineAt(recs[i:])
			s.reconcile(&l)
			s.interpret(&l)
			if l.failed != nil {
				l.failed.dealtWith = true
			}
		case r.kind == rError:
			s.strayError(r)
		}
		if s.ended = r.kind == rEnd || s.ended && r.kind == rError; r.kind == rEnd {
			s.disconnect()
		}
	}
}

func (s *session) disconnect() {
	if s.open {
		s.note(openAtDisconnect)
	}
	s.closeBlock(trace.Rollback)
	s.continues = false
}

// strayError is an error that belongs to no statement in the log: one of
// syntax, or of the parse, bind or sync step.
func (s *session) strayError(r *record) {
	if !s.block && !s.open && r.local == 0 && r.text == 0 {
		s.note(ErrorElsewhere)
		return
	}
	s.believeXid(r.xid)
	s.fail()
	if s.continues = false; r.local != 0 {
		s.local = r.local
	}
}

// boundaries returns how many transactions begin after the first among stmts.
func boundaries(stmts []*stmt) (n uint32) {
	for i, st := range stmts {
		if st.ends() && (st.chain || i < len(stmts)-1) {
			n++
		}
	}
	return n
}

// firstLocal returns the virtual id of the first transaction of r, or 0 if r hides it.
func (r *record) firstLocal() uint32 {
	switch {
	case !r.atEnd || r.local == 0:
		return r.local
	case r.failure != nil && (len(r.stmts) > 1 || r.stmts[0].routine()):
		return 0
	case r.failure != nil:
		return r.local
	}
	return r.local - boundaries(r.stmts)
}

// lineAt looks ahead from recs[0], a statement or an error that stands for one.
func (s *session) lineAt(recs []record) line {
	l := line{record: &recs[0], start: recs[0].firstLocal()}
	if l.shown = l.start != 0; !l.shown && s.local != 0 && !s.afterGap {
		l.start = s.expectedLocal()
	}
	if l.atEnd {
		l.done = l.record
	}
	i := 1
	for ; i < len(recs) && l.next == nil; i++ {
		switch r := &recs[i]; {
		case r.kind == rDuration && l.done == nil:
			l.done = r
		case r.isEvent():
			l.next = r
		}
	}
	l.following = recs[1:i]
	switch {
	case l.failure != nil:
		l.failed, i = l.record, 1
	case l.done == nil && l.failedBy(l.next):
		l.failed = l.next
	}
	if l.failed != nil && i < len(recs) && !recs[i].atEnd {
		l.stateAfter = recs[i].state
	}
	return l
}

// expectedLocal is the virtual id of the next statement, if the log omits nothing.
func (s *session) expectedLocal() uint32 {
	if s.block || s.continues {
		return s.local
	}
	return s.local + 1
}

// stateBefore returns the state of the session before the line, as far as the log shows it.
func (l *line) stateBefore() state {
	if !l.atEnd {
		return l.state
	}
	if l.failure != nil || l.extended || !l.showsVxid {
		return unknownState
	}
	for _, st := range l.stmts {
		if st.verb != vQuery {
			return unknownState
		}
	}
	if l.local != 0 { // the simple protocol ends an implicit transaction before it logs
		return inTransaction
	}
	return idle
}

// reconcile believes what the server says of the session (its command tag, its
// ids) where that differs from what the log has shown so far.
func (s *session) reconcile(l *line) {
	state, other := l.stateBefore(), false
	if l.shown && s.local != 0 {
		other = l.start != s.local
		switch gap := int32(l.start - s.expectedLocal()); {
		case s.afterGap:
		case gap == 0:
			s.im.audit.consecutive = true
		case gap > 0:
			if s.block {
				gap-- // the block's end is counted below
			}
			s.im.notes.add(UnloggedTransactions, int(gap), s.pos)
		}
	}
	unlogged := func(k Kind) {
		if k == EndUnseen || s.afterGap {
			s.note(k)
		}
		if !s.afterGap {
			s.note(UnloggedControl)
		}
	}
	if s.block && (state == idle || other) {
		unlogged(EndUnseen)
		s.closeBlock(trace.Rollback)
	}
	switch {
	case state == inTransaction && !s.block:
		unlogged(AlreadyOpen)
		s.ensureOpen()
		s.block = true
	case state == inFailed && !s.block:
		unlogged(AlreadyOpen)
		s.closeBlock(trace.Rollback)
		s.block, s.failed = true, true
	case state == inFailed && !s.failed:
		s.note(MissingError)
		s.fail()
	}
	if !l.atEnd && !s.failed {
		s.believeXid(l.xid)
	}
	s.afterGap = false
}

// xidAfter returns the xid that the last transaction of the line has when the line ends.
// inBlock says that the transaction is still open then.
func (l *line) xidAfter(inBlock bool) (xid uint64, known bool) {
	if !l.showsXid {
		return 0, false
	}
	if l.failed != nil {
		return l.failed.xid, true
	}
	same := func(r *record) bool { return r.local != 0 && r.local == l.last || !r.showsVxid && inBlock }
	if l.done != nil && same(l.done) && (inBlock || l.extended) { // the simple protocol commits first
		return l.done.xid, true
	}
	for i := range l.following {
		// A record that comes after its own statement may show that statement's xid.
		switch r := &l.following[i]; {
		case !same(r) || r.atEnd:
		case r.xid != 0 || r == l.next:
			return r.xid, true
		}
	}
	return 0, false
}

// interpret executes the statements of a line.
func (s *session) interpret(l *line) {
	run, failing := l.stmts, -1
	if l.failed != nil {
		failing = s.whichFailed(l)
		run = l.stmts[:failing+1] // the server skips the rest of the line
	}
	if first := run[0]; s.failed && !first.ends() && first.verb != vRollbackTo {
		s.im.audit.count(l, first)
		s.note(refused)
		return
	}
	lastFrom, inBlock := 0, s.block // where the last transaction of the line starts
	for k, st := range run {
		if st.ends() && k < len(run)-1 {
			lastFrom = k + 1
		}
		inBlock = st.verb == vBegin || st.chain || inBlock && !st.ends()
	}
	if l.start != 0 {
		l.last = l.start + boundaries(run) + s.routineCommits(l)
	}
	xid, known := l.xidAfter(inBlock)
	if end := run[len(run)-1]; end.ends() && l.failed == nil {
		xid, known = 0, false // what follows is in another transaction
	}
	s.continues = l.failed == nil && !inBlock && l.next != nil && !run[len(run)-1].ends() && l.continued()

	limit := time.Duration(math.MaxInt64) // how far sleeping may move the clock
	if l.done != nil {
		limit = max(s.now, l.done.at)
	} else if l.next != nil {
		limit = max(s.now, l.next.at-l.next.took)
	} else if restart := s.im.restartAfter(l.seq); restart != nil {
		limit = max(s.now, restart.at)
	}
	for k, st := range run {
		s.im.audit.count(l, st)
		s.note(st.note)
		evident := known && k >= lastFrom
		switch {
		case s.failed && !st.ends() && st.verb != vRollbackTo:
			s.note(refused)
		case k == failing:
			s.failAt(st, l.failed)
		case st.verb != vQuery:
			s.execute(st, len(run) == 1)
		case st.singleRow && len(l.stmts) == 1 && !s.open && !s.continues && !(evident && xid == 0):
			s.emit(trace.Op{Kind: trace.AllocateCommitted, Object: s.object(st.writes[0])})
			s.ops.setXid(len(s.ops.data), xid)
		default:
			empty := evident && xid == 0
			if empty && len(st.writes) > 0 {
				s.note(emptyWrite)
			}
			if st.calls && !evident {
				s.note(FunctionCall)
			}
			s.query(st, !empty)
		}
		s.now += min(st.sleep, max(limit-s.now, 0))
	}
	s.finishLine(l, xid)
}

// continued reports whether the next event is in the line's last transaction.
func (l *line) continued() bool {
	if l.showsVxid {
		return l.last != 0 && l.next.local == l.last
	}
	return l.extended && l.next.kind == rError && l.next.text == 0 && !l.next.failure.unlogged // at Sync
}

// finishLine commits an implicit transaction, unless a pipeline continues it.
func (s *session) finishLine(l *line, xid uint64) {
	s.local = l.last
	if l.failed != nil {
		if l.failed.local != 0 {
			s.local = l.failed.local
		}
		return
	}
	if st := l.stmts[len(l.stmts)-1]; st.note == maintenance || st.note == NotUnderstood || st.tag == "ANALYZE" {
		s.local = 0 // it may have run any number of transactions
	}
	implicit := !s.block && !s.continues
	if implicit && l.done != nil {
		s.now = max(s.now, l.done.at)
	}
	if implicit || l.atEnd {
		s.believeXid(xid)
	}
	if implicit {
		s.end(trace.Commit)
	}
}

// failAt executes the statement that the error e stopped.
func (s *session) failAt(st *stmt, e *record) {
	if f := e.failure; st.verb == vQuery && f.progress != rejected {
		draws := f.progress == wrote && st.tag != "SELECT" // a row lock draws its xid after waiting
		// The log shows the xid of the transaction, but not those of its savepoints.
		if e.showsXid && (!s.open || !s.levels[0].drawn) {
			draws = e.xid != 0
		}
		s.query(st, draws)
	}
	s.now = max(s.now, e.at)
	if !s.failed {
		s.ensureOpen()
		if st.verb == vPrepare { // it allocates the xid before it checks anything
			s.draw(0)
		}
		s.believeXid(e.xid)
	}
	if e.failure.conflict && s.iso == trace.ReadCommitted {
		s.note(UnseenIsolation)
	}
	switch {
	case e.kind == rEnd: // which rolls back
	case st.ends():
		s.closeBlock(trace.Rollback) // nothing is left to roll back later
	default:
		s.fail()
	}
}

// routineCommits replays the transactions that a CALL or DO has ended, and returns their
// number. Each used a virtual id. A routine commits because it has written.
func (s *session) routineCommits(l *line) uint32 {
	const most = 10000 // the rest is counted as missing
	if len(l.stmts) > 1 || !l.stmts[0].routine() || s.block || s.open {
		return 0
	}
	var n uint32
	switch {
	case l.failed != nil:
		n = l.failed.local - l.start
	case l.done != nil && l.done.local != 0:
		n = l.done.local - l.start
	case l.next != nil && !l.next.extended && !l.next.afterGap && l.next.firstLocal() != 0:
		n = l.next.firstLocal() - l.start - 1
	}
	if int32(n) <= 0 {
		return 0
	}
	replayed := min(n, most)
	s.im.notes.add(routineCommit, int(replayed), s.pos)
	s.im.notes.add(UnloggedTransactions, int(n-replayed), s.pos)
	for range replayed {
		s.query(&stmt{}, false)
		s.draw(0)
		s.end(trace.Commit)
	}
	return n
}
