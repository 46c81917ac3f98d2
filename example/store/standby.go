package store

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
)

var (
	errFollowing  = errors.New("the standby already follows a stream; close that one first")
	errNoStream   = errors.New("the stream does not start with a log; connect the standby to Store.Ship")
	errOtherStore = errors.New("the stream is of another store than the standby has followed; start a new standby")
	errAhead      = errors.New("the standby has commits that this primary lacks; start a new standby")
)

// A Standby is a read-only copy of a store, in memory. It is safe for concurrent use, and needs its own vacuum.
//
// It applies each record in a transaction of its own manager, and ignores the primary's xid. ObserveCommitted cannot
// serve here. The log may have xid 8 before xid 7, and the replay of 8 makes 7 count as committed. A reader that starts
// then would see the rows of 7 appear one by one.
type Standby struct {
	*engine
	following sync.Mutex // Follow holds it, so the standby has one writer.
	primary   string     // It is the Store of the first header, and is protected by following.
	applied   atomic.Pointer[applied]
}

// An applied says how far a standby is. It never changes once it is published.
type applied struct {
	copied   bool // The standby has had its first copy of the log.
	position uint64
	outdated chan struct{} // It is closed when the next applied is published.
}

// NewStandby returns a standby that has no rows until [Standby.Follow] gives it some.
func NewStandby() *Standby {
	s := &Standby{engine: newEngine()}
	s.applied.Store(&applied{outdated: make(chan struct{})})
	return s
}

// Read waits until the standby has reached a [Store.Position], and then starts a reader. With the position 0, it waits
// only for the first copy of the log. The reader sees a state that the primary has had.
func (s *Standby) Read(ctx context.Context, position uint64) (*Reader, error) {
	for {
		a := s.applied.Load()
		if a.copied && a.position >= position {
			return s.read(ctx, KindReader), nil
		}
		select {
		case <-a.outdated:
		case <-ctx.Done():
			return nil, reason(ctx)
		}
	}
}

// Follow applies what [Store.Ship] has written, until r ends or fails. It returns nil if r ends between two commits.
// After any result, readers still see whole commits only, and Follow may be called with a new stream of the same store.
// If the primary was restored from a backup, start a new standby, because the same positions then name other commits.
func (s *Standby) Follow(r io.Reader) error {
	if !s.following.TryLock() {
		return errFollowing
	}
	defer s.following.Unlock()
	in := bufio.NewReader(r)
	for first := true; ; first = false {
		line, err := in.ReadBytes('\n')
		switch {
		case err == io.EOF && len(line) == 0:
			return nil
		case err != nil:
			err = unexpected(err)
		case string(line) == magic:
			err = s.applyCopy(in)
		case first:
			err = errNoStream
		default:
			err = s.applyRecord(line)
		}
		if err != nil {
			return fmt.Errorf("follow the primary: %w", err)
		}
	}
}

func unexpected(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

func (s *Standby) applyRecord(line []byte) error {
	position := s.applied.Load().position + 1
	r, err := decodeLine[record](line, position)
	if err != nil {
		return err
	}
	return s.apply(r.Writes, position)
}

// applyCopy applies the difference between a whole log and the present rows, in one transaction.
func (s *Standby) applyCopy(in io.Reader) error {
	copied, err := receive(in)
	if err != nil {
		return err
	}
	if s.primary != "" && s.primary != copied.header.Store {
		return errOtherStore
	}
	s.primary = copied.header.Store
	if copied.position < s.applied.Load().position {
		return errAhead
	}
	var writes []write
	present := s.read(context.Background(), KindReader)
	defer present.Close()
	err = present.Scan(func(key, value string) error {
		switch v, ok := copied.rows[key]; {
		case !ok:
			writes = append(writes, write{Key: []byte(key), Deleted: true})
		case v.value == value:
			delete(copied.rows, key)
		}
		return nil
	})
	if err != nil {
		return err
	}
	present.Close() // It must be gone when Read returns.
	for key, v := range copied.rows {
		writes = append(writes, write{Key: []byte(key), Value: []byte(v.value)})
	}
	return s.apply(writes, copied.position)
}

// receive reads a log whose magic has been read.
func receive(in io.Reader) (*image, error) {
	data := bytes.NewBufferString(magic)
	if _, err := io.CopyN(data, in, int64(headerSize-len(magic))); err != nil {
		return nil, unexpected(err)
	}
	h, err := decodeHeader(data.Bytes())
	if err != nil {
		return nil, err
	}
	if _, err := io.CopyN(data, in, h.End-headerSize); err != nil {
		return nil, unexpected(err)
	}
	copied, err := load(data.Bytes())
	if err == nil && copied.size != h.End {
		return nil, errChecksum // The primary sends no torn write.
	}
	return copied, err
}

func (s *Standby) apply(writes []write, position uint64) error {
	x := s.m.Begin()
	snap := s.m.Snapshot(x)
	for _, w := range writes {
		if _, _, err := s.write(snap, x, w); err != nil {
			return errors.Join(err, s.m.Rollback(x))
		}
	}
	if err := s.m.Commit(x); err != nil {
		return err
	}
	previous := s.applied.Swap(&applied{copied: true, position: position, outdated: make(chan struct{})})
	close(previous.outdated)
	return nil
}
