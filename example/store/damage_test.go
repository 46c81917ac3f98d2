package store

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// version1 returns a record as version 1 wrote it.
func version1(x core.Xid, key, value string) string {
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	const format = `{"Xid":%d,"Writes":[{"Key":%q,"Value":%q,"Deleted":false}]}` + "\n"
	return fmt.Sprintf(format, x, encode(key), encode(value))
}

// A sample is a valid log in which each commit has added one row.
type sample struct {
	name      string
	data      []byte
	old       bool
	rows      int
	lastWrite int // It is the offset before which a crash changes nothing.
}

// samples returns a log in each state that a store can leave. Those with records have over 4096 bytes.
func samples(t *testing.T) []sample {
	const rows = 24
	value := strings.Repeat("v", 100)
	var old []byte
	for i := range rows {
		old = append(old, version1(core.Xid(i+1), strconv.Itoa(i), value)...)
	}
	lastLine := func(data []byte) int { return bytes.LastIndexByte(data[:len(data)-1], '\n') + 1 }

	f := newFixture(t)
	f.log.sync = skipSync
	f.fill(rows/2, value)
	f.must(f.Checkpoint())
	checkpoint := []byte(f.readLog())
	for i := range rows / 4 {
		f.put(fmt.Sprint("single", i), value+value)
	}
	before := f.readLog()
	var txns []*Txn
	for i := range rows / 4 {
		txns = append(txns, f.writer(fmt.Sprint("batch", i), value)) // The batch covers a whole sector.
	}
	f.commitTogether(txns...)
	killed := []byte(f.readLog())
	f.must(f.Close())
	closed := []byte(f.readLog())
	return []sample{
		{"version 1", old, true, rows, lastLine(old)},
		{"checkpoint only", checkpoint, false, rows / 2, len(checkpoint)},
		{"killed", killed, false, rows, len(before)},
		{"killed before the header", append([]byte(before), killed[len(before):]...), false, rows, len(before)},
		{"closed", closed, false, rows, lastLine(closed)},
	}
}

// eachSample runs test for each sample.
func eachSample(t *testing.T, test func(*testing.T, sample)) {
	for _, s := range samples(t) {
		t.Run(s.name, func(t *testing.T) { test(t, s) })
	}
}

// stride is the distance of the offsets that a sweep tries between the borders of lines and sectors.
var stride = 41

// offsets yields the offsets below end that a sweep damages.
func (s sample) offsets(end int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range end {
			nearNewline := bytes.IndexByte(s.data[max(i-2, 0):min(i+2, len(s.data))], '\n') >= 0
			nearSector := (i+1)%sectorSize <= 2
			if (i%stride == 0 || nearNewline || nearSector) && !yield(i) {
				return
			}
		}
	}
}

func TestDamageAtEveryOffset(t *testing.T) {
	testsize.Slow(t)
	defer func(usual int) { stride = usual }(stride)
	stride = 1
	t.Run("zero byte", TestZeroByteAnywhere)
	t.Run("zeroed block", TestZeroedBlockAnywhere)
	t.Run("flipped bit", TestFlippedBitAnywhere)
	t.Run("cut", TestCutAnywhere)
}

func (s sample) zeroed(from, to int) []byte {
	data := slices.Clone(s.data)
	clear(data[from:min(to, len(data))])
	return data
}

// refuses checks that data does not load. TestOpenLeavesRefusedFileAlone checks what Open then does.
func refuses(t *testing.T, data []byte, damage string, at int) {
	t.Helper()
	if _, err := load(data); err == nil {
		t.Fatalf("the log loads with %s at byte %d", damage, at)
	}
}

// keeps checks that data loads with exactly the records that end at or before the offset.
func (s sample) keeps(t *testing.T, data []byte, offset int) {
	t.Helper()
	loaded, err := load(data)
	if err != nil {
		t.Fatalf("a tear at byte %d: %v", offset, err)
	}
	if want := s.rows - bytes.Count(s.data[offset:], []byte("\n")); len(loaded.rows) != want {
		t.Fatalf("a tear at byte %d leaves %d rows, want %d", offset, len(loaded.rows), want)
	}
}

