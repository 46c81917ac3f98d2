package store

import (
	"context"
	"io"
	"os"
)

// Ship sends the log to w, for [Standby.Follow]. It starts with a copy of the whole log, and then sends each commit
// once it is durable. It returns the error of w or of ctx, or one that wraps [os.ErrClosed] after [Store.Close]. It
// cannot interrupt w, so close the connection to stop a write that blocks.
//
// Ship reads from the file, and holds no lock or snapshot while it writes. So a slow standby delays no commit and takes
// no memory. It keeps at most one replaced file on the disk. If it falls two checkpoints behind, it gets a new copy.
func (s *Store) Ship(ctx context.Context, w io.Writer) error {
	if err := s.upgrade(); err != nil {
		return err
	}
	sh := &shipment{log: s.log, w: w}
	defer func() { sh.file.Close() }()
	for ctx.Err() == nil {
		p := s.log.progress.Load()
		if err := sh.catchUp(p); err != nil {
			return err
		}
		select {
		case <-p.outdated:
		case <-ctx.Done():
		case <-s.log.closed:
			if p == s.log.progress.Load() { // Otherwise the last commits are still to be sent.
				return errClosed
			}
		}
	}
	return reason(ctx)
}

// A shipment is the place of one standby in the log.
type shipment struct {
	log        *commitLog
	w          io.Writer
	file       *os.File // It stays readable after a checkpoint has replaced it.
	generation int
	sent       int64 // It is an offset in file.
}

// catchUp sends at least the commits up to p.
func (sh *shipment) catchUp(p *progress) error {
	if sh.file == nil {
		return sh.openCurrent()
	}
	if sh.generation == p.generation {
		return sh.send(p.End) // The file may be longer, but the rest is not durable yet.
	}
	replaced, err := sh.file.Stat()
	if err != nil {
		return err
	}
	if err := sh.send(replaced.Size()); err != nil { // A file is replaced only while all of it is durable.
		return err
	}
	return sh.openCurrent()
}

// openCurrent moves to the log's present file, and sends what the standby lacks of it.
func (sh *shipment) openCurrent() error {
	file, p, err := sh.log.reopen()
	if err != nil {
		return err
	}
	continues := sh.file != nil && p.generation == sh.generation+1
	sh.file.Close()
	sh.file, sh.generation = file, p.generation
	if continues {
		sh.sent = p.inherited
		return sh.send(p.End)
	}
	// The header in the file may already describe a later write.
	if _, err := sh.w.Write(p.encode()); err != nil {
		return err
	}
	sh.sent = headerSize
	return sh.send(p.End)
}

func (sh *shipment) send(end int64) error {
	n := end - sh.sent
	_, err := io.CopyN(sh.w, io.NewSectionReader(sh.file, sh.sent, n), n)
	sh.sent = end
	return err
}

// reopen returns a new handle of the log's file, and the progress of that file.
func (l *commitLog) reopen() (*os.File, *progress, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return nil, nil, l.err
	}
	file, err := l.folder.Open(l.folder.name)
	return file, l.progress.Load(), err
}
