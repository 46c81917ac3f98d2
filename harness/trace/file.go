package trace

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"time"

	"xidlab/harness/internal/wire"
	"xidlab/internal/limit"
	"xidlab/internal/outfile"
)

// The file format, version 1. All integers are unsigned varints of
// encoding/binary, unless said otherwise; a string is its length and its bytes.
//
//	"xidtrace"          8 bytes
//	version             1 byte
//	length of the body  8 bytes, little-endian
//	body:
//	  source            string
//	  start             signed varint, nanoseconds since 1970 UTC
//	  sessions          count, then strings
//	  objects           count, then pairs of strings: table, key
//	  operations        count, then each:
//	    kind + 16·isolation  1 byte
//	    time since the operation before it, in nanoseconds
//	    session
//	    object, or level, if the kind has one
//	checksum            4 bytes, little-endian: CRC-32C of everything before it
//
// The numbers of transactions follow from the order and are not written.
const (
	magic      = "xidtrace"
	version    = 1
	headerSize = len(magic) + 1 + 8
	footerSize = 4
)

// The kinds of error in a trace file; see [wire.Error]. Test with [errors.Is].
var (
	// ErrNotTrace means that the file does not start with a trace header.
	ErrNotTrace = errors.New("not a trace file")
	// ErrVersion means that the file uses a later version of the format.
	ErrVersion = errors.New("written by a newer version of this program; update it, or import the trace again")
	// ErrTruncated means that the file ends too early.
	ErrTruncated = errors.New("the trace file is truncated; copy it again or import the trace again")
	// ErrCorrupt means that the file is damaged.
	ErrCorrupt = errors.New("the trace file is damaged; copy it again or import the trace again")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Encode returns t as the contents of a trace file. t must be valid.
func (t *Trace) Encode() []byte {
	var b bytes.Buffer
	_ = t.encode(&b) // a Buffer does not fail
	return b.Bytes()
}

// encode writes the file in parts, because it may be large. The header has the length of the body,
// so the body is produced twice.
func (t *Trace) encode(w io.Writer) error {
	length := uint64(0)
	t.body(func(part []byte) { length += uint64(len(part)) })
	buffered, sum := bufio.NewWriter(w), uint32(0)
	write := func(part []byte) {
		sum = crc32.Update(sum, castagnoli, part)
		buffered.Write(part) // Flush returns any error
	}
	write(binary.LittleEndian.AppendUint64(append([]byte(magic), version), length))
	t.body(write)
	write(binary.LittleEndian.AppendUint32(nil, sum))
	return buffered.Flush()
}

// body calls write for consecutive parts of the body.
func (t *Trace) body(write func(part []byte)) {
	const partSize = 64 << 10
	flush := func(b []byte) []byte {
		if len(b) < partSize {
			return b
		}
		write(b)
		return b[:0]
	}
	b := wire.AppendText(nil, t.Source)
	b = binary.AppendVarint(b, t.Start.UnixNano())
	b = binary.AppendUvarint(b, uint64(len(t.Sessions)))
	for _, s := range t.Sessions {
		b = wire.AppendText(flush(b), s)
	}
	b = binary.AppendUvarint(b, uint64(len(t.Objects)))
	for _, o := range t.Objects {
		b = wire.AppendText(wire.AppendText(flush(b), o.Table), o.Key)
	}
	b = binary.AppendUvarint(b, uint64(len(t.Ops)))
	now := time.Duration(0)
	for _, op := range t.Ops {
		b = append(flush(b), byte(op.Kind)|byte(op.Isolation)<<4)
		b = binary.AppendUvarint(b, uint64(op.At-now))
		b = binary.AppendUvarint(b, uint64(op.Session))
		switch {
		case op.Kind.hasObject():
			b = binary.AppendUvarint(b, uint64(op.Object))
		case op.Kind.hasLevel():
			b = binary.AppendUvarint(b, uint64(op.Level))
		}
		now = op.At
	}
	write(b)
}

// Decode parses the contents of a trace file and returns a valid trace. Every error is a [wire.Error]
// that mentions name.
func Decode(name string, data []byte) (*Trace, error) {
	fail := func(offset int, err error) (*Trace, error) {
		return nil, &wire.Error{File: name, Offset: int64(offset), Err: err}
	}
	if n := min(len(data), len(magic)); string(data[:n]) != magic[:n] || n == 0 {
		return fail(0, ErrNotTrace)
	}
	if len(data) < headerSize {
		return fail(len(data), ErrTruncated)
	}
	switch v := data[len(magic)]; {
	case v > version:
		return fail(len(magic), fmt.Errorf("version %d, this program reads up to %d: %w", v, version, ErrVersion))
	case v < 1:
		return fail(len(magic), fmt.Errorf("version %d: %w", v, ErrCorrupt))
	}
	// Compared so that no length can overflow.
	length, rest := binary.LittleEndian.Uint64(data[headerSize-8:]), len(data)-headerSize-footerSize
	switch {
	case rest < 0 || length > uint64(rest):
		return fail(len(data), fmt.Errorf("%d bytes of %d: %w", max(len(data)-headerSize, 0), length, ErrTruncated))
	case length < uint64(rest):
		return fail(headerSize+int(length)+footerSize, fmt.Errorf("unexpected trailing data: %w", ErrCorrupt))
	}
	end := headerSize + int(length)
	if binary.LittleEndian.Uint32(data[end:]) != crc32.Checksum(data[:end], castagnoli) {
		return fail(end, fmt.Errorf("wrong checksum: %w", ErrCorrupt))
	}
	d := decoder{Decoder: wire.Decoder{Data: data[:end], At: headerSize}}
	t := d.trace()
	if err := limit.TraceRecords.Check(d.records); err != nil {
		return fail(d.At, err)
	}
	if d.Bad {
		return fail(d.At, ErrCorrupt)
	}
	if d.At != end {
		return fail(d.At, fmt.Errorf("unexpected data after the operations: %w", ErrCorrupt))
	}
	if err := t.Validate(); err != nil {
		return fail(headerSize, fmt.Errorf("%v: %w", err, ErrCorrupt))
	}
	return t, nil
}

// A decoder reads the body.
type decoder struct {
	wire.Decoder
	records int64
}

// count reads a number of records of at least size bytes each. Beyond the limit, it returns 0.
func (d *decoder) count(size int) int {
	n := d.Count(size)
	if d.records += int64(n); limit.TraceRecords.Check(d.records) != nil {
		return 0
	}
	return n
}

func (d *decoder) trace() *Trace {
	t := &Trace{Source: d.Text(), Start: time.Unix(0, d.Varint()).UTC()}
	t.Sessions = make([]string, d.count(1))
	for i := range t.Sessions {
		t.Sessions[i] = d.Text()
	}
	t.Objects = make([]Object, d.count(2))
	for i := range t.Objects {
		t.Objects[i] = Object{d.Text(), d.Text()}
	}
	t.Ops = make([]Op, d.count(3))
	current := make([]uint32, len(t.Sessions)) // the transaction of each session
	now, next := uint64(0), uint32(0)
	for i := range t.Ops {
		k := d.Byte()
		op := Op{Kind: Kind(k & 15), Isolation: Isolation(k >> 4)}
		now += d.Uvarint(1<<63 - 1 - now)
		op.At = time.Duration(now)
		op.Session = uint32(d.Uvarint(1<<32 - 1))
		switch {
		case op.Kind.hasObject():
			op.Object = uint32(d.Uvarint(1<<32 - 1))
		case op.Kind.hasLevel():
			op.Level = uint16(d.Uvarint(1<<16 - 1))
		}
		if uint64(op.Session) >= uint64(len(current)) {
			d.Bad = true
		}
		if d.Bad {
			break
		}
		if op.Kind.Opens() {
			current[op.Session] = next
			next++
		}
		op.Tx = current[op.Session]
		t.Ops[i] = op
	}
	return t
}

// ReadFile reads a trace file. An error in its contents is a [wire.Error].
func ReadFile(name string) (*Trace, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("trace: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(limit.Bytes.Reader(f))
	if err != nil {
		return nil, fmt.Errorf("trace %s: %w", name, err)
	}
	return Decode(name, data)
}

// WriteFile atomically replaces the named file with t, which only its owner can read. After an error it is unchanged.
func WriteFile(name string, t *Trace) error {
	if err := t.Validate(); err != nil {
		return fmt.Errorf("trace: not written: %w", err)
	}
	if err := outfile.Trace.WritePerm(name, 0o600, t.encode); err != nil {
		return fmt.Errorf("trace: %w", err)
	}
	return nil
}
