package watch

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// A Tree records which files and folders below its top are opened, by any process.
type Tree struct {
	// Links has the symbolic links, relative to the top. Following one leaves no record of the link itself.
	Links []string

	inotify int
	folders map[int32]string // by watch descriptor
}

// New starts to watch the folders that exist below top. The caller must close the Tree.
func New(top string) (*Tree, error) {
	inotify, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("inotify_init1", err)
	}
	t := &Tree{inotify: inotify, folders: map[int32]string{}}
	var folders []string
	err = fs.WalkDir(os.DirFS(top), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			folders = append(folders, name)
		case entry.Type() == fs.ModeSymlink:
			t.Links = append(t.Links, name)
		}
		return nil
	})
	// The walk opens every folder, so the watches start after it.
	for i := 0; i < len(folders) && err == nil; i++ {
		err = t.add(top, folders[i])
	}
	if err != nil {
		t.Close()
		return nil, err
	}
	return t, nil
}

func (t *Tree) add(top, folder string) error {
	descriptor, err := unix.InotifyAddWatch(t.inotify, filepath.Join(top, folder), unix.IN_OPEN)
	t.folders[int32(descriptor)] = folder
	return os.NewSyscallError("inotify_add_watch", err)
}

// Opened returns what was opened since the last call, relative to the top. It fails if the kernel has dropped a record.
func (t *Tree) Opened() (names map[string]bool, err error) {
	names = map[string]bool{}
	buffer := make([]byte, 64<<10)
	for {
		n, readErr := unix.Read(t.inotify, buffer)
		if readErr == unix.EAGAIN {
			return names, err
		}
		if readErr != nil {
			return nil, os.NewSyscallError("read", readErr)
		}
		for records := buffer[:n]; len(records) > 0; {
			var event unix.InotifyEvent
			_, _ = binary.Decode(records, binary.NativeEndian, &event) // the kernel returns only whole records
			end := unix.SizeofInotifyEvent + int(event.Len)
			if event.Mask&unix.IN_OPEN == 0 { // the queue was full, or a folder was removed
				err = errors.New("the record of opened files is incomplete")
			}
			name := bytes.TrimRight(records[unix.SizeofInotifyEvent:end], "\x00")
			names[filepath.Join(t.folders[event.Wd], string(name))] = true
			records = records[end:]
		}
	}
}

// Close ends the watch.
func (t *Tree) Close() { _ = unix.Close(t.inotify) }
