package textfile

import (
	"encoding/binary"
	"io"
)

// xzDictionary returns the dictionary size in the first block header of an xz stream, or
// 0. The xz package allocates whatever the header asks for.
func xzDictionary(head []byte) uint64 {
	const streamHeader, lzma2 = 12, 0x21
	if len(head) < streamHeader+2 || head[streamHeader] == 0 {
		return 0
	}
	flags, rest := head[streamHeader+1], head[streamHeader+2:]
	for _, sizePresent := range []byte{0x40, 0x80} {
		if _, n := binary.Uvarint(rest); flags&sizePresent != 0 && n > 0 {
			rest = rest[n:]
		}
	}
	if len(rest) < 3 || rest[0] != lzma2 || rest[2] > 40 {
		return 0
	}
	return uint64(2|rest[2]&1) << (rest[2]/2 + 11)
}

// An xzEnd remembers the last two bytes before the padding of an xz file.
type xzEnd struct {
	r    io.Reader
	last [2]byte
}

func (e *xzEnd) Read(p []byte) (int, error) {
	n, err := e.r.Read(p)
	for _, c := range p[:n] {
		if c != 0 {
			e.last = [2]byte{e.last[1], c}
		}
	}
	return n, err
}

// An xzReader reports a file without its footer as cut off. The xz package takes some
// such files for complete.
type xzReader struct {
	r   io.Reader
	end *xzEnd
}

func (x xzReader) Read(p []byte) (int, error) {
	n, err := x.r.Read(p)
	if err == io.EOF && string(x.end.last[:]) != "YZ" {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}
