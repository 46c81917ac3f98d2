package pglog

import (
	"cmp"
	"encoding/binary"
	"time"

	"xidlab/harness/trace"
	"xidlab/internal/spill"
)

// A sessionOp is an operation before transactions are numbered.
type sessionOp struct {
	op  trace.Op
	seq int
	xid uint32 // of a Draw or an AllocateCommitted: the server's, if the log shows it
}

func (a sessionOp) compare(b sessionOp) int {
	return cmp.Or(cmp.Compare(a.op.At, b.op.At), cmp.Compare(a.seq, b.seq))
}

// An opList has the operations of one session, at about a quarter of their size in a trace.
//
// An operation starts with a byte for its kind, its isolation level and two flags. The differences of
// time and seq follow, then the object and the level, unless the flags say that they are zero. An xid
// comes last. The isolation level and the xid have a fixed size, because later lines correct them.
type opList struct {
	session          uint32
	n                int
	stored           *spill.Tape // the operations before data, or nil
	data             []byte
	flushed, longest int       // the bytes of all items in stored, and of the longest
	last             sessionOp // the operation that was added or read last
}

const (
	kindBits       = 0x0f
	isolationShift = 4
	isolationBits  = 3 << isolationShift
	movesFlag      = 1 << 6
	operandsFlag   = 1 << 7
	xidSize        = 4
)

func hasXid(k trace.Kind) bool { return k == trace.Draw || k == trace.AllocateCommitted }

func (l *opList) add(o sessionOp) {
	start := len(l.data)
	l.data = append(l.data, byte(o.op.Kind)|byte(o.op.Isolation)<<isolationShift)
	if o.compare(l.last) != 0 {
		l.data[start] |= movesFlag
		l.data = binary.AppendVarint(binary.AppendVarint(l.data, int64(o.op.At-l.last.op.At)), int64(o.seq-l.last.seq))
	}
	if operands := o.op.Object | uint32(o.op.Level); operands != 0 { // no kind has both
		l.data[start] |= operandsFlag
		l.data = binary.AppendUvarint(l.data, uint64(operands))
	}
	if hasXid(o.op.Kind) {
		l.data = binary.LittleEndian.AppendUint32(l.data, o.xid)
	}
	l.n, l.last = l.n+1, o
}

// setIsolation corrects the Begin that starts at an offset.
func (l *opList) setIsolation(start int, level trace.Isolation) {
	l.data[start] = l.data[start]&^isolationBits | byte(level)<<isolationShift
}

// setXid corrects the operation that ends at an offset.
func (l *opList) setXid(end int, xid uint64) {
	binary.LittleEndian.PutUint32(l.data[end-xidSize:], uint32(xid))
}

// flush moves data to the store, unless it is short. The offsets of operations become invalid.
func (l *opList) flush(store *spill.Store) {
	const short = 4 << 10
	if len(l.data) < short {
		return
	}
	if l.stored == nil {
		l.stored = spill.NewTape(store)
	}
	l.stored.AppendItem(l.data)
	l.data, l.longest, l.flushed = nil, max(l.longest, len(l.data)), l.flushed+len(l.data)
}

// memory estimates the bytes that the list holds while it is written or read.
func (l *opList) memory() int64 {
	const tapeBuffers = 64 << 10
	return int64(max(len(l.data), l.longest) + min(l.flushed, tapeBuffers))
}

// rewind prepares the list for next. Nothing can be added afterwards.
func (l *opList) rewind() {
	if l.last = (sessionOp{}); l.stored != nil {
		l.stored.AppendItem(l.data)
		l.data = nil
	}
}

// fill reports whether data has an operation. It has none after the last, or if the store has failed.
func (l *opList) fill() bool {
	if len(l.data) == 0 && l.stored != nil {
		l.data, _ = l.stored.TakeItem()
	}
	return len(l.data) > 0
}

// peek returns the first operation.
func (l *opList) peek() sessionOp {
	l.fill()
	ahead := *l
	return ahead.next()
}

// next removes the first operation and returns it.
func (l *opList) next() sessionOp {
	if l.n--; !l.fill() {
		return l.last
	}
	head, data := l.data[0], l.data[1:]
	o := sessionOp{seq: l.last.seq, op: trace.Op{
		At: l.last.op.At, Kind: trace.Kind(head & kindBits), Isolation: trace.Isolation(head & isolationBits >> isolationShift),
	}}
	if head&movesFlag != 0 {
		at, n := binary.Varint(data)
		seq, m := binary.Varint(data[n:])
		o.op.At, o.seq, data = o.op.At+time.Duration(at), o.seq+int(seq), data[n+m:]
	}
	if head&operandsFlag != 0 {
		operands, n := binary.Uvarint(data)
		if data = data[n:]; o.op.Kind == trace.Read || o.op.Kind == trace.Write || o.op.Kind == trace.AllocateCommitted {
			o.op.Object = uint32(operands)
		} else {
			o.op.Level = uint16(operands)
		}
	}
	if hasXid(o.op.Kind) {
		o.xid, data = binary.LittleEndian.Uint32(data), data[xidSize:]
	}
	l.data, l.last = data, o
	return o
}
