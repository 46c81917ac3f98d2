package store

import (
	"bytes"
	"errors"
	"io"
	"regexp"
)

// A crash tears only the last write, because each write is synced before the next begins. It can cut that write short,
// and can leave zeros in the place of its unwritten parts. It changes no byte to any other value. The functions here
// recognize these two effects, and everything else is damage.

const (
	sectorSize = 512

	// shortestVersion1 is the length of the shortest record of version 1, without its newline.
	shortestVersion1 = len(`{"Xid":1,"Writes":[{"Key":"","Value":"","Deleted":true}]}`)
)

var (
	zeros       = regexp.MustCompile("\x00+")
	leadingXid  = regexp.MustCompile(`^\{"Xid":[0-9]+`)
	prefixStart = regexp.MustCompile(`^([0-9a-f]{8} |[0-9a-f]{0,8}$)`)
)

// torn reports whether a crash explains the first bad line of data. That line lies in the last write, which starts at
// the offset start.
func torn(data []byte, start int64, bad []byte) bool {
	if bytes.IndexByte(bad, 0) >= 0 {
		return unwritten(data, start)
	}
	prefix := prefixStart.Find(bad)
	return prefix != nil && cutShort(bad[len(prefix):])
}

// tornVersion1 reports the same for a log of version 1, whose first bad line is at the offset start. Nothing there says
// where the last write began, so zeros count as torn only if they cannot hide the border of two records.
func tornVersion1(data []byte, start int64, bad []byte) bool {
	if start+int64(len(bad)) < int64(len(data)) {
		return false
	}
	if bytes.IndexByte(bad, 0) < 0 {
		return cutShort(bad)
	}
	isLog := start > 0 // Only an earlier record shows that the file is a log.
	// If the line is two whole records, the newline between them was here.
	middle := bad[min(shortestVersion1, len(bad)):]
	middle = middle[:max(len(middle)-shortestVersion1-1, 0)]
	oneRecord := bytes.IndexByte(middle, 0) < 0
	return isLog && oneRecord && unwritten(data, start)
}

// cutShort reports whether text is the start of a record's JSON, without the newline.
func cutShort(text []byte) bool {
	text = leadingXid.ReplaceAllLiteral(text, []byte(`{"Xid":1`))
	opening := []byte(`{"Xid":1,"Writes":[{"Key":"`)
	if len(text) <= len(opening) {
		return bytes.HasPrefix(opening, text)
	}
	if !bytes.HasPrefix(text, opening) || bytes.HasSuffix(text, []byte("\n")) {
		return false
	}
	_, err := decodeBare(text)
	return err == nil || errors.Is(err, io.ErrUnexpectedEOF)
}

// unwritten reports whether each run of zeros from the offset start on can be an unwritten part of the last write.
// Such a part consists of that write's shares of whole sectors. File systems differ in how they extend a file, so a run
// at either end of the write may have any length above one byte.
func unwritten(data []byte, start int64) bool {
	last := data[start:]
	atEnd := func(i int) bool { return i == 0 || i == len(last) }
	atBorder := func(i int) bool { return atEnd(i) || (start+int64(i))%sectorSize == 0 }
	for _, run := range zeros.FindAllIndex(last, -1) {
		from, to := run[0], run[1]
		sectors := atBorder(from) && atBorder(to)
		fillsEnd := to-from > 1 && (atEnd(from) || atEnd(to))
		if !sectors && !fillsEnd {
			return false
		}
	}
	return true
}
