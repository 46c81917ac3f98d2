package store

import (
	"bufio"
	"cmp"
	"encoding/json/v2"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
)

// A draft is the file that will replace the log. It gets the rows of a snapshot, and then the records that the log has
// gained since. One rename installs it when it is complete and synced. So a crash at any step leaves a whole log under
// the log's name, and at most a draft that the next Open removes.
type draft struct {
	file      *os.File
	header    header
	source    *os.File // It is the log's present file.
	copied    int64    // The draft has all commits of source up to this offset.
	installed bool
}

// replace installs a log that starts with the rows of reader, which sees the commits up to cut. Only one call may run
// at a time. Writers wait only for install.
func (l *commitLog) replace(reader *Reader, cut progress) error {
	if err := l.folder.removeDraft(); err != nil {
		return err
	}
	file, err := l.folder.OpenFile(l.folder.draftName(), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	d := &draft{file: file, source: l.file, copied: cut.End}          // Only install changes l.file, so this read needs no lock.
	store := cmp.Or(cut.Store, strconv.FormatUint(rand.Uint64(), 16)) // A log of version 1 has no name yet.
	d.header = header{Store: store, Bound: reader.guard.Bound(), Position: cut.position}
	err = l.prepare(d, reader)
	if err == nil {
		err = l.install(d)
	}
	if d.installed {
		return errors.Join(err, d.source.Close()) // This frees the old file, which is too slow for install.
	}
	return errors.Join(err, file.Close(), l.folder.removeDraft())
}

// prepare does most of the work, without mu.
func (l *commitLog) prepare(d *draft, reader *Reader) error {
	old, err := d.source.Stat()
	if err != nil {
		return err
	}
	keepOwner(d.file, old)
	if err := errors.Join(lock(d.file), d.file.Chmod(old.Mode().Perm())); err != nil {
		return err
	}
	if err := d.writeRows(reader); err != nil {
		return err
	}
	if err := d.copyRecords(l.progress.Load().End); err != nil {
		return err
	}
	return l.sync(d.file)
}

func (d *draft) writeRows(reader *Reader) error {
	out := bufio.NewWriterSize(io.NewOffsetWriter(d.file, headerSize), 64<<10)
	d.header.Records = headerSize
	var number uint64
	err := reader.scan(func(key string, v version) error {
		encoded, err := json.Marshal(savedRow{v.Xmin, []byte(key), []byte(v.value)})
		if err != nil {
			return err
		}
		n, err := out.Write(appendLine(out.AvailableBuffer(), number, encoded))
		d.header.Records += int64(n)
		number++
		return err
	})
	if err != nil {
		return err
	}
	d.header.End = d.header.Records
	return out.Flush()
}

// copyRecords appends the records of the source up to the offset end.
func (d *draft) copyRecords(end int64) error {
	n := end - d.copied
	_, err := io.CopyN(io.NewOffsetWriter(d.file, d.header.End), io.NewSectionReader(d.source, d.copied, n), n)
	d.header.End += n
	d.copied = end
	return err
}

func (l *commitLog) install(d *draft) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return l.err
	}
	p := *l.progress.Load()
	if err := d.copyRecords(p.End); err != nil {
		return err
	}
	p.header = d.header
	p.header = p.settled()
	if _, err := d.file.WriteAt(p.encode(), 0); err != nil {
		return err
	}
	if err := l.sync(d.file); err != nil {
		return err
	}
	if err := l.folder.Rename(l.folder.draftName(), l.folder.name); err != nil {
		return err
	}
	d.installed = true
	l.file = d.file
	p.old = false
	p.generation++
	p.inherited = p.End
	l.publish(p)
	// If the new name is not durable, a crash may bring the old file back. So no commit may enter the new one.
	l.err = l.folder.syncNames(l.sync)
	return l.err
}
