package pglog

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"xidlab/internal/spill"
)

// A process is what the reader remembers of one session id or, where the log shows none, of one
// process id. The server reuses process ids, so a process may hold several sessions.
type process struct {
	prepared map[string]preparedStatement
	readOnly bool // PREPARE changes nothing
}

// A connection is the session of a client.
type connection struct {
	name     string
	database uint32
	records  int
}

// connections has the sessions of all clients.
type connections struct {
	list        *spill.Queue[connection]
	records     *spill.Queue[record] // of one connection after the other, each in its order
	n, nRecords int

	// These describe the connections whose statements name tables.
	databases  map[string]bool
	noDatabase Note
}

// databaseOf returns the database of e's session, if e shows it.
func databaseOf(e *entry) string {
	if e.database != "" && e.database != "[unknown]" {
		return e.database
	}
	if !hasAnyPrefix(e.message, []string{"connection authorized: ", "disconnection: "}) {
		return ""
	}
	_, name, _ := strings.Cut(e.message, " database=")
	for _, next := range []string{" host=", " application_name=", " SSL ", " GSS "} {
		name, _, _ = strings.Cut(name, next)
	}
	return name
}

func (im *importer) utc(m mark) time.Duration { return m.at - im.zones.list[m.zone].offset }

// byProcess sorts the records by process, and then by their place in the log. It converts their
// times to UTC, and numbers them as if the files had been given in the order of time.
func (im *importer) byProcess(m *meter) (*spill.Sorter[record], error) {
	im.zones.resolve(im.notes)
	shift, err := im.orderFiles()
	if err != nil {
		return nil, err
	}
	adjust := func(r *record) (keep bool) {
		f := im.fileOf(r.seq)
		keep = r.seq >= f.from+f.shared
		r.at, r.seq = im.utc(r.mark()), r.seq+shift(r.seq)
		return keep
	}
	restarts := im.restarts[:0]
	for _, r := range im.restarts {
		if adjust(&r) {
			restarts = append(restarts, r)
		}
	}
	slices.SortFunc(restarts, func(a, b record) int { return cmp.Compare(a.seq, b.seq) })
	im.restarts = restarts
	sorted := spill.NewSorter(im.store, im.recordFields)
	for r := range im.records.Drain() {
		if m.add(1); adjust(&r) {
			sorted.Add(spill.Key{int64(r.process), int64(r.seq)}, r)
		}
	}
	return sorted, nil
}

// connections splits the records into the sessions of clients.
func (im *importer) connections() (*connections, error) {
	m := &meter{progress: im.progress, stage: "sorting", total: 2 * int64(im.nRecords)}
	sorted, err := im.byProcess(m)
	if err != nil {
		return nil, err
	}
	all := &connections{list: spill.NewQueue(im.store, connectionFields), records: spill.NewQueue(im.store, im.recordFields), databases: map[string]bool{}}
	for r, ok := sorted.Next(); ok; {
		process, n := r.process, 0
		for ok && r.process == process {
			c := candidate{records: spill.NewQueue(im.store, im.recordFields), restart: im.restartAfter(r.seq)}
			for ok && r.process == process && c.add(r) {
				m.add(1)
				if r, ok = sorted.Next(); ok && r.process == process && r.precedes(&c.last) {
					im.notes.add(disorder, 1, r.pos)
				}
			}
			if !c.client {
				im.notes.add(otherBackend, c.failures.Count, c.failures.first) // the others are counted
				continue
			}
			name := im.processes.name(process)
			if n++; n > 1 {
				name = fmt.Sprintf("%s#%d", name, n)
			}
			recs, err := im.order(name, &c)
			if err != nil {
				return nil, err
			}
			all.add(name, recs, im.databases)
		}
	}
	return all, nil
}

// precedes reports whether r is older than the record before it in its process, and will not be
// sorted by its line number.
func (r *record) precedes(before *record) bool {
	return (r.byPid || r.line == 0) && r.at < before.at ||
		r.byPid && r.at == before.at && r.line != 0 && r.line < before.line && r.kind != rConnect && before.kind != rEnd
}

