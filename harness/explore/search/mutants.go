//go:build sim

package search

import (
	"context"
	"fmt"
	"strings"
	"time"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/mutation/mutant"
)

// A MutantRun runs the test layers on mutants.
type MutantRun struct {
	Mutants   []mutant.Mutant
	Full      bool // run every layer, not only those that claim a mutant
	Processes int
	Budget    time.Duration
	Ended     func(jobs int, name string) // called after each job
}

// Run returns the kill matrix and the mutants that survived a layer that claims
// them. After an error the matrix has what was run until then.
func (r *MutantRun) Run(ctx context.Context) (matrix *evidence.Mutants, survivors []string, err error) {
	var jobs []searchJob
	for _, layer := range []string{layerExplore, layerProgress, layerKit, layerStress} { // the slowest last
		for _, m := range r.Mutants {
			if r.Full || claims(&m, layer) {
				jobs = append(jobs, searchJob{Layer: layer, Mutant: m.Name, Any: true})
			}
		}
	}
	deaths := map[string]map[string]*outcome{} // by mutant and layer
	for _, m := range r.Mutants {
		deaths[m.Name] = map[string]*outcome{}
	}
	started := time.Now()
	pool := workerPool{Processes: r.Processes, Budget: r.Budget, Least: 10 * time.Second}
	if !r.Full {
		pool.Least = max(pool.Least, r.Budget/10) // each is to die, and a busy machine takes longer to see it
	}
	_, err = pool.Run(ctx, jobs, func(j *searchJob, o *outcome) {
		r.Ended(len(jobs), j.Mutant+", "+j.Layer)
		deaths[j.Mutant][j.Layer] = o
	})
	for _, m := range r.Mutants {
		for _, layer := range []string{layerKit, layerExplore, layerProgress, layerStress} {
			if claims(&m, layer) && !deaths[m.Name][layer].killed() {
				survivors = append(survivors, m.Name+" ("+layer+")")
			}
		}
		if m.Claims == 0 {
			survivors = append(survivors, m.Name+" (no layer is expected to kill it)")
		}
	}
	return r.evidence(deaths, time.Since(started)), survivors, err
}

// claims reports whether a layer claims to kill m.
func claims(m *mutant.Mutant, layer string) bool {
	switch layer {
	case layerKit:
		return m.Claims.Has(mutant.Kit)
	case layerProgress:
		return m.Claims.Has(mutant.Progress) || m.Claims.Has(mutant.Starvation) || m.Claims.Has(mutant.Stall)
	case layerStress:
		return m.Claims.Has(mutant.Stress)
	}
	return m.Claims.Has(mutant.Explore) || m.Claims.Has(mutant.Race)
}

// killed reports whether the layer has noticed: that it hangs the process, or
// ends it, is notice enough.
func (o *outcome) killed() bool {
	return o != nil && (o.Kit != nil || o.Stress != nil || o.Violation != nil || o.Error != "" || o.Blocked != "")
}

// death says how, in a few words.
func (o *outcome) death() string {
	switch {
	case o == nil:
		return ""
	case o.Kit != nil:
		layer, _, _ := strings.Cut(o.Kit.Check, "/")
		return fmt.Sprintf("%s, %d", strings.ToLower(layer), o.Kit.Ops)
	case o.Stress != nil:
		return fmt.Sprintf("%s, %d", strings.TrimPrefix(o.Stress.Load, "stress/"), o.Stress.Ops)
	case o.Violation != nil:
		kind := ""
		if o.Violation.Kind != explore.NotLinearizable {
			kind = o.Violation.Kind + ": "
		}
		return fmt.Sprintf("%s%s, %d", kind, o.Violation.Program.Name, o.Stats.Executions)
	case o.Blocked != "":
		return o.Blocked
	case o.Error != "":
		return o.Error
	}
	return "lives"
}
