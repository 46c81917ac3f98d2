//go:build sim

package levels_test

import (
	"errors"
	"fmt"
	"testing"

	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants"
)

// TestFaults: the store's mistakes show in its histories, or break it.
func TestFaults(t *testing.T) {
	if !mutationtest.Inside(t, "../../mvcc", "../../mvcc/mvcc.mutants") {
		return
	}
	for _, c := range []struct {
		fault fault.Fault
		level mvcc.Level
	}{
		{"store/last-committer-wins", mvcc.Snapshot},
		{"store/vacuum-by-peek-next", mvcc.Snapshot},
		{"store/vacuum-ignores-guards", mvcc.Snapshot},
		{"store/keeps-aborted-deleters", mvcc.Snapshot},
		{"store/keeps-savepoint", mvcc.ReadCommitted},
		{"store/savepoints-left-behind", mvcc.ReadCommitted},
		{"store/unique-by-snapshot", mvcc.ReadCommitted},
		{"store/scan-unrecorded", mvcc.Serializable},
		{"store/write-undeclared", mvcc.Serializable},
		{"store/deletion-unread", mvcc.Serializable},
	} {
		for _, v := range serializers(t) {
			if err := wrong(v, c.fault, c.level); err == nil {
				t.Errorf("%s survives on %s", c.fault, v.Name)
			} else {
				t.Logf("%s on %s: %.300v", c.fault, v.Name, err)
			}
		}
	}
	osic, hekaton := variants.SessionsOnly[0], variants.SessionsOnly[1]
	for _, c := range []struct {
		fault fault.Fault
		v     variants.Variant
	}{
		{"store/keeps-aborted-marks", osic},
		{"store/deleter-unstamped", hekaton},
		{"store/stamps-only-two-versions", hekaton},
		{"store/stamps-only-the-newest-writes", hekaton},
		{"store/vacuum-passes-the-horizon", osic},
		{"store/vacuum-passes-the-horizon", hekaton},
	} {
		if err := wrong(c.v, c.fault, mvcc.Snapshot); err == nil {
			t.Errorf("%s survives on %s", c.fault, c.v.Name)
		}
	}
}

// wrong returns what a fault leads to, nil if nothing shows.
func wrong(v variants.Variant, f fault.Fault, level mvcc.Level) (err error) {
	defer fault.Switch(f)()
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	for seed := range uint64(4) {
		for _, w := range levels.Workloads {
			r, err := levels.Run(v.New(), levels.Config{Workload: w, Level: level, Txns: 500, Vacuum: 4, Seed: seed})
			if err == nil {
				_, err = judge(r)
			}
			if err != nil && !errors.Is(err, errors.ErrUnsupported) {
				return err
			}
		}
	}
	return nil
}