//ci:skip sim,race -- Its sweep runs on one goroutine.
func TestZeroByteAnywhere(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		for i := range s.offsets(len(s.data)) {
			// A crash leaves one zero only if the last write has just that byte in a sector.
			alone := i == s.lastWrite && (i+1)%sectorSize == 0 || i == len(s.data)-1 && i%sectorSize == 0
			if alone && i >= s.lastWrite {
				s.keeps(t, s.zeroed(i, i+1), i)
			} else {
				refuses(t, s.zeroed(i, i+1), "a zero", i)
			}
		}
	})
}

//ci:skip sim,race -- Its sweep runs on one goroutine.
func TestZeroedBlockAnywhere(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		for _, size := range []int{512, 4096} {
			for i := range s.offsets(len(s.data) - 1) {
				data := s.zeroed(i, i+size)
				switch possible := i%sectorSize == 0 || i == s.lastWrite || i+size >= len(data); {
				case i < s.lastWrite || !possible:
					refuses(t, data, "a zeroed block", i)
				case s.old && i < len(data)-shortestVersion1-1: // These zeros could hide the border of two records.
					refuses(t, data, "a zeroed end", i)
				default:
					s.keeps(t, data, i)
				}
			}
		}
	})
}

//ci:skip sim,race -- Its sweep runs on one goroutine.
func TestFlippedBitAnywhere(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		for i := range s.offsets(len(s.data)) {
			bits := []int{i % 8}
			if i < headerSize || i >= len(s.data)-100 {
				bits = []int{0, 1, 2, 3, 4, 5, 6, 7}
			}
			for _, bit := range bits {
				data := slices.Clone(s.data)
				data[i] ^= 1 << bit
				if !s.old {
					refuses(t, data, "a flipped bit", i)
					continue
				}
				// Version 1 has no checksum. A flip can change a key, a value or an xid, but must not drop a record.
				if loaded, err := load(data); err == nil && loaded.position != uint64(s.rows) {
					t.Fatalf("a flipped bit at byte %d leaves %d records", i, loaded.position)
				}
			}
		}
	})
}

//ci:skip sim,race -- Its sweep runs on one goroutine.
func TestCutAnywhere(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		provable := s.lastWrite // The file shows that it was at least this long.
		if loaded, _ := load(s.data); loaded.header.End < int64(len(s.data)) {
			provable = int(loaded.header.Last) // The header, if any, knows nothing of the last write.
		}
		for last := range s.offsets(len(s.data)) {
			if i := last + 1; i < provable {
				refuses(t, s.data[:i], "a cut", i)
			} else {
				s.keeps(t, s.data[:i], i)
			}
		}
	})
}

func TestLineOutOfPlace(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		lines := slices.Collect(bytes.Lines(s.data))
		for i := 1; i < len(lines) && !s.old; i++ {
			swapped := slices.Clone(lines)
			swapped[i-1], swapped[i] = swapped[i], swapped[i-1]
			refuses(t, slices.Concat(swapped...), "a swapped line", i)
			refuses(t, slices.Concat(slices.Delete(slices.Clone(lines), i-1, i)...), "a missing line", i)
		}
		s.keeps(t, s.data, len(s.data))
	})
}

func TestTornLastRecord(t *testing.T) {
	f := newFixture(t)
	f.put("a", "whole")
	whole := f.readLog()
	txn := f.Begin()
	f.must(txn.Delete("a"), txn.Put("b", "torn"), txn.Commit(), f.Close())
	full := f.readLog()
	for _, log := range []struct{ whole, last string }{
		{whole, full[len(whole):]},
		{full[:len(whole)], full[len(whole):]},
		{version1(1, "a", "whole"), version1(2, "b", "torn")},
	} {
		last := log.last
		zeros := strings.Repeat("\x00", 20) // A crash can leave a block of the file unwritten.
		for _, torn := range []string{
			last[:1], last[:len(last)/2], last[:len(last)-2], last[:len(last)-1], zeros, zeros + last[len(zeros):],
			strings.Repeat("\x00", len(last)),
		} {
			f := withLog(t, log.whole+torn)
			f.holds(state{"a": "whole"})
			f.put("c", "") // This record is shorter than the torn one.
			f.restart()
			f.holds(state{"a": "whole", "c": ""})
		}
	}
}

