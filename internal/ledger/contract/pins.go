package contract

import "xidlab/core"

// Pins live in the book, under the commit lock, because horizons and prunes read them there.

// Pin implements [core.Pinner].
func (f *Frontend) Pin(x core.Xid) error {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	return f.book.state.Write().pins.Add(x)
}

// Unpin implements [core.Pinner].
func (f *Frontend) Unpin(x core.Xid) {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	s := f.book.state.Write()
	s.pins.Remove(x)
	if s.aborts.Pinned() {
		s.aborts.Unpin(x)
	}
}

// PinCount implements [core.Pinner].
func (f *Frontend) PinCount(x core.Xid) int {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	return f.book.state.Read().pins.Count(x)
}

// OldestPinned implements [core.Pinner].
func (f *Frontend) OldestPinned() (core.Xid, bool) {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	return f.book.state.Read().pins.Oldest()
}
