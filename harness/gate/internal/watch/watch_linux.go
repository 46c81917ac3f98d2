package watch

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"xidlab/harness/gate/internal/host"

	"golang.org/x/sys/unix"
)

// A Tree records which files and folders below its top are opened, by any process.
type Tree struct {
	top     string
	links   []string // the symbolic links, relative to the top
	inotify int
	folders map[int32]string    // by watch descriptor, which may also stand for the target of a link
	aliases map[string][]string // the followed links, by their targets in the tree
}

// newTree starts to watch the folders that exist below top.
func newTree(top string) (*Tree, error) {
	inotify, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("inotify_init1", err)
	}
	t := &Tree{top: host.Resolved(top), inotify: inotify, aliases: map[string][]string{}, folders: map[int32]string{}}
	var folders []string
	err = fs.WalkDir(os.DirFS(top), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			folders = append(folders, name)
		case entry.Type() == fs.ModeSymlink:
			t.links = append(t.links, name)
		}
		return nil
	})
	// The walk opens every folder, so the watches start after it.
	for i := 0; i < len(folders) && err == nil; i++ {
		err = t.add(folders[i])
	}
	if err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *Tree) add(folder string) error {
	descriptor, err := unix.InotifyAddWatch(t.inotify, filepath.Join(t.top, folder), unix.IN_OPEN)
	t.folders[int32(descriptor)] = folder
	return os.NewSyscallError("inotify_add_watch", err)
}

// follow makes a link count as opened whenever its target is, or a file below that. The kernel records only the target.
func (t *Tree) follow(link string) error {
	target, err := filepath.EvalSymlinks(filepath.Join(t.top, link))
	if err != nil {
		return nil // nothing can be opened through it
	}
	if at, inside := host.Below(t.top, target); inside {
		t.aliases[at] = append(t.aliases[at], link)
		return nil
	}
	if info, err := os.Stat(target); err != nil || info.IsDir() {
		return fmt.Errorf("the link %s differs between the sides, and leads to a folder outside the repository", link)
	}
	return t.add(link)
}

// record adds a name, and the followed links through which it may have been opened.
func (t *Tree) record(name string, names map[string]bool) {
	names[name] = true
	for at := name; ; at = filepath.Dir(at) {
		for _, link := range t.aliases[at] {
			names[link] = true
		}
		if at == "." {
			return
		}
	}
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
			t.record(filepath.Join(".", t.folders[event.Wd], string(name)), names)
			records = records[end:]
		}
	}
}

func (t *Tree) close() { _ = unix.Close(t.inotify) }
