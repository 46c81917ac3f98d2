package readview

import "slices"

// enlist obtains a commit number and enters the serialisation list. InnoDB purges undo
// logs by these numbers; the model maintains them for their cost only.
func (m *Manager) enlist() uint64 {
	m.serialisationMutex.Lock()
	no := m.nextNo.Add(1) - 1
	committers := m.committers.Write()
	*committers = append(*committers, no)
	if len(*committers) == 1 {
		m.minNo.Store(no)
	}
	m.serialisationMutex.Unlock()
	return no
}

// delist leaves the serialisation list and publishes its new minimum.
func (m *Manager) delist(no uint64) {
	m.serialisationMutex.Lock()
	committers := m.committers.Write()
	remove(committers, slices.Index(*committers, no))
	if len(*committers) > 0 {
		m.minNo.Store((*committers)[0])
	} else {
		m.minNo.Store(m.nextNo.Load())
	}
	m.serialisationMutex.Unlock()
}
