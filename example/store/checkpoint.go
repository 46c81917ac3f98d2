package store

import (
	"context"
	"fmt"
)

// A checkpoint is due when the new records take half as much space as the last checkpoint's rows, and at least
// fewestBytes. It delays the writers by two syncs, so it also waits for fewestWrites, unless the records exceed
// manyBytes.
const (
	fewestBytes  = 32 << 10
	fewestWrites = 64
	manyBytes    = 4 << 20
)

// A growth counts what was appended since a checkpoint last began. So a checkpoint that fails is not retried at once.
type growth struct {
	bytes  int64
	writes int
}

func (p *progress) checkpointDue() bool {
	g := p.growth
	return g.bytes >= max(fewestBytes, p.Records/2) && (g.writes >= fewestWrites || g.bytes > manyBytes)
}

// checkpointIfDue starts a checkpoint in the background, unless one is running.
func (s *Store) checkpointIfDue() {
	if !s.log.progress.Load().checkpointDue() || !s.checkpointing.TryLock() {
		return
	}
	go func() {
		defer s.checkpointing.Unlock()
		s.checkpointErr = s.checkpoint()
	}()
}

// Checkpoint replaces the log by one that has the current rows instead of their records. Writers go on meanwhile. The
// store takes checkpoints by itself as the log grows, so a server need not call this method.
func (s *Store) Checkpoint() error {
	s.checkpointing.Lock()
	defer s.checkpointing.Unlock()
	s.checkpointErr = nil
	return s.checkpoint()
}

// upgrade converts a log of version 1, by a checkpoint.
func (s *Store) upgrade() error {
	if !s.log.progress.Load().old {
		return nil
	}
	s.checkpointing.Lock()
	defer s.checkpointing.Unlock()
	if !s.log.progress.Load().old {
		return nil
	}
	return s.checkpoint()
}

// checkpoint needs s.checkpointing.
func (s *Store) checkpoint() error {
	reader, cut, err := s.cut()
	if err == nil {
		defer reader.Close()
		err = s.log.replace(reader, cut)
	}
	if err != nil {
		return fmt.Errorf("checkpoint in the folder %s: %w", s.log.folder.Name(), err)
	}
	return nil
}

// cut returns a reader that sees exactly the commits that the log has up to cut.
//
// A commit is logged before it is visible. A snapshot between these two steps would lack a commit whose record the
// checkpoint drops. The leader of a batch holds log.mu for both steps, so the snapshot is taken under that mutex.
func (s *Store) cut() (reader *Reader, cut progress, err error) {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	if s.log.err != nil {
		return nil, cut, s.log.err
	}
	cut = *s.log.progress.Load()
	cut.growth = growth{}
	s.log.publish(cut)
	return s.read(context.Background(), KindCheckpoint), cut, nil
}
