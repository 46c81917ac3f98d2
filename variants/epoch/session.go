package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/guards"
	"xidlab/variants/epoch/internal/status"
)

// A session has its own cursor and its own guard slot, so it need not look for either. Neither is more than a hint: a
// scan may seal the cursor's xids (I11) and evict the slot (see guards.Lease). So an idle session holds nothing back, and
// the manager keeps no list of sessions. It commits with the same step as a plain call; see status.Decide.
//
// A block of its own wastes xids if the session is mostly idle, or if scans seal the block early. So a new session, and
// one whose block was sealed, first takes several blocks' worth of xids from the shared cursors. That bounds the waste
// per transaction for any number of sessions. It takes more of them if a scan is still close to the allocator.
type session struct {
	_      [64]byte // with the padding at the end, keeps other sessions off these cache lines
	m      *Manager
	xid    core.Xid // None once the session has finished it
	shared int      // how many more xids the session takes from the shared cursors
	closed bool
	ticks  bool // it has captured the logical clock since its last commit, so the next one must advance that
	pushed bool // a commit has lost its first CAS
	lease  guards.Lease
	cursor allocator.Cursor
	_      [120]byte
}

// Open returns a new session. Its guard costs two atomic updates, and a guard of [Manager.Retain] costs four.
func (m *Manager) Open() core.Session {
	return &session{m: m, shared: m.sharedXids(), lease: m.guards.NewLease()}
}

func (m *Manager) sharedXids() int { return m.log.Thresholds.SharedBlocks * int(m.xids.BlockSize()) }

// Manager returns the session's manager; see [core.Open].
func (s *session) Manager() core.Manager { return s.m }

func (s *session) Begin() (core.Xid, error) {
	m, x := s.m, s.cursor.Load()
	if s.xid == core.None && m.xids.InsideBlock(x) && m.log.Cached(x).TryBegin(x) { // fast path; Close empties the cursor
		s.cursor.Pass(x)
		s.xid = x
		return x, nil
	}
	switch {
	case s.closed:
		return core.None, core.ErrClosed
	case s.xid != core.None && m.Status(s.xid) == core.Active:
		return core.None, core.ErrBusy
	case m.xids.InsideBlock(x) && s.takeOwn(x):
		s.xid = x
	case !m.Ordered() && m.xids.IsClose(m.PeekNext(), m.scanned()) && s.takeSingle():
	case s.shared > 0:
		s.shared--
		s.xid = m.Begin()
	case m.Ordered() || m.xids.IsClose(m.PeekNext(), m.scanned()):
		s.shared = m.sharedXids()
		s.xid = m.Begin()
	default:
		s.xid = m.beginBlock(&s.cursor, x)
	}
	return s.xid, nil
}

func (s *session) takeSingle() bool {
	s.xid = s.m.beginSingle()
	return s.xid != core.None
}

// takeOwn begins the cursor's xid x. If that fails, the session gives up its block.
func (s *session) takeOwn(x core.Xid) bool {
	if s.m.take(x, status.InProgress) {
		s.cursor.Pass(x)
		return true
	}
	s.cursor.Clear()
	s.shared = s.m.sharedXids()
	return false
}

func (s *session) Commit() error {
	m, x := s.m, s.xid
	if seg := m.log.Cached(x); seg.Has(x) {
		// Fast path. The word need not be loaded first: the CAS fails if another thread has changed it since Begin (I1).
		// But it has then advanced the clock for nothing, so a session that readers are likely to push does load it.
		c, w, ok := m.log.Cell(seg, x), seg.Initial().Begun(), false
		if s.ticks || s.pushed {
			if w = status.Word(c.Load()); w.State() != status.InProgress || seg.Reused() {
				return s.finished(m.Commit(x))
			}
		}
		if s.ticks {
			ok = c.CompareAndSwap(uint64(w), uint64(status.New(status.Committed, m.clock.Advance())))
		} else {
			_, ok = status.Decide(c, w, status.Committed, &m.clock)
		}
		if ok {
			s.xid, s.ticks = core.None, false
			return nil
		}
		s.pushed = true
	}
	return s.finished(m.Commit(x))
}

func (s *session) Rollback() error { return s.finished(s.m.Rollback(s.xid)) }

func (s *session) finished(err error) error {
	if err == nil {
		s.xid = core.None
	}
	return err
}

// Retain has the steps of [Manager.Retain], but its claim usually exists already.
func (s *session) Retain() (snap core.Snapshot, err error) {
	switch {
	case s.closed:
		return snap, core.ErrClosed
	case s.lease.Held():
		return snap, core.ErrBusy
	}
	for m := s.m; ; {
		claim := s.lease.Claim() // I7: claim before the capture
		report := m.guards.ReportCapture()
		d, owner, low, xmax, csn := m.snapshotParts(s.xid) // a plain call may have finished s.xid
		if s.lease.Announce(claim, csn) {
			if report {
				m.guards.ReportAnnouncement()
			}
			s.ticks = !m.clock.IsHardware()
			core.SetSnapshot(&snap, d, owner, low, xmax, csn)
			return snap, nil
		}
	}
}

func (s *session) Release() error {
	if !s.lease.Held() {
		return core.ErrNoGuard
	}
	s.lease.Release()
	return nil
}

func (s *session) Close() {
	if s.xid != core.None {
		_ = s.m.Rollback(s.xid) // fails only if a plain call has finished the transaction
	}
	_ = s.Release()
	s.cursor.Clear()
	s.xid, s.closed = core.None, true
}