func (all *connections) add(name string, recs iter.Seq[record], databases []string) {
	c := connection{name: name}
	var tables Note
	for r := range recs {
		all.records.Add(r)
		if c.records, c.database = c.records+1, cmp.Or(c.database, r.database); r.namesTables {
			tables.count(r.pos)
		}
	}
	all.list.Add(c)
	all.n, all.nRecords = all.n+1, all.nRecords+c.records
	switch {
	case tables.Count == 0:
	case c.database != 0:
		all.databases[databases[c.database]] = true
	default:
		all.noDatabase.count(tables.first)
	}
}

// restartAfter returns the first stop or start of the server after the record seq, or nil.
func (im *importer) restartAfter(seq int) *record {
	i, _ := slices.BinarySearchFunc(im.restarts, seq, func(r record, seq int) int { return cmp.Compare(r.seq, seq) })
	if i == len(im.restarts) {
		return nil
	}
	return &im.restarts[i]
}

// A candidate collects the records of one session, which may not be a client's.
type candidate struct {
	records *spill.Queue[record]
	n       int
	last    record
	restart *record // the first after the session's start, or nil

	database             uint32
	ended, client        bool
	unnumbered, unsorted bool // by line number
	failures             Note
}

// add takes the next record of the process, unless that starts another session.
func (c *candidate) add(r record) bool {
	moved := c.database != 0 && r.database != 0 && r.database != c.database
	if r.byPid && c.n > 0 && (r.kind == rConnect || moved || r.line != 0 && r.line <= c.last.line ||
		r.kind == rStatement && (c.ended || c.restart != nil && c.restart.seq < r.seq)) {
		return false
	}
	c.records.Add(r)
	c.ended, c.database, c.client = c.ended || r.kind == rEnd, cmp.Or(c.database, r.database), c.client || r.client
	c.unnumbered, c.unsorted = c.unnumbered || r.line == 0, c.unsorted || r.line <= c.last.line
	if c.n, c.last = c.n+1, r; r.kind == rError || r.kind == rEnd {
		c.failures.count(r.pos)
	}
	return true
}

// order sorts the records of a session by their line numbers and looks for gaps.
func (im *importer) order(name string, c *candidate) (iter.Seq[record], error) {
	recs := c.records.Drain()
	if c.unnumbered {
		return func(yield func(record) bool) {
			first, ok := c.records.Next()
			if first.afterGap = first.kind != rConnect; ok && yield(first) {
				recs(yield)
			}
		}, nil
	}
	if c.unsorted {
		recs = im.sorted(recs, func(r record) spill.Key { return spill.Key{int64(r.line), int64(r.at)} })
	}
	checked, repeated := spill.NewQueue(im.store, im.recordFields), false
	var a record
	for b := range recs {
		switch next := a.line + uint64(a.extra) + 1; {
		case a.line == 0 && b.line > 1:
			b.afterGap = true
			im.notes.add(LateStart, 1, b.pos)
		case a.line == b.line && (a.text != b.text || b.at-a.at >= time.Second):
			repeated = true
			im.notes.add(repeatedLines, 1, b.pos)
		case a.line == b.line:
			return nil, &logError{b.pos, fmt.Errorf("%w log: line %d of session %s already appeared at %v; was a file given twice?", errDamaged, b.line, name, a.pos)}
		case b.line > next:
			b.afterGap = true
			im.notes.add(MissingLines, int(min(b.line-next, math.MaxInt32)), b.pos)
		}
		checked.Add(b)
		a = b
	}
	if repeated {
		return im.sorted(checked.Drain(), func(r record) spill.Key { return spill.Key{int64(r.seq)} }), nil
	}
	return checked.Drain(), nil
}

func (im *importer) sorted(recs iter.Seq[record], key func(record) spill.Key) iter.Seq[record] {
	sorter := spill.NewSorter(im.store, im.recordFields)
	for r := range recs {
		sorter.Add(key(r), r)
	}
	return sorter.Drain()
}
