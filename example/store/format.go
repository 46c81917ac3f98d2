package store

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json/v2"
	"errors"
	"hash/crc32"

	"xidlab/core"
)

// A log is a text file without zero bytes:
//
//	xidlab store 2
//	b33c4f45 {"Store":"…","Bound":64,"Position":2,"Records":350,"Last":350,"End":451}
//	18504224 {"Xid":2,"Key":"Yg==","Value":"MQ=="}
//	e46ce056 {"Xid":1,"Key":"YQ==","Value":"MQ=="}
//	fc583722 {"Xid":3,"Writes":[{"Key":"YQ==","Value":"Mg=="},{"Key":"Yg==","Value":"","Deleted":true}]}
//
// The second line is the header, which is padded with spaces. One line follows for each row of the checkpoint, and then
// one for each later commit.
//
// Each of these lines starts with the CRC-32C of its JSON. The CRC's initial value is the number of the row or the
// position of the commit, so a line is valid only in its place.
//
// A log of version 1 has only the JSON of the commits.
const (
	magic      = "xidlab store 2\n"
	headerSize = 256 // This includes magic.
	prefixSize = len("01234567 ")
)

// A header is rewritten in place with each batch, before their common sync. It lies within one sector, and a disk
// writes a sector completely or not at all. So a crash leaves the old header or the new one.
type header struct {
	// Store is a random name that tells this log from those of other stores. Checkpoints keep it.
	Store string
	// Bound is the allocator's bound at the checkpoint.
	Bound core.Xid
	// Position is the number of commits that the checkpoint includes.
	Position uint64
	// Records is the offset at which the checkpoint ends and the records start.
	Records int64
	// Last and End are the offsets of the last write. Everything before Last had been synced before that write began.
	Last, End int64
}

// A savedRow is a row of a checkpoint.
type savedRow struct {
	Xid        core.Xid
	Key, Value []byte
}

// A record is one commit. Aborts need no record, because their writes never reach the log.
type record struct {
	Xid    core.Xid
	Writes []write
}

type write struct {
	Key, Value []byte // A JSON string cannot hold arbitrary bytes.
	Deleted    bool   `json:",omitzero"`
}

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)

	errChecksum = errors.New("a line does not match its checksum")
	errNoRecord = errors.New("a line is no record")
)

func appendPrefix(dst []byte, number uint64, encoded []byte) []byte {
	var sum [4]byte
	binary.BigEndian.PutUint32(sum[:], crc32.Update(uint32(number), castagnoli, encoded))
	return append(hex.AppendEncode(dst, sum[:]), ' ')
}

func appendLine(dst []byte, number uint64, encoded []byte) []byte {
	dst = appendPrefix(dst, number, encoded)
	dst = append(dst, encoded...)
	return append(dst, '\n')
}

// decodeLine is the inverse of appendLine.
func decodeLine[T header | savedRow | record](line []byte, number uint64) (T, error) {
	var decoded T
	line, whole := bytes.CutSuffix(line, []byte("\n"))
	if !whole || len(line) < prefixSize || !bytes.HasPrefix(line, appendPrefix(nil, number, line[prefixSize:])) {
		return decoded, errChecksum
	}
	err := json.Unmarshal(line[prefixSize:], &decoded, json.RejectUnknownMembers(true))
	return decoded, err
}

// decodeBare decodes a record without a checksum. It rejects other JSON.
func decodeBare(encoded []byte) (record, error) {
	var r record
	if err := json.Unmarshal(encoded, &r, json.RejectUnknownMembers(true)); err != nil {
		return r, err
	}
	if r.Xid == core.None || r.Xid > core.MaxXid || len(r.Writes) == 0 {
		return r, errNoRecord
	}
	return r, nil
}

// encode returns the first headerSize bytes of a log.
func (h header) encode() []byte {
	encoded, err := json.Marshal(h)
	if err != nil {
		panic(err) // A header has only numbers and ASCII text.
	}
	padding := bytes.Repeat([]byte(" "), headerSize-len(magic)-prefixSize-len(encoded)-len("\n"))
	return appendLine([]byte(magic), 0, append(encoded, padding...))
}

// decodeHeader decodes the start of data, which begins with magic.
func decodeHeader(data []byte) (header, error) {
	return decodeLine[header](data[len(magic):min(headerSize, len(data))], 0)
}
