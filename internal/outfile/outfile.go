// Package outfile writes the files that a user names, or that lie in a folder which a user names. It has one rule: an
// output never changes a file of another kind. A [Kind] recognises its files by their content.
//
// A command calls [Kind.Check] before its work, so that it refuses early. Each method that changes a file checks again.
//
//   - A missing or empty file is of every kind.
//   - A symbolic link stands for its target, and remains a link.
//   - A terminal, a pipe, the null device and /dev/stdout are streams. They are written in place, and never read.
//   - A folder, a disk, an unreadable file and a compressed copy are of no kind.
package outfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"xidlab/internal/atomicfile"
	"xidlab/internal/exit"
)

// A Kind is what one output writes, in this release and in all earlier ones.
type Kind struct {
	name string // with its article
	has  func(*content) bool
}

// headSize limits what is read to recognise a file.
const headSize = 1 << 20

// A content is a regular file that is not empty.
type content struct {
	path string
	head []byte // the first headSize bytes, without a byte order mark of UTF-8
	all  *io.SectionReader
}

// Check returns a usage error if the output at path would change a file of another kind, or one of the inputs. It
// accepts "", which names no output. It also accepts a path that cannot be reached, because writing reports that.
func (k Kind) Check(path string, inputs ...string) error {
	info, err := os.Stat(path)
	if err != nil || isStream(path) {
		return nil
	}
	for _, input := range inputs {
		other, err := os.Stat(input)
		if err == nil && os.SameFile(info, other) {
			return refusal(path, "an input of this command")
		}
	}
	if info.IsDir() {
		return refusal(path, "a folder")
	}
	if !info.Mode().IsRegular() {
		return refusal(path, "a disk or a socket")
	}
	if info.Size() == 0 {
		return nil
	}
	same, err := k.recognises(path, info.Size())
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return refusal(path, fmt.Sprintf("a file that cannot be read (%v)", failed.Err))
	}
	if !same {
		return refusal(path, "a file that is not "+k.name)
	}
	return nil
}

func refusal(path, what string) error {
	return exit.UsageError(fmt.Errorf("the output %q would change %s: write to another place, or move that away", path, what))
}

func (k Kind) recognises(path string, size int64) (bool, error) {
	f, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, headSize))
	if err != nil {
		return false, err
	}
	head = bytes.TrimPrefix(head, []byte("\uFEFF"))
	return k.has(&content{path, head, io.NewSectionReader(f, 0, size)}), nil
}

// Write replaces the file atomically. After an error the file is unchanged.
func (k Kind) Write(path string, data []byte) error {
	return k.WritePerm(path, 0o644, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// Replace is [Kind.Write] for the bytes that write produces.
func (k Kind) Replace(path string, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	return k.Write(path, b.Bytes())
}

// Create is [Kind.Replace], but also creates missing folders.
func (k Kind) Create(path string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return k.Replace(path, write)
}

// WritePerm is [Kind.Write] for a file with the permissions perm, whose content may be too large to be held in memory.
// w is not buffered.
func (k Kind) WritePerm(path string, perm fs.FileMode, write func(w io.Writer) error) error {
	if isStream(path) {
		w, err := k.Append(path)
		if err != nil {
			return err
		}
		return errors.Join(write(w), w.Close())
	}
	if err := k.Check(path); err != nil {
		return err
	}
	return atomicfile.WritePerm(target(path), perm, write)
}

// Append opens the file for writing at its end, and creates it if it is missing.
func (k Kind) Append(path string) (io.WriteCloser, error) {
	if f := standardStream(path); f != nil {
		return leftOpen{f}, nil
	}
	if err := k.Check(path); err != nil {
		return nil, err
	}
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
}

// Read returns what earlier commands have written to the file. That is nothing for a missing file or a stream.
func (k Kind) Read(path string) ([]byte, error) {
	if err := k.Check(path); err != nil || isStream(path) {
		return nil, err
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return data, err
}

// Truncate cuts the file to size bytes. It leaves a stream alone.
func (k Kind) Truncate(path string, size int) error {
	if err := k.Check(path); err != nil || isStream(path) {
		return err
	}
	return os.Truncate(path, int64(size))
}

// Remove removes the file if it is of this kind and not empty. It leaves anything else, without an error.
func (k Kind) Remove(path string) error {
	info, err := os.Stat(path)
	if err != nil || info.Size() == 0 || isStream(path) || k.Check(path) != nil {
		return nil
	}
	return os.Remove(target(path))
}
