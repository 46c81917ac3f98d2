// Package wire has the varint encoding that trace and history files share.
package wire

import "encoding/binary"

// AppendText appends the length of s and its bytes.
func AppendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// A Decoder reads Data from offset At. After malformed input Bad is true, At stays
// where it was, and everything reads as zero.
type Decoder struct {
	Data []byte
	At   int
	Bad  bool
}

// Left returns the number of unread bytes.
func (d *Decoder) Left() int { return len(d.Data) - d.At }

// Byte reads one byte.
func (d *Decoder) Byte() byte {
	if d.Bad || d.At >= len(d.Data) {
		d.Bad = true
		return 0
	}
	d.At++
	return d.Data[d.At-1]
}

// Uvarint reads an unsigned varint of at most limit.
func (d *Decoder) Uvarint(limit uint64) uint64 {
	if d.Bad {
		return 0
	}
	x, n := binary.Uvarint(d.Data[d.At:])
	if n <= 0 || x > limit {
		d.Bad = true
		return 0
	}
	d.At += n
	return x
}

// Varint reads a signed varint.
func (d *Decoder) Varint() int64 {
	if d.Bad {
		return 0
	}
	x, n := binary.Varint(d.Data[d.At:])
	if n <= 0 {
		d.Bad = true
		return 0
	}
	d.At += n
	return x
}

// Count reads the number of elements of at least size bytes each.
func (d *Decoder) Count(size int) int {
	return int(d.Uvarint(uint64(d.Left() / size)))
}

// Text reads what [AppendText] wrote.
func (d *Decoder) Text() string {
	n := d.Count(1)
	if n > d.Left() { // Count was asked before its own bytes
		d.Bad = true
	}
	if d.Bad {
		return ""
	}
	d.At += n
	return string(d.Data[d.At-n : d.At])
}
