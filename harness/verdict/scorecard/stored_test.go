package scorecard

import (
	"fmt"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/measured"
)

// otherRule makes each stored ranking choose its slowest variant, as a release with another rule might have.
func otherRule(r *measured.Run) *measured.Run {
	r.Choices = verdict.Decide(r).Choices
	for i, c := range r.Choices {
		r.Choices[i].Tied, r.Choices[i].Chosen = c.Ranked, c.Ranked[len(c.Ranked)-1:]
	}
	return r
}

func TestChoicesAreRecorded(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 epoch=2 hekaton=2.02")
	r.Work = storeRows("ycsb-a/work=0 2 rwmutex=1 epoch=2 hekaton=2; ycsb-a/work=20us 2 rwmutex=1 epoch=1 hekaton=1")
	r.Choices = verdict.Decide(r).Choices
	const want = "{ [rwmutex epoch hekaton] [store] decided [hekaton epoch rwmutex] [hekaton epoch] [epoch] 24 6}"
	if fmt.Sprint(r.Choices[0]) != want || !strings.Contains(fmt.Sprint(r.Choices), "{work=20us [rwmutex epoch hekaton] ") {
		t.Error(r.Choices)
	}
}

func TestOneRuleRanksEveryRun(t *testing.T) {
	says(t, answer(otherRule(defaultRun("mix 2 rwmutex=1 sharded=2 epoch=3"))), "Choose epoch")
	r := otherRule(ownMixRun("ycsb-a/ops=1 2 rwmutex=1 a=2 b=3; ycsb-a/ops=2 2 rwmutex=1 a=3 b=2", "ops"))
	says(t, answer(r), "At ops=1, choose b: |At ops=2, choose a: ")
}
