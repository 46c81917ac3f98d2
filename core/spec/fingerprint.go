package spec

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"xidlab/core"
)

// Fingerprint appends to buf an encoding of the state that determines all future
// results of m and of its snapshots snaps. Two managers with equal fingerprints
// (with snapshots in the same order) behave identically from then on, so a
// search needs to continue from only one. Managers that differ only in history
// that can no longer be observed usually have equal fingerprints.
//
// Instants are only ever compared with those of snapshots and prunes, so each
// instant is encoded as the number of snapshots and prunes that precede it.
func (m *Manager) Fingerprint(buf []byte, snaps ...core.Snapshot) []byte {
	readers := make([]uint64, 0, 16)
	for _, s := range snaps {
		if v, ok := m.own(s); ok {
			readers = append(readers, v.at)
		}
	}
	for _, v := range m.guards {
		readers = append(readers, v.at)
	}
	for v := range m.firsts {
		readers = append(readers, v.at)
	}
	for _, p := range m.deferred {
		readers = append(readers, p.at)
	}
	slices.Sort(readers)
	readers = slices.Compact(readers)
	put := func(n uint64) { buf = binary.AppendUvarint(buf, n) }
	instant := func(at uint64) {
		if at == 0 {
			put(0)
			return
		}
		rank, _ := slices.BinarySearch(readers, at)
		put(uint64(rank) + 1)
	}

	put(uint64(m.next))
	put(uint64(m.answered))
	put(uint64(m.floor))
	put(uint64(m.reached))
	put(uint64(len(m.txs))) // m.forgot is an instant of theirs
	for _, x := range slices.Sorted(maps.Keys(m.txs)) {
		t := m.txs[x]
		put(uint64(x))
		instant(t.began)
		instant(t.ended)
		instant(t.committed)
		if t.first != nil && t.ended == 0 {
			instant(t.first.at)
		} else {
			instant(0)
		}
		if t.aborted {
			put(1)
		} else {
			put(0)
		}
	}
	put(uint64(len(m.observed)))
	for _, g := range m.observed {
		put(uint64(g.from))
		put(uint64(g.to))
		instant(g.at)
	}
	put(uint64(len(m.givenUp)))
	for _, x := range slices.Sorted(maps.Keys(m.givenUp)) {
		put(uint64(x))
		instant(m.givenUp[x])
	}
	put(uint64(len(m.pins)))
	for _, x := range slices.Sorted(maps.Keys(m.pins)) {
		put(uint64(x))
		put(uint64(m.pins[x]))
	}
	put(uint64(len(m.guards)))
	held := make([]uint64, 0, 8)
	for _, v := range m.guards {
		held = append(held, v.at)
	}
	slices.Sort(held)
	for _, at := range held {
		instant(at)
	}
	put(uint64(len(m.deferred)))
	for _, p := range m.deferred {
		put(uint64(p.below))
		instant(p.at)
	}
	for _, s := range snaps {
		if v, ok := m.own(s); ok {
			_, owner, _, high, _ := s.Parts()
			put(uint64(owner))
			put(uint64(high))
			instant(v.at)
			if v.held() {
				put(1 + uint64(v.holder.xid))
			} else if m.mayHaveCollapsed(v) {
				put(1)
			} else {
				put(0)
			}
		} else {
			instant(0)
		}
	}
	return m.fingerprintSerial(buf, instant)
}

// fingerprintSerial appends what decides the answers of the serializable
// operations. If none is registered, what was does not matter any more. The
// instants of snapshots and commits are compared with each other, and with those
// of readers if the snapshot is still protected; eras with each other, and with
// the present one.
func (m *Manager) fingerprintSerial(buf []byte, instant func(uint64)) []byte {
	put := func(n uint64) { buf = binary.AppendUvarint(buf, n) }
	put(uint64(len(m.lingering)))
	for _, x := range slices.Sorted(maps.Keys(m.lingering)) {
		put(uint64(x))
		instant(m.lingering[x].v.at)
	}
	var active uint64
	instants := make([]uint64, 0, 16)
	eras := []uint64{m.registered}
	for _, t := range m.serials {
		if t.committed == 0 {
			active++
		}
		instants = append(instants, t.v.at, t.committed)
		eras = append(eras, t.era)
	}
	if put(active); active == 0 {
		return buf
	}
	slices.Sort(instants)
	slices.Sort(eras)
	eras = slices.Compact(eras)
	rank := func(of []uint64, n uint64) {
		i, _ := slices.BinarySearch(of, n)
		put(uint64(i))
	}
	keys := func(names []string) {
		slices.Sort(names)
		put(uint64(len(names)))
		for _, name := range names {
			put(uint64(len(name)))
			buf = append(buf, name...)
		}
	}
	rank(eras, m.registered)
	for _, x := range slices.Sorted(maps.Keys(m.serials)) {
		t := m.serials[x]
		put(uint64(x))
		rank(instants, t.v.at)
		rank(instants, t.committed)
		rank(eras, t.era)
		instant(t.v.at)
		var reads, writes []string
		for k := range t.reads {
			reads = append(reads, fmt.Sprintf("%T%v", k, k))
		}
		for k := range t.writes {
			writes = append(writes, fmt.Sprintf("%T%v", k, k))
		}
		keys(reads)
		keys(writes)
	}
	return buf
}
