package workload

import (
	"fmt"
	"math/rand/v2"

	"xidlab/core"
)

const (
	pageRows     = 256
	pagesPerScan = 4
	tablePages   = workingSet / pageRows
)

// A page is some row headers, and what every snapshot of the run must see of them.
type page struct {
	rows [pageRows]core.Version
	want [pageRows]bool
}

// A table belongs to one worker. Its pages are read-only, and may be shared.
type table struct {
	visible [pageRows]bool // answers for the current page
	pages   []page         // their number is a power of two
	_       [128]byte      // keeps the next worker's answers off these cache lines
}

func newTable(row func(i int) (v core.Version, visible bool)) *table {
	return &table{pages: newPages(tablePages, row)}
}

func newPages(n int, row func(i int) (v core.Version, visible bool)) []page {
	pages := make([]page, n)
	for i := range n * pageRows {
		p := &pages[i/pageRows]
		p.rows[i%pageRows], p.want[i%pageRows] = row(i)
	}
	return pages
}

// A pageCheck is core.VisibleBatch or visibleEach.
type pageCheck func(core.Snapshot, []core.Version, []bool) error

func visibleEach(s core.Snapshot, rows []core.Version, visible []bool) error {
	visible = visible[:len(rows)]
	for i, row := range rows {
		visible[i] = core.Visible(s, row.Xmin, row.Xmax)
	}
	return nil
}

// scan takes a snapshot, checks the next pages and verifies every answer. It returns the rows that it has checked,
// which are fewer if the snapshot becomes too old; see [mixWorker.readFresh].
func (w *mixWorker) scan(c *calls, check pageCheck) (rows int) {
	t, snap := w.table, c.m.Snapshot(core.None)
	for range pagesPerScan {
		p := &t.pages[w.at&uint(len(t.pages)-1)]
		w.at++
		if err := check(snap, p.rows[:], t.visible[:]); err != nil && w.run.mayRefuse(err) {
			return rows
		} else if err != nil {
			w.broken("visibility of rows finished before the run: %w", err)
		} else if t.visible != p.want {
			i := 0
			for t.visible[i] == p.want[i] {
				i++
			}
			w.broken("row with xmin %d and xmax %d: visible is %v, want %v", p.rows[i].Xmin, p.rows[i].Xmax, t.visible[i], p.want[i])
		}
		rows += pageRows
	}
	return rows
}

func scan() *Mix {
	const deletedOneIn = 8
	return &Mix{
		name: "scan",
		summary: fmt.Sprintf("table scans: Begin, Commit, Snapshot, then VisibleBatch on %d pages of %d rows, 1 row in %d with an xmax (%d active, %d aborted xids)",
			pagesPerScan, pageRows, deletedOneIn, youngActive, youngAbort),
		unit:    "row",
		prepare: decideSome,
		equip: func(r *mixRun, w *mixWorker, rng *rand.Rand) {
			w.table = newTable(func(int) (core.Version, bool) {
				creator, deleter := r.young[rng.IntN(len(r.young))], decided{}
				if rng.IntN(2) == 0 {
					creator = decided{r.old[rng.IntN(len(r.old))], true}
				}
				if rng.IntN(deletedOneIn) == 0 {
					deleter = r.young[rng.IntN(len(r.young))]
				}
				return core.Version{Xmin: creator.xid, Xmax: deleter.xid}, creator.committed && !deleter.committed
			})
		},
		step: func(w *mixWorker, c *calls, _ *Sampler) int {
			x := c.m.Begin() // so that no snapshot is a cached one
			w.committed(x, c.m.Commit(x))
			return w.scan(c, core.VisibleBatch)
		},
	}
}

func visible(active int) *Mix { return recentRows("visible", "Visible", visibleEach, active) }

func visibleBatch(active int) *Mix {
	return recentRows("visible-batch", "VisibleBatch", core.VisibleBatch, active)
}

// recentRows checks undeleted rows whose creators are the last workingSet transactions.
func recentRows(family, function string, check pageCheck, active int) *Mix {
	const history = 10_000 // no multiple of workingSet, so the rows straddle any aligned segment
	return &Mix{
		name: fmt.Sprintf("%s/active=%d", family, active),
		summary: fmt.Sprintf("%s on rows with no xmax and a random xmin among the last %d of %d xids, %d of them open; a new Snapshot every %d rows",
			function, workingSet, history, active, pagesPerScan*pageRows),
		unit: "row",
		prepare: func(r *mixRun, rng *rand.Rand) error {
			if err := NeedOpen(r.m, active+1); err != nil {
				return err
			}
			for range history - workingSet {
				if err := r.m.Commit(r.m.Begin()); err != nil {
					return err
				}
			}
			for _, rank := range rng.Perm(workingSet) {
				d := decided{r.m.Begin(), rank >= active}
				r.young = append(r.young, d)
				if !d.committed {
					r.idle = append(r.idle, d.xid)
				} else if err := r.m.Commit(d.xid); err != nil {
					return err
				}
			}
			return nil
		},
		equip: func(r *mixRun, w *mixWorker, rng *rand.Rand) {
			order := rng.Perm(workingSet)
			w.table = newTable(func(i int) (core.Version, bool) {
				d := r.young[order[i]]
				return core.Version{Xmin: d.xid}, d.committed
			})
		},
		step: func(w *mixWorker, c *calls, _ *Sampler) int { return w.scan(c, check) },
	}
}

// oldRows checks undeleted rows whose creators are spread over a long history. The unpruned
// aborts keep a snapshot's low bound near the start, so nearly every row needs a lookup.
func oldRows() *Mix { return oldRowsOver(1_000_000) }

func oldRowsOver(fullHistory int) *Mix {
	const (
		// Recording and checking the full setup would leave xbench check no time for the workers.
		recordedHistory = 40_000
		abortedOneIn    = 100
		pages           = 256 // enough rows to touch almost every cache line of a bitmap of the history
	)
	return &Mix{
		name: "old-rows",
		summary: fmt.Sprintf("Visible on rows with no xmax and a random xmin among %d finished xids, 1 in %d aborted and not pruned; a new Snapshot every %d rows",
			fullHistory, abortedOneIn, pagesPerScan*pageRows),
		unit: "row",
		prepare: func(r *mixRun, rng *rand.Rand) error {
			history := fullHistory
			if _, recorded := r.m.(PerWorker); recorded {
				history = recordedHistory
			}
			creators := make([]decided, history)
			for i := range creators {
				creators[i].committed = i >= history/abortedOneIn
			}
			rng.Shuffle(history, func(i, j int) { creators[i], creators[j] = creators[j], creators[i] })
			for i := range creators {
				d, finish := &creators[i], r.m.Commit
				if d.xid = r.m.Begin(); !d.committed {
					finish = r.m.Rollback
				}
				if err := finish(d.xid); err != nil {
					return err
				}
			}
			r.pages = newPages(pages, func(int) (core.Version, bool) {
				d := creators[rng.IntN(history)]
				return core.Version{Xmin: d.xid}, d.committed
			})
			return nil
		},
		equip: func(r *mixRun, w *mixWorker, rng *rand.Rand) {
			w.table, w.at = &table{pages: r.pages}, rng.UintN(pages)
		},
		step: func(w *mixWorker, c *calls, _ *Sampler) int { return w.scan(c, visibleEach) },
	}
}
