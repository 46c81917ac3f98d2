//go:build !linux

package watch

import "errors"

// A Tree cannot be watched on this system.
type Tree struct{ links []string }

var errUnsupported = errors.New("that needs Linux")

func newTree(string) (*Tree, error) { return nil, errUnsupported }
func (*Tree) follow(string) error   { return errUnsupported }
func (*Tree) close()                {}

// Opened fails on this system.
func (*Tree) Opened() (map[string]bool, error) { return nil, errUnsupported }
