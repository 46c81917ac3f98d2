package store

import (
	"bytes"
	"errors"
	"fmt"

	"xidlab/core"
)

// An image is the content of a log.
type image struct {
	old      bool // The log has version 1.
	header   header
	rows     map[string]version
	position uint64   // It counts the commits, including those of the checkpoint.
	highest  core.Xid // It is the highest xid of the records.
	size     int64    // It is the length of the log without a torn end.
	lastLine int64    // It is the length of the last record.
}

var errNoLog = errors.New("this is no log of the store, or its start is damaged; check the path, or restore a backup")

// A damageError reports a log that no crash can have left.
type damageError struct {
	offset int64
	cause  error
	old    bool // The log has version 1, so it is valid if it is cut at offset.
}

func (e *damageError) Error() string {
	text := fmt.Sprintf("the log is damaged at byte %d: %v; restore a backup", e.offset, e.cause)
	if e.old {
		text += ", or truncate the file there to give up all later commits"
	}
	return text
}

func (im *image) damage(cause error) error { return &damageError{im.size, cause, im.old} }

// load decodes a whole log of either version.
func load(data []byte) (*image, error) {
	im := &image{rows: map[string]version{}, old: !bytes.HasPrefix(data, []byte(magic))}
	if im.old {
		im.header.Bound = 1
		return im, im.loadVersion1(data)
	}
	if err := im.loadCheckpoint(data); err != nil {
		return nil, im.damage(err)
	}
	return im, im.loadRecords(data)
}

func (im *image) loadCheckpoint(data []byte) error {
	h, err := decodeHeader(data)
	if err != nil {
		return err
	}
	im.header, im.position, im.size = h, h.Position, headerSize
	for line := range bytes.Lines(data[headerSize:]) {
		if im.size >= h.Records {
			break
		}
		row, err := decodeLine[savedRow](line, uint64(len(im.rows)))
		if err != nil {
			return err
		}
		im.rows[string(row.Key)] = version{Xmin: row.Xid, value: string(row.Value)}
		im.size += int64(len(line))
	}
	if im.size != h.Records {
		return errors.New("the checkpoint is incomplete")
	}
	return nil
}

func (im *image) loadRecords(data []byte) error {
	lastWrite := im.header.Last
	if int64(len(data)) > im.header.End {
		lastWrite = im.header.End // A further write has begun, and the crash has kept its header from the disk.
	}
	for line := range bytes.Lines(data[im.size:]) {
		r, err := decodeLine[record](line, im.position+1)
		if err == nil {
			im.apply(r, line)
			continue
		}
		if im.size >= lastWrite && torn(data, lastWrite, line) {
			return nil
		}
		return im.damage(err)
	}
	if im.size < lastWrite {
		return im.damage(errors.New("the file ends before its last write"))
	}
	return nil
}

func (im *image) loadVersion1(data []byte) error {
	for line := range bytes.Lines(data) {
		r, err := decodeBare(line)
		switch {
		case err == nil && bytes.HasSuffix(line, []byte("\n")):
			im.apply(r, line)
		case tornVersion1(data, im.size, line):
			return nil
		case im.size == 0:
			return errNoLog
		default:
			return im.damage(errNoRecord)
		}
	}
	return nil
}

// apply takes the records in the order of the log, which is not the order of their xids.
func (im *image) apply(r record, line []byte) {
	for _, w := range r.Writes {
		if w.Deleted {
			delete(im.rows, string(w.Key))
		} else {
			im.rows[string(w.Key)] = version{Xmin: r.Xid, value: string(w.Value)}
		}
	}
	im.position++
	im.highest = max(im.highest, r.Xid)
	im.lastLine = int64(len(line))
	im.size += im.lastLine
}
