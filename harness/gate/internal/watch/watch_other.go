//go:build !linux

package watch

import "errors"

// A Tree cannot be watched on this system.
type Tree struct{ Links []string }

// New fails on this system.
func New(string) (*Tree, error) { return nil, errors.ErrUnsupported }

// Opened fails on this system.
func (*Tree) Opened() (map[string]bool, error) { return nil, errors.ErrUnsupported }

// Close does nothing on this system.
func (*Tree) Close() {}
