//go:build !sim && !race

package atomic

import "unsafe"

// StorePlain stores v in a without the barrier of an atomic store. Other threads see
// plain stores untorn and in program order, at the latest when the caller's next atomic
// store, read-modify-write or lock operation takes effect. The caller's later loads may
// overtake them.
//
// The Go memory model does not promise this. It rests on amd64's total store order, and on
// the compiler not moving a store across an atomic operation. The explorer checks
// callers against that model; other processors and the race detector get an atomic store.
func StorePlain(a *Uint64, v uint64) {
	*(*uint64)(unsafe.Pointer(a)) = v
	a.Load() // the compiler would otherwise delete this store if another one to a follows
}
