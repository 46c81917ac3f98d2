//go:build !linux

package fileuse

import "errors"

// A Watcher is available only on Linux.
type Watcher struct{}

// Watch returns an error.
func (Trees) Watch(string) (*Watcher, error) {
	return nil, errors.New("only Linux reports which files are opened")
}

// During runs f.
func (*Watcher) During(f func()) (opened []string, complete bool) {
	f()
	return nil, false
}

// Close does nothing.
func (*Watcher) Close() {}
