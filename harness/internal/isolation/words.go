package isolation

import (
	"fmt"
	"slices"
)

// describe makes a cycle that of an anomaly, in words.
func (f *finder) describe(a *Anomaly, cycle []link) {
	a.Txns, a.Cycle, a.Because = nil, nil, nil
	for _, l := range cycle {
		a.Txns = append(a.Txns, int(l.from))
		d := f.dependency(l)
		a.Cycle = append(a.Cycle, d)
		a.Because = append(a.Because, d.Text)
	}
	a.Level = f.v.lowest(a.Txns)
}

// dependency says what a link is about, in words. It takes time in proportion to
// the history, and is for the few that are shown.
func (f *finder) dependency(l link) Dependency {
	v := f.v
	d := Dependency{Why: l.kind}
	from, to := v.name(l.from), v.name(l.to)
	if l.kind == RealTime {
		d.Text = fmt.Sprintf("%s had completed, at %d, when %s was invoked, at %d.", from, v.h.Txns[l.from].Completed, to, v.h.Txns[l.to].Invoked)
		return d
	}
	if l.kind == ProcessOrder {
		d.Text = fmt.Sprintf("Process %d ran %s before %s.", v.h.Txns[l.from].Process, from, to)
		return d
	}
	d.Key, d.After = v.key(l.ver), v.value(l.ver)
	key := v.h.KeyName(d.Key)
	list := v.lists[d.Key]
	switch l.kind {
	case WriteRead:
		d.Before = d.After
		switch {
		case list:
			d.Text = fmt.Sprintf("%s appended %s to %s, and %s read it there.", from, v.h.valueName(d.After), key, to)
		case v.deletes(l.ver):
			d.Text = fmt.Sprintf("%s deleted %s, and %s saw that it was gone.", from, key, to)
		default:
			d.Text = fmt.Sprintf("%s wrote %s = %s, and %s read that.", from, key, v.h.valueName(d.After), to)
		}
	case WriteWrite:
		before := f.before(l.ver, func(ver int32) bool { return v.writer(ver) == l.from })
		d.Before = v.value(before)
		if list {
			d.Text = fmt.Sprintf("%s appended %s to %s, and %s appended %s after it.", from, v.h.valueName(d.Before), key, to, v.h.valueName(d.After))
		} else {
			d.Text = fmt.Sprintf("%s %s, and %s %s after that.", from, f.wrote(before), to, f.wrote(l.ver))
		}
	case ReadWrite, PredicateRead:
		read := f.before(l.ver, func(ver int32) bool {
			return slices.ContainsFunc(v.reads, func(o observation) bool { return o.txn == l.from && o.ver == ver })
		})
		d.Before = v.value(read)
		switch {
		case list && d.Before == 0:
			d.Text = fmt.Sprintf("%s read %s when it was empty, without %s, which %s appended.", from, key, v.h.valueName(d.After), to)
		case list:
			d.Text = fmt.Sprintf("%s read %s up to %s, without %s, which %s appended.", from, key, v.h.valueName(d.Before), v.h.valueName(d.After), to)
		case l.kind == PredicateRead:
			d.Text = fmt.Sprintf("%s scanned %s and did not find %s; %s then %s.", from, v.h.Scopes[v.h.Keys[d.Key].Scope-1], key, to, f.wrote(l.ver))
		case d.Before == 0:
			d.Text = fmt.Sprintf("%s read the initial version of %s; %s %s after that.", from, key, to, f.wrote(l.ver))
		case v.deletes(read):
			d.Text = fmt.Sprintf("%s saw that %s was gone; %s %s after that.", from, key, to, f.wrote(l.ver))
		default:
			d.Text = fmt.Sprintf("%s read %s = %s; %s %s after that.", from, key, v.h.valueName(d.Before), to, f.wrote(l.ver))
		}
	}
	return d
}

// before returns a version right before another that a condition holds for.
func (f *finder) before(ver int32, is func(int32) bool) int32 {
	for _, p := range f.v.pairs {
		if p.after == ver && is(p.before) {
			return p.before
		}
	}
	return f.v.initial(f.v.key(ver)) // not reached: the edge was made of such a pair
}

// wrote says what the transaction that wrote a version did, as in "wrote x = 3".
func (f *finder) wrote(ver int32) string {
	key := f.v.h.KeyName(f.v.key(ver))
	switch {
	case f.v.deletes(ver):
		return "deleted " + key
	case f.v.lists[f.v.key(ver)]:
		return fmt.Sprintf("appended %s to %s", f.v.versionName(ver), key)
	}
	return fmt.Sprintf("wrote %s = %s", key, f.v.versionName(ver))
}

// lostUpdates tells of one of the graph's lost updates.
func (f *finder) lostUpdates() {
	all := f.s.g.lost
	if len(all) == 0 {
		return
	}
	l, v := all[0], f.v
	key := v.key(l.ver)
	a := Anomaly{Phenomenon: LostUpdate, Count: len(all), Txns: []int{int(l.later), int(l.first)}}
	a.Level = v.lowest(a.Txns)
	mine := v.latest(l.later, key)
	read := f.dependency(link{from: l.later, to: l.first, ver: l.next, kind: ReadWrite})
	back := Dependency{Why: WriteWrite, Key: key, Before: v.value(l.next), After: v.value(mine)}
	back.Text = fmt.Sprintf("%s %s, and %s %s after that, without having read it.", v.name(l.first), f.wrote(l.next), v.name(l.later), f.wrote(mine))
	if !l.ordered {
		back = Dependency{Why: ReadWrite, Key: key, Before: v.value(l.ver), After: v.value(mine)}
		back.Text = fmt.Sprintf("%s also missed the write of %s, although %[2]s %[3]s.", v.name(l.first), v.name(l.later), f.wrote(mine))
	}
	a.Cycle = []Dependency{read, back}
	a.Because = []string{read.Text, back.Text}
	f.found = append(f.found, a)
}

// latest returns the last version of key that a transaction wrote.
func (x *index) latest(txn int32, key uint32) int32 {
	ops := x.h.Txns[txn].Ops
	for i := len(ops) - 1; i >= 0; i-- {
		if o := &ops[i]; o.Kind.writes() && o.Key == key {
			return x.find(key, o.Value)
		}
	}
	return -1
}
