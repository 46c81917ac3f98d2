package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
)

var errClosed = fmt.Errorf("the store is closed: %w", fs.ErrClosed)

// A commitLog is the open log of a store.
type commitLog struct {
	folder   folder
	sync     func(*os.File) error // Tests replace it.
	closed   chan struct{}
	progress atomic.Pointer[progress] // Anyone may load it, and only the holder of mu stores it.

	mu   sync.Mutex // It is held for each write and its sync, and protects the fields below.
	file *os.File
	err  error // The first failure ends all writes, so only the last write can be torn.
}

// A progress describes the durable part of the log. It never changes once it is published.
type progress struct {
	header
	old      bool   // The file has version 1, and must be replaced before an append.
	position uint64 // It counts the commits, including those of the checkpoint.
	lastLine int64  // It is the length of the last record.
	growth   growth

	generation int   // It counts the replacements of the file.
	inherited  int64 // It is the offset in this file that corresponds to the end of the previous one.

	outdated chan struct{} // It is closed when the next progress is published.
}

func (l *commitLog) publish(p progress) {
	p.outdated = make(chan struct{})
	if previous := l.progress.Swap(&p); previous != nil {
		close(previous.outdated)
	}
}

// settled returns the header for a file that is synced completely. Such a file may lose its last record at most, even
// if the last write had many.
func (p progress) settled() header {
	h := p.header
	h.Last = max(h.Records, h.End-p.lastLine)
	return h
}

func openLog(path string) (*commitLog, *image, error) {
	folder, err := openFolder(path)
	if err != nil {
		return nil, nil, err
	}
	file, err := folder.lockLog()
	if err != nil {
		folder.Close()
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	l := &commitLog{folder: folder, sync: (*os.File).Sync, closed: make(chan struct{}), file: file}
	loaded, err := l.recover()
	if err != nil {
		l.release()
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	return l, loaded, nil
}

// recover loads the file, and removes what a crash has left. It changes nothing unless the file is a valid log.
func (l *commitLog) recover() (*image, error) {
	data, err := io.ReadAll(l.file)
	if err != nil {
		return nil, err
	}
	loaded, err := load(data)
	if err != nil {
		return nil, err
	}
	p := progress{header: loaded.header, old: loaded.old, position: loaded.position, lastLine: loaded.lastLine}
	if !p.old && loaded.size < int64(len(data)) {
		if err := l.file.Truncate(loaded.size); err != nil {
			return nil, err
		}
	}
	// A killed process may have left records and a name that are not durable. Nobody may read them before they are.
	if err := errors.Join(l.folder.removeDraft(), l.sync(l.file), l.folder.syncNames(l.sync)); err != nil {
		return nil, err
	}
	if !p.old {
		p.End = loaded.size
		p.growth = growth{bytes: p.End - p.Records, writes: fewestWrites}
		p.header = p.settled()
	}
	l.publish(p)
	return loaded, l.rewriteHeader(loaded.header, p.header)
}

// rewriteHeader replaces the header from by to, durably.
func (l *commitLog) rewriteHeader(from, to header) error {
	if from == to {
		return nil
	}
	if _, err := l.file.WriteAt(to.encode(), 0); err != nil {
		return err
	}
	return l.sync(l.file)
}

// append makes the records durable with one sync. The caller holds mu.
func (l *commitLog) append(records [][]byte) error {
	if l.err != nil {
		return l.err
	}
	before := l.progress.Load()
	p := *before
	var lines []byte
	for _, encoded := range records {
		start := len(lines)
		p.position++
		lines = appendLine(lines, p.position, encoded)
		p.lastLine = int64(len(lines) - start)
	}
	p.Last = p.End
	p.End += int64(len(lines))
	p.growth.bytes += int64(len(lines))
	p.growth.writes++
	_, err := l.file.WriteAt(lines, p.Last)
	if err == nil {
		err = l.rewriteHeader(before.header, p.header)
	}
	if err != nil {
		return l.fail(err)
	}
	l.publish(p) // Only now may a standby get these records.
	return nil
}

// fail ends all writes. The caller holds mu.
func (l *commitLog) fail(err error) error {
	if failure, ok := errors.AsType[*fs.PathError](err); ok { // The file still reports the name of its draft.
		failure.Path = filepath.Join(l.folder.Name(), l.folder.name)
	}
	l.err = fmt.Errorf("the log has failed: %w; remove the cause and reopen the store, which may find the failed commits", err)
	return l.err
}

func (l *commitLog) close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == errClosed {
		return errClosed
	}
	var err error
	if p := l.progress.Load(); l.err == nil {
		err = l.rewriteHeader(p.header, p.settled())
	}
	l.err = errClosed
	close(l.closed)
	return errors.Join(err, l.release())
}

func (l *commitLog) release() error {
	return errors.Join(unlock(l.file), l.file.Close(), l.folder.Close())
}