// Open has accepted the last write, so a later crash cannot tear more than its last record.
func TestOpenSettlesTheLastWrite(t *testing.T) {
	eachSample(t, func(t *testing.T, s sample) {
		data := []byte(withLog(t, string(s.data)).readLog())
		from := len(data) - 250
		clear(data[from:])
		refuses(t, data, "two zeroed records", from)
	})
}

func TestOpenLeavesRefusedFileAlone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	refuse := func(content string) error {
		t.Helper()
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Open(path)
		if err == nil {
			s.Close()
			t.Fatalf("Open accepted %q", content)
		}
		left, _ := os.ReadFile(path)
		if string(left) != content || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), path) {
			t.Errorf("Open returned %q for %q, and left %q", err, content, left)
		}
		return err
	}
	good := version1(1, "key", "value")
	for _, content := range []string{
		`{"name":"my settings"}`, `{"name":"my`, "{\n  \"a\": 1\n}", `{}`, `[]`, `null`, `{"Xid":1}`, "note", " ",
		`{"Xid":1,"Writes":[]}`, `{"Xid":"text`, "\x00", "\x00\x00\x00\x01", string(make([]byte, 4096)), magic[:9],
		good[:len(good)-1] + " " + good, strings.Replace(good, "Writes", "Writez", 1), "xidlab store 3\n",
	} {
		for _, end := range []string{"", "\n"} {
			if err := refuse(content + end); !errors.Is(err, errNoLog) {
				t.Errorf("Open returned %v for %q", err, content+end)
			}
		}
	}
	for _, log := range startingLogs(t) {
		for _, bad := range []string{
			good[:5] + "\n" + good, version1(core.MaxXid+1, "key", "value") + good, "note\n", "note", `{"name":1}`,
		} {
			err := refuse(log + bad)
			if damage, ok := errors.AsType[*damageError](err); !ok || damage.offset != int64(len(log)) {
				t.Errorf("Open returned %v for the end %q, want damage at byte %d", err, bad, len(log))
			}
		}
	}
	for _, s := range samples(t) {
		refuse(string(s.zeroed(sectorSize, len(s.data))))
	}
	missing := filepath.Join(t.TempDir(), "missing", "log")
	for path, want := range map[string]error{missing: os.ErrNotExist, t.TempDir(): errNoFile} {
		if _, err := Open(path); !errors.Is(err, want) {
			t.Errorf("Open(%q) returned %v, want %v", path, err, want)
		}
	}
}

func TestVersion1IsConvertedByTheFirstCommit(t *testing.T) {
	content := version1(900, "a", "old") + version1(7, "a", "new") + version1(8, "b", "kept")
	want := state{"a": "new", "b": "kept"}
	f := withLog(t, content)
	f.holds(want)
	f.restart()
	f.log.sync = func(*os.File) error { return errDisk }
	f.fails(f.writer("c", "failed").Commit(), errDisk)
	if f.readLog() != content {
		t.Fatal("the log has changed before its first commit")
	}
	f.log.sync = skipSync
	txns, added := f.writers("c", 10)
	var commits []<-chan error
	for _, txn := range txns {
		commits = append(commits, start(txn.Commit))
	}
	for _, commit := range commits {
		f.must(<-commit)
	}
	f.restart()
	maps.Copy(want, added)
	f.holds(want)
	if !strings.HasPrefix(f.readLog(), magic) || f.Position() != 13 {
		t.Errorf("the position is %d, and the log is %q", f.Position(), f.readLog())
	}
}
