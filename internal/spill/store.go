// Package spill provides queues and a stable sort for more data than fits into memory.
//
// All of them keep their data in the blocks of one [Store]. Reading consumes the data and frees its
// blocks, so a pass from one queue to the next needs no further space.
package spill

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
)

// ErrFile is wrapped by the error of a [Store].
var ErrFile = errors.New("cannot use a temporary file")

// A Store keeps its first blocks in memory, and the others in a temporary file. The system deletes
// that file when it is closed, even if the process is killed. If the file cannot be created or
// written, further blocks stay in memory too.
//
// After an error, writes do nothing and reads find no data. Check [Store.Err] before using a result.
type Store struct {
	// Fits reports whether so many bytes may stay in memory in place of the file. If it is nil, none may.
	Fits func(bytes int64) bool

	memory    int
	blockSize int
	resident  [][]byte // the blocks in memory
	file      *os.File
	blocks    int   // how many were ever used
	free      []int // the numbers of the blocks that can be used again
	err       error

	unwritten map[int][]byte // the blocks that the file could not take
	writeErr  error          // why it could not
}

// residentBlocks is how many blocks stay in memory.
const residentBlocks = 256

// NewStore returns a store that keeps about memory bytes in memory. Each [Sorter] uses up to twice
// as much again.
func NewStore(memory int) *Store {
	return &Store{memory: memory, blockSize: max(memory/residentBlocks, 1), unwritten: map[int][]byte{}}
}

// Err returns the first error of the temporary file that has lost data.
func (s *Store) Err() error { return s.err }

// Close deletes the data.
func (s *Store) Close() {
	if s.resident, s.unwritten = nil, nil; s.file != nil {
		s.file.Close() // its content is no longer needed
	}
}

func (s *Store) fail(err error) {
	if err == nil || s.err != nil {
		return
	}
	if at, ok := errors.AsType[*fs.PathError](err); ok {
		err = at.Err // the file has no name that a user could look for
	}
	s.err = fmt.Errorf("%w in %s: %w; set TMPDIR to a writable folder with more free space", ErrFile, os.TempDir(), err)
}

// put stores a whole block and returns its number.
func (s *Store) put(data []byte) (block int) {
	if last := len(s.free) - 1; last >= 0 {
		block, s.free = s.free[last], s.free[:last]
	} else {
		block = s.blocks
		if s.blocks++; block < residentBlocks {
			s.resident = append(s.resident, make([]byte, s.blockSize))
		}
	}
	if block < residentBlocks {
		copy(s.resident[block], data)
		return block
	}
	if s.file == nil && s.writeErr == nil {
		s.file, s.writeErr = createTemporary()
	}
	if s.writeErr == nil && s.err == nil {
		_, s.writeErr = s.file.WriteAt(data, s.offset(block))
	}
	if s.writeErr != nil && s.err == nil {
		s.unwritten[block] = append(s.unwritten[block][:0], data...)
		if s.Fits == nil || !s.Fits(int64(len(s.unwritten))*int64(s.blockSize)) {
			s.fail(s.writeErr)
		}
	}
	return block
}

// get fills p from a block, starting at the byte from.
func (s *Store) get(p []byte, block, from int) {
	if block < residentBlocks {
		copy(p, s.resident[block][from:])
	} else if data, ok := s.unwritten[block]; ok {
		copy(p, data[from:])
	} else if s.err == nil {
		_, err := s.file.ReadAt(p, s.offset(block)+int64(from))
		s.fail(err)
	}
}

func (s *Store) offset(block int) int64 { return int64(block-residentBlocks) * int64(s.blockSize) }

func createTemporary() (*os.File, error) {
	f, err := os.CreateTemp("", "xbench-spill-")
	if err != nil {
		return nil, err
	}
	if runtime.GOOS == "windows" { // it cannot remove an open file
		const deleteOnClose = 0x04000000 // FILE_FLAG_DELETE_ON_CLOSE
		f.Close()
		return os.OpenFile(f.Name(), os.O_RDWR|deleteOnClose, 0)
	}
	return f, os.Remove(f.Name())
}
