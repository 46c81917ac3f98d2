package replay

import (
	"time"

	"xidlab/core"
	"xidlab/harness/trace"
)

// A tape is the operations of one worker's sessions, in recorded order, with
// everything that is known in advance looked up.
type tape struct {
	steps     []step
	sessions  int // numbered from 0
	objects   int
	keys      []touched // by object
	draws     int       // xids drawn in a lap
	maxLive   []int     // by session, the most xids of one transaction
	maxWrites []int     // and the most writes of one
	span      time.Duration

	connection  []int // by session; see shareConnections
	connections int
}

type step struct {
	at      time.Duration
	session uint32
	slot    uint32 // Read, Write: the object; Draw: the writer
	writer  uint32 // AllocateCommitted: the writer; slot is the object
	level   uint16
	kind    trace.Kind
	iso     trace.Isolation
}

// compile makes the tape of some sessions of t; one that is named twice is
// replayed twice.
func compile(t *trace.Trace, sessions []uint32) tape {
	tp := tape{sessions: len(sessions), span: t.Span() + time.Millisecond}
	tp.maxLive, tp.maxWrites = make([]int, len(sessions)), make([]int, len(sessions))
	local := map[uint32][]uint32{}
	for i, s := range sessions {
		local[s] = append(local[s], uint32(i))
	}
	objects := map[uint32]uint32{}
	object := func(o uint32) uint32 {
		slot, ok := objects[o]
		if !ok {
			slot = uint32(len(objects))
			objects[o] = slot
			tp.keys = append(tp.keys, touch(t, o))
		}
		return slot
	}
	draws, writes := make([]int, len(sessions)), make([]int, len(sessions)) // of the open transaction
	for _, op := range t.Ops {
		for _, i := range local[op.Session] {
			st := step{at: op.At, session: i, level: op.Level, kind: op.Kind, iso: op.Isolation}
			switch op.Kind {
			case trace.Begin:
				draws[i], writes[i] = 0, 0
			case trace.Draw:
				st.slot = uint32(tp.draws)
				tp.draws++
				draws[i]++
				tp.maxLive[i] = max(tp.maxLive[i], draws[i])
			case trace.Read, trace.Write:
				st.slot = object(op.Object)
				if op.Kind == trace.Write {
					writes[i]++
					tp.maxWrites[i] = max(tp.maxWrites[i], writes[i])
				}
			case trace.AllocateCommitted:
				st.slot, st.writer = object(op.Object), uint32(tp.draws)
				tp.draws++
			}
			tp.steps = append(tp.steps, st)
		}
	}
	tp.objects = len(objects)
	tp.shareConnections()
	return tp
}

// A writer is an xid that this worker drew, and what has become of it. Instants
// are the worker's own: the number of calls before.
type writer struct {
	xid   core.Xid
	mark  core.Xid // what its versions carry: the xid, or the stamp that has replaced it
	ended uint64   // when it committed
	fate  fate
}

type fate uint8

const (
	unfinished fate = iota
	committedBy
	abortedBy
)

func (f fate) String() string {
	return [...]string{"unfinished", "committed", "aborted"}[f]
}

// A version is the latest write of an object. Its writer's place may by now
// have been taken by another xid; then nothing is known of it.
type version struct {
	xid    core.Xid // None: not written yet
	writer uint32
}

// touched is what a Serializer is told of an object.
type touched struct {
	row   core.RowKey // what a write of it writes, and a read reads
	whole bool        // a read is one of the whole collection
}

// touch returns that of an object of t: a row of a collection, its table. What is
// said of the whole table reads all of it, and writes a row that only those read
// who read all of it, as an INSERT does; an UPDATE of all rows writes more, but the
// trace does not tell the two apart.
func touch(t *trace.Trace, object uint32) touched {
	o := t.Objects[object]
	if o.Key == "" {
		return touched{core.RowKey{Collection: o.Table}, true}
	}
	return touched{core.RowKey{Collection: o.Table, ID: uint64(object) + 1}, false}
}

// record tells s that x reads it.
func (k *touched) record(s core.Serializer, x core.Xid) error {
	if k.whole {
		return s.RecordCollectionRead(x, k.row.Collection)
	}
	return s.RecordRead(x, k.row)
}
