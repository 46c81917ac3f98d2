package measure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/verdict"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// The points of the curve. A transaction of Badger in memory takes 20 to 100 µs.
var curveWork = []time.Duration{0, 5 * time.Microsecond, 20 * time.Microsecond, 100 * time.Microsecond}

// planWork adds the curve over the parameter work, which measures the finalists on the store's first workload. It gets
// an eighth of the time, or what its fewest samples need. It is left out if the workloads would keep less than that.
func (p *plan) planWork() {
	cfg := *p.final
	cfg.Loads, cfg.MinRounds = nil, stats.Need(verdict.Confidence(usualFinalists))
	for _, d := range curveWork {
		cfg.Loads = append(cfg.Loads, p.final.Loads[0].(*oltp.Load).WithWork(d))
	}
	if most := slices.Max(p.workloads.Threads); most > manyWorkers/2 { // the store's other count adds little
		cfg.Threads = []int{most}
	}
	if cfg.Budget = max(leastForFinalists(cfg), p.sampling()/8); 2*cfg.Budget > p.workloads.Budget {
		need := time.Duration(float64(2*cfg.Budget) * float64(p.sampling()) / float64(p.workloads.Budget))
		p.notes = append(p.notes, fmt.Sprint("there is no curve over work in so little time: give -duration ",
			need.Truncate(10*time.Second)+10*time.Second))
		return
	}
	p.onStore[workStage] = &cfg
	p.workloads.Budget -= cfg.Budget
}

// sweptKeys returns the parameters in which alone two workloads of the store differ, separated by commas. Two values
// of work count whatever else differs.
func sweptKeys(loads []workload.Load) string {
	var keys []string
	values := map[[2]string]string{} // by the key and the rest of the name
	for _, l := range loads {
		mix, ok := l.(*oltp.Load)
		if !ok {
			continue
		}
		for _, spec := range mix.Parameters() {
			rest, value := parameter.Cut(parameter.Complete(mix.Name(), mix.Parameters()), spec.Key)
			if spec.Key == oltp.WorkKey {
				rest = ""
			}
			at := [2]string{spec.Key, rest}
			if other, seen := values[at]; seen && other != value && !slices.Contains(keys, spec.Key) {
				keys = append(keys, spec.Key)
			}
			values[at] = value
		}
	}
	return strings.Join(keys, ",")
}
