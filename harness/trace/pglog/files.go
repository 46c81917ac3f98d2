package pglog

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
)

// A logFile is what the order of files and the check for duplicates need.
type logFile struct {
	name          string
	format        logFormat
	from, to      int              // the range of its records' seq
	coarse        bool             // its times have whole seconds
	span                           // of its statements, if it has any
	pids          map[string]*span // of each process with statements, until the files are ordered
	hasStatements bool

	forward, backward int // steps of the clock between statements that no line number puts in order

	shared int // how many of the first records also end the file before it
}

type span struct{ first, last mark }

// A mark is what identifies a record in another file.
type mark struct {
	at   time.Duration
	zone uint32
	text uint64
	line int
}

func (r *record) mark() mark { return mark{r.at, r.zone, r.text, r.pos.Line} }

func (f *logFile) addStatement(r record, pid string, coarse bool) {
	m := r.mark()
	if !f.hasStatements {
		f.first, f.hasStatements = m, true
	} else if r.byPid || r.line == 0 {
		switch {
		case m.at > f.last.at:
			f.forward++
		case m.at < f.last.at:
			f.backward++
		}
	}
	if f.pids[pid] == nil {
		f.pids[strings.Clone(pid)] = &span{first: m}
	}
	f.last, f.pids[pid].last, f.coarse = m, m, f.coarse || coarse
}

// checkDirection refuses a file whose clock mostly runs backwards. A single step back may be a change of the
// server's clock, and the lines of different processes may overtake each other.
func (f *logFile) checkDirection() error {
	if f.backward < 2 || f.backward < 3*f.forward {
		return nil
	}
	return fmt.Errorf("%s starts with its newest entry: export it oldest first, or reverse its lines with tac "+
		"if no statement has several", f.name)
}

// orderFiles refuses files that hold the same statements. The function that it returns
// gives what to add to a record's seq so that earlier files come first.
func (im *importer) orderFiles() (shift func(seq int) int, err error) {
	byTime := slices.Clone(im.files)
	slices.SortStableFunc(byTime, func(a, b *logFile) int {
		return cmp.Or(cmp.Compare(im.utc(a.first), im.utc(b.first)), cmp.Compare(im.utc(a.last), im.utc(b.last)))
	})
	shifts, next := map[*logFile]int{}, 0
	for i, f := range byTime {
		shifts[f], next = next-f.from, next+f.to-f.from
		im.notes.add(sharedLines, f.shared, position{f.name, 1, 1})
		for _, later := range byTime[i+1:] {
			if im.utc(later.first) > im.utc(f.last)+time.Second {
				break
			}
			if n := im.sharedRecords(f, later); n > 0 {
				later.shared = max(later.shared, n)
			} else if im.overlap(f, later) {
				return nil, &logError{position{later.name, later.first.line, 1}, fmt.Errorf("%w log: %s has the same sessions at the same time; was a file given twice, or one log in two formats? Import one of them, or delete the lines that both have", errDamaged, f.name)}
			}
		}
	}
	for _, f := range im.files {
		f.pids = nil
	}
	return func(seq int) int { return shifts[im.fileOf(seq)] }, nil
}

// fileOf returns the file of a record, before the files are ordered.
func (im *importer) fileOf(seq int) *logFile {
	i, _ := slices.BinarySearchFunc(im.files, seq, func(f *logFile, seq int) int { return cmp.Compare(f.to-1, seq) })
	return im.files[i]
}

const hashSize = 8

func (e *entry) hash() (hash [hashSize]byte) {
	var sum uint64
	for _, field := range []string{e.time, e.pid, e.line, e.message, e.detail} {
		sum = 31*sum + xxhash.Sum64String(field)
	}
	binary.LittleEndian.PutUint64(hash[:], sum)
	return hash
}

// sharedRecords returns how many records end a and also start b, unless that is all of either.
// It compares a polynomial hash of each end of a with that of the start of b.
func (im *importer) sharedRecords(a, b *logFile) (shared int) {
	const base, batch = 0x9e3779b97f4a7c15, 512
	var ofA, ofB [batch * hashSize]byte
	most := min(a.to-a.from, b.to-b.from)
	end, start, power := uint64(0), uint64(0), uint64(1)
	for done := 0; done < most; done += batch {
		n := min(batch, most-done)
		im.hashes.CopyAt(ofA[:n*hashSize], int64(a.to-done-n)*hashSize)
		im.hashes.CopyAt(ofB[:n*hashSize], int64(b.from+done)*hashSize)
		for i := range n {
			end += power * binary.LittleEndian.Uint64(ofA[(n-1-i)*hashSize:])
			start = base*start + binary.LittleEndian.Uint64(ofB[i*hashSize:])
			if power *= base; end == start {
				shared = done + i + 1
			}
		}
	}
	if shared == most {
		return 0
	}
	return shared
}

// overlap reports whether b, which starts no earlier than a, repeats statements of a.
// Between csvlogs and jsonlogs, line numbers show that.
//
// A process reads the clock before it writes a line, so the times of consecutive files may
// overlap. Those of one process do not, although it may run a statement twice in one tick.
func (im *importer) overlap(a, b *logFile) bool {
	if a.format != stderrLog && b.format != stderrLog {
		return false
	}
	tick := time.Millisecond
	if a.coarse || b.coarse {
		tick = time.Second
	}
	at := func(m mark) time.Duration { return im.utc(m).Truncate(tick) }
	same := func(x, y mark) bool { return at(x) == at(y) && x.text == y.text }
	for pid, later := range b.pids {
		switch earlier := a.pids[pid]; {
		case earlier == nil:
		case at(later.first) < at(earlier.last) && at(earlier.first) <= at(later.last),
			same(a.first, b.first) && same(a.last, b.last),
			same(later.first, earlier.last) && at(a.last)-at(b.first) > time.Second:
			return true
		}
	}
	return false
}
