package levels_test

import (
	"errors"
	"testing"

	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/test/idletest"
	"xidlab/variants"
)

// The store undoes aborts and writes stamps back. Run also checks that the last vacuum leaves one version of each value.
func TestSessionsOnly(t *testing.T) {
	for _, v := range variants.SessionsOnly {
		for _, w := range levels.Workloads {
			for _, level := range []mvcc.Level{mvcc.ReadCommitted, mvcc.Snapshot, mvcc.Serializable} {
				for _, mode := range modes {
					m := v.Small()
					r, err := levels.Run(m, levels.Config{Workload: w, Level: level, Txns: 200, Vacuum: 4,
						Parallel: mode.parallel, Hints: mode.hints})
					if level == mvcc.Serializable || w.Name == "names" || w.Name == "savepoints" {
						if !errors.Is(err, errors.ErrUnsupported) {
							t.Errorf("%s, %s at %v: got %v, want ErrUnsupported", v.Name, w.Name, level, err)
						}
						continue
					}
					if err == nil {
						_, err = judge(r)
						err = errors.Join(err, idletest.Check(m))
					}
					if err != nil || r.Committed == 0 {
						t.Errorf("%s, %s at %v: %v", v.Name, w.Name, level, err)
					}
				}
			}
		}
	}
}
