package variants

import (
	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/variants/hekaton"
	"xidlab/variants/osic"
	"xidlab/variants/pipeline"
)

// SessionsOnly lists the variants that offer only sessions and a horizon. Their managers have the
// type [core.SessionsOnly]. xbench runs them after those of [All].
var SessionsOnly = []Variant{
	{
		Name:    "osic",
		Summary: "model of LeanStore OSIC: a commit log for each worker; sessions only",
		Models:  "LeanStore OSIC",
		Price: Price{
			Snapshot: "reads the clock; the first lookup of a worker's recent version reads that worker's log",
			Blocks:   "a reader waits for a writer that is obtaining its timestamp",
			Order:    "none",
			Memory:   "for each session a log and a cache, both as long as the number of sessions",
			Stale:    "a snapshot is valid only until Release",
		},
		New:   func() core.Manager { return core.SessionsOnly{Design: osic.New()} },
		small: func() core.Manager { return core.SessionsOnly{Design: osic.With(osic.Options{Log: 2, Cache: 1})} },
	},
	{
		Name:    "hekaton",
		Summary: "model of Hekaton: a commit writes its timestamp into its versions; sessions only",
		Models:  "Hekaton",
		Price: Price{
			Snapshot: "reads the clock; a lookup is one comparison, and a commit visits its versions again",
			Blocks:   "a reader waits for a writer that is obtaining its timestamp",
			Order:    "none",
			Memory:   "a slot for each session",
			Stale:    "a snapshot is valid only until Release",
		},
		New: func() core.Manager { return core.SessionsOnly{Design: hekaton.New()} },
	},
	{
		Name:    "pipeline",
		Summary: "commit timestamps without xids, published in order; sessions only",
		Price: Price{
			Snapshot: "reads the latest visible timestamp, and registers it in a table of its processor",
			Blocks:   "readers are lock-free; a commit waits until the earlier commits have written their rows",
			Order:    "none",
			Memory:   "hash tables of the readers' timestamps; a grown table stays until its last reader ends",
			Stale:    "a snapshot is valid only until Release",
			If:       "your rows have commit timestamps and no xids",
		},
		New: func() core.Manager { return core.SessionsOnly{Design: timestamp.Adapt(pipeline.New())} },
		small: func() core.Manager {
			small := pipeline.Options{Shards: 2, Bucket: 1, Share: 2, Spins: 1}
			return core.SessionsOnly{Design: timestamp.Adapt(pipeline.With(small))}
		},
	},
}
