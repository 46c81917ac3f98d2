package scorecard

import (
	"fmt"
	"reflect"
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
	before := flatText(r)
	r.Choices = verdict.Decide(r).Choices
	const want = "{ [rwmutex epoch hekaton] [store] decided [hekaton epoch rwmutex] [hekaton epoch] [epoch] 24 6}"
	if fmt.Sprint(r.Choices[0]) != want || !strings.Contains(fmt.Sprint(r.Choices), "{work=20us [rwmutex epoch hekaton] ") {
		t.Error(r.Choices)
	}
	if flatText(r) != before || !reflect.DeepEqual(verdict.Decide(r).Choices, r.Choices) {
		t.Errorf("the stored choices change the verdict:\n%s\n%s", before, flatText(r))
	}
}

func TestStoredChoicesOutrankTheRule(t *testing.T) {
	r := otherRule(defaultRun("mix 2 rwmutex=1 sharded=2 epoch=3"))
	says(t, answer(r), "Choose rwmutex")
	says(t, strings.Join(Recommendation(verdict.Decide(verdict.Excluding(r, []string{"epoch"}))), " "),
		"Choose sharded")
	says(t, answer(r.Without([]string{"sharded"})), "Choose epoch")
	r.Partial, r.Concluded = true, false
	says(t, answer(r), "the run is incomplete")

	r = otherRule(ownMixRun("ycsb-a/ops=1 2 rwmutex=1 a=2 b=3; ycsb-a/ops=2 2 rwmutex=1 a=3 b=2", "ops"))
	says(t, answer(r), "At ops=1, choose rwmutex, |At ops=2, choose rwmutex, ")
}

func TestDamagedChoicesAreIgnored(t *testing.T) {
	for name, damage := range map[string]func(*measured.Choice){
		"a later outcome":     func(c *measured.Choice) { c.Outcome = "other" },
		"no basis":            func(c *measured.Choice) { c.Basis = nil },
		"an unknown basis":    func(c *measured.Choice) { c.Basis = append(c.Basis, "disk") },
		"an unmeasured basis": func(c *measured.Choice) { c.Basis = []string{"trace"} },
		"one ranked":          func(c *measured.Choice) { c.Ranked, c.Tied = c.Chosen, c.Chosen },
		"one ranked twice":    func(c *measured.Choice) { c.Ranked, c.Tied = []string{"rwmutex", "rwmutex"}, c.Chosen },
		"an unknown variant":  func(c *measured.Choice) { c.Ranked = append(c.Ranked, "other") },
		"no choice":           func(c *measured.Choice) { c.Chosen = nil },
		"a choice that lost":  func(c *measured.Choice) { c.Tied = c.Tied[:1] },
	} {
		r := otherRule(defaultRun("mix 2 rwmutex=1 sharded=2 epoch=3"))
		damage(&r.Choices[0])
		t.Run(name, func(t *testing.T) { says(t, answer(r), "Choose epoch") })
	}
}
