package store

import (
	"errors"
	"fmt"
	"sync"
)

// A Store is safe for concurrent use. Keys and values may contain any bytes.
type Store struct {
	*engine
	log   *commitLog
	queue queue

	checkpointing sync.Mutex // It is held for a whole checkpoint, and is locked before log.mu.
	checkpointErr error      // It is the result of the last checkpoint, and is protected by checkpointing.
}

// Open loads the log at path, or creates it. It cuts off a last write that a crash has torn. It refuses all other
// damage, and any file that is no log, and then leaves the file as it is. A log of version 1 does not say where its last
// write began, so Open also refuses zeros at its end that could be two records.
//
// A checkpoint replaces the file once the new records are half as large as the rows, and at least 32 KiB. So the folder
// must be writable, and the file must keep its name while it is open. A log of version 1 stays unchanged until the first
// commit, checkpoint or [Store.Ship] converts it.
//
// Only one Store at a time may use a log. Open enforces that on Linux, macOS and the BSDs.
func Open(path string) (*Store, error) {
	log, loaded, err := openLog(path)
	if err != nil {
		return nil, err
	}
	s := &Store{engine: newEngine(), log: log}
	err = s.restore(loaded)
	if err == nil && loaded.size == 0 {
		err = s.upgrade() // An empty file is a log of version 1, so a new log gets its header in the same way.
	}
	if err != nil {
		return nil, errors.Join(err, log.close())
	}
	return s, nil
}

// restore must finish before any Begin, because it makes every xid below those that it replays count as committed.
// That is right here, since the log has only the rows of committed transactions.
func (s *Store) restore(loaded *image) error {
	// The records alone do not restore the allocator's bound. The checkpoint's rows may have higher xids.
	if err := s.m.ObserveCommitted(loaded.header.Bound - 1); err != nil {
		return fmt.Errorf("restore the bound: %w", err)
	}
	if err := s.m.ObserveCommitted(loaded.highest); err != nil {
		return fmt.Errorf("replay the records: %w", err)
	}
	for key, v := range loaded.rows {
		s.shard(key).rows[key] = []version{v}
	}
	return nil
}

// Position returns the number of commits that have been logged since the log was created. Pass it to [Standby.Read] to
// see them on a standby.
func (s *Store) Position() uint64 { return s.log.progress.Load().position }

// Close waits for a running checkpoint, and closes the log. No writer can commit afterwards. It also reports the error
// of the last checkpoint, if that one failed in the background.
func (s *Store) Close() error {
	s.checkpointing.Lock()
	defer s.checkpointing.Unlock()
	return errors.Join(s.checkpointErr, s.log.close())
}
