//go:build !sim

package sync

import _ "unsafe" // for go:linkname

// Processor returns a number below n, a power of two: the id of the caller's P, modulo n.
// Unlike [Local], it differs between running goroutines if n is at least GOMAXPROCS, but
// it costs two calls. It is only a hint, because the goroutine may move to another P.
// Under the sim tag it is any number, as Local is.
func Processor(n int) int {
	id := procPin()
	procUnpin()
	return id & (n - 1)
}

// The runtime keeps these two available to other packages: see go.dev/issue/67401.

//go:linkname procPin runtime.procPin
func procPin() int

//go:linkname procUnpin runtime.procUnpin
func procUnpin()
