package ssi

// oldest returns a CSN up to which no transaction, active or future, needs a record. The caller
// passes a limit that every future snapshot has reached. If the result would be below need, oldest
// stops early and returns the previous horizon.
//
// The buckets are read after the limit was reached. A transaction that is registered by then is
// covered by its bucket's word. One that registers later also takes its snapshot later.
func (k *Tracker) oldest(limit, need uint64) uint64 {
	h := k.horizon.Load()
	for i := range k.buckets {
		switch at := k.buckets[i].oldest.Load(); {
		case at == empty:
		case at < need+firstAt: // this includes registering
			return h
		default:
			limit = min(limit, at-firstAt)
		}
	}
	for h < limit && !k.horizon.CompareAndSwap(h, limit) {
		h = k.horizon.Load()
	}
	return max(h, limit)
}

// resized records that the ring of s, which had the given capacity, was replaced. If the rings have
// grown beyond their slack, it schedules a trim.
func (k *Tracker) resized(s *shelf, from int) {
	change := int64(s.size() - max(from, k.sizes.cold))
	if change != 0 && k.excess.Add(change) > k.sizes.slack {
		k.trimAt.CompareAndSwap(0, s.last)
	}
}

// trim shrinks the rings after a burst. A transaction with the snapshot at calls it after it
// has ended, with no lock held.
//
// A ring resizes itself only when it gets new records, so an unused ring would stay large. Growth
// therefore sets k.trimAt to the current CSN. The last transaction with an older snapshot visits every
// ring when it ends. A ring that stays large has at least an eighth of its capacity in use. These records
// pay for the next visit, which comes only after all of them have become obsolete.
func (k *Tracker) trim(at uint64) {
	for range 2 { // the first pass finds the newest CSN, up to which the second can free records
		due := k.trimAt.Load()
		if due == 0 || at >= due && k.horizon.Load() < due {
			return
		}
		h := k.oldest(due, due)
		if h < due || !k.trimAt.CompareAndSwap(due, 0) {
			return
		}
		k.eachShelf(func(c *shelfCell) {
			if s := c.Write(); s.size() > k.sizes.cold {
				due = max(due, s.last)
				if need := s.live(h) + 1; 8*need < s.size() || need == 1 {
					s.resize(k, max(2*need, k.sizes.cold), h)
				}
			}
		})
		if k.excess.Load() > k.sizes.slack {
			k.trimAt.CompareAndSwap(0, due)
			k.oldest(due, 0) // if no older transaction is left, the horizon now shows that the trim is due
		}
	}
}

// eachShelf calls visit for every shelf, with the locks that a writer needs.
func (k *Tracker) eachShelf(visit func(*shelfCell)) {
	locked := func(from, to int, c *shelfCell) {
		for i := from; i < to && !k.unlocked; i++ {
			k.mutex(i).Lock()
		}
		visit(c)
		for i := from; i < to && !k.unlocked; i++ {
			k.mutex(i).Unlock()
		}
	}
	for i := range k.stripes {
		locked(i, i+1, &k.stripes[i].writers)
	}
	for i := range k.groups {
		locked(i*k.sizes.stripes, (i+1)*k.sizes.stripes, &k.groups[i].readers)
	}
	for i := range k.parts {
		locked(len(k.stripes)+i, len(k.stripes)+i+1, &k.parts[i].marks)
	}
}
