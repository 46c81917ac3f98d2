package check

import (
	"strings"
	"testing"
	"time"

	"xidlab/harness/check/internal/stress"
)

func TestCheckRate(t *testing.T) {
	for judging, want := range map[time.Duration]string{0: "-", time.Millisecond: "2.5M", 2 * time.Second: "1250"} {
		r := &stress.Report{Coverage: stress.Coverage{Ops: 2500}, Recording: time.Second, Judging: judging}
		out := table(nil, []*subject{{variant: mine(nil), recorded: r}})
		if row := strings.Fields(strings.Split(out, "\n")[1]); row[len(row)-1] != want {
			t.Errorf("checked for %v: the row %q does not end in %q", judging, row, want)
		}
	}
}
