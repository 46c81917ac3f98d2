package fileuse

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// A Watcher records what any process opens in two trees. It uses inotify, because the log of
// package testing misses package initialization, TestMain, cgo and child processes.
type Watcher struct {
	fd    int
	dirs  map[int]string // by watch descriptor
	links []string       // that differ: inotify reports only a link's target
}

// Watch watches every folder but .git and skip, which is an absolute path.
func (t Trees) Watch(skip string) (*Watcher, error) {
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("inotify: %w", err)
	}
	w := &Watcher{fd: fd, dirs: map[int]string{}}
	for _, top := range t {
		if err := w.add(t, top, skip); err != nil {
			w.Close()
			return nil, err
		}
	}
	return w, nil
}

func (w *Watcher) add(t Trees, top, skip string) error {
	err := fs.WalkDir(os.DirFS(top), ".", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(top, name)
		switch {
		case err != nil: // the benchmarks cannot list it either
		case entry.Type() == fs.ModeSymlink:
			if t.equal(filepath.Dir(name)) && target(t[0], name) != target(t[1], name) && !t.equal(name) {
				w.links = append(w.links, name)
			}
		case !entry.IsDir():
		case entry.Name() == ".git" || path == skip:
			return fs.SkipDir
		default:
			wd, err := unix.InotifyAddWatch(w.fd, path, unix.IN_OPEN)
			if err == nil {
				w.dirs[wd] = name
			} else if err != unix.EACCES {
				return fmt.Errorf("inotify: %s: %w (check fs.inotify.max_user_watches)", name, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if opened, _ := w.During(func() { _, _ = os.ReadDir(top) }); !slices.Contains(opened, ".") {
		return errors.New("this file system does not report which files are opened")
	}
	return nil
}

// During returns the names that may have been opened while f ran, and whether that list is complete.
func (w *Watcher) During(f func()) (opened []string, complete bool) {
	w.drain()
	f()
	opened, complete = w.drain()
	return append(opened, w.links...), complete
}

func (w *Watcher) drain() (opened []string, complete bool) {
	names, overflow := map[string]bool{}, false
	for buffer := make([]byte, 64<<10); ; {
		n, err := unix.Read(w.fd, buffer)
		if err != nil {
			return slices.Sorted(maps.Keys(names)), err == unix.EAGAIN && !overflow
		}
		for events := bytes.NewBuffer(buffer[:n]); ; {
			var event unix.InotifyEvent
			if binary.Read(events, binary.NativeEndian, &event) != nil {
				break
			}
			name := unix.ByteSliceToString(events.Next(int(event.Len)))
			overflow = overflow || event.Mask&unix.IN_Q_OVERFLOW != 0
			if event.Mask&unix.IN_OPEN != 0 {
				names[filepath.Join(w.dirs[int(event.Wd)], name)] = true
			}
		}
	}
}

// Close ends the watch.
func (w *Watcher) Close() { _ = unix.Close(w.fd) }
