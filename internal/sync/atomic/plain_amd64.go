//go:build !sim && !race

package atomic

import "unsafe"

// StorePlain stores v in a without the barrier of an atomic store. Other threads see
// plain stores untorn and in program order, at the latest when the caller's next atomic
// store, read-modify-write or lock operation takes effect. The caller's later loads may
// overtake them.
//
// The Go memory model does not promise this. It rests on amd64's total store order, and on the atomic load below.
// The compiler keeps every atomic load, and completes all earlier stores before it. So it cannot delete the store,
// merge it with another one, or move it past a later one. The tests in internal/test/integration/compiled check
// the machine code of every caller. The model checker checks the callers against total store order. Other processors
// and the race detector get an atomic store.
//
// A package may call StorePlain only if atomic stores would slow one of the default workloads down by 3 % or more.
func StorePlain(a *Uint64, v uint64) {
	*(*uint64)(unsafe.Pointer(a)) = v
	idle.word.Load()
}

// Nothing writes idle, so each CPU keeps its cache line. A load of a itself is slower if other threads read a.
// The compiler cannot rule out that a points to this word.
var idle struct {
	_    [128]byte
	word Uint64
	_    [128]byte
}
