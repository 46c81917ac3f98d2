//go:build !unix

package experiment

// lock does nothing on this system: do not run two gates in one working tree.
func lock(file string) (unlock func(), err error) { return func() {}, nil }
