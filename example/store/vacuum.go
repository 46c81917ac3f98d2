package store

import (
	"maps"
	"slices"

	"xidlab/core"
)

// Vacuum frees the versions and aborts that nobody needs, in the steps of [core.Vacuum]. Call it regularly.
func (e *engine) Vacuum() {
	horizon, _ := e.m.OldestRequired()
	for i := range e.shards {
		e.shards[i].vacuum(e.m, horizon)
	}
	e.m.PruneAborted(horizon) // A newer horizon could pass a transaction that aborted after the visit of its rows.
}

func (sh *shard) vacuum(m core.Manager, horizon core.Xid) {
	sh.latch.Lock()
	defer sh.latch.Unlock()
	sh.peak = max(sh.peak, len(sh.rows))
	for key, row := range sh.rows {
		kept := row[:0]
		for _, v := range row {
			switch core.Vacuum(m, v.Version, horizon) {
			case core.Keep:
				kept = append(kept, v)
			case core.ClearDeleter:
				kept = append(kept, version{Xmin: v.Xmin, Xmax: core.None, value: v.value})
			}
		}
		switch {
		case len(kept) == 0:
			delete(sh.rows, key)
		case len(kept) < len(row):
			sh.rows[key] = slices.Clone(kept)
		}
	}
	if len(sh.rows) < sh.peak/4 { // A map keeps the memory of its deleted keys.
		sh.rows = maps.Collect(maps.All(sh.rows))
		sh.peak = len(sh.rows)
	}
}
