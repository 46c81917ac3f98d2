//go:build sim

package search

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"xidlab/harness/explore"
	"xidlab/harness/explore/internal/progen"
	"xidlab/internal/sched"
)

// Programs returns a program that stands for each generated family, and then the written ones.
func Programs() (all []explore.Program) {
	for _, f := range progen.Families {
		all = append(all, explore.Program{Name: f.Name, About: f.Purpose, Text: f.Shape})
	}
	return append(all, explore.Programs...)
}

// inSessions returns the result of [progen.InSessions] as a program. It has no text if there is none.
func inSessions(p explore.Program) (_ explore.Program, whole bool) {
	if progen.Find(p.Name) != nil {
		return explore.Program{}, false
	}
	p.Name, p.About = p.Name+"-in-sessions", p.About+", as far as sessions can express that"
	p.Text, whole = progen.InSessions(p.Text)
	return p, whole
}

// FindProgram is [explore.Find] among [Programs] and their translations into sessions.
func FindProgram(nameOrText string) (explore.Program, error) {
	all := Programs()
	for _, p := range explore.Programs {
		if p, _ = inSessions(p); p.Name == nameOrText && p.Text != "" {
			return p, nil
		}
	}
	if i := slices.IndexFunc(all, func(p explore.Program) bool { return p.Name == nameOrText }); i >= 0 {
		return all[i], nil
	}
	return explore.Find(nameOrText)
}

func (j *searchJob) isFamily() bool { return progen.Find(j.Program.Name) != nil }

const familySamples = 200 // executions of each program under a random strategy

const crowdExecutions = 100_000 // of each sampled program over sessions, with two preemptions

// onePreemption reaches every program of a family soon. It stalls each thread at each of its steps.
var onePreemption = sched.Config{Strategy: sched.DFS, Bound: 1, Seed: 1}

// searchFamily first searches all programs with onePreemption if the job asks for a complete
// search, so that there is a bound to report when time runs out.
func searchFamily(ctx context.Context, open opener, j *searchJob) (o outcome) {
	if progen.Find(j.Program.Name).Sampled && j.Config.Strategy == sched.DPOR {
		return sampleFamily(ctx, open, j)
	}
	passes := []sched.Config{j.Config}
	switch j.Config.Strategy {
	case sched.DPOR:
		passes = []sched.Config{onePreemption, j.Config}
	case sched.PCT, sched.Random:
		passes[0].MaxExecutions = familySamples
	}
	for _, cfg := range passes {
		cfg.Seed, cfg.MaxExecutions = j.Config.Seed, cmp.Or(cfg.MaxExecutions, j.Config.MaxExecutions)
		next := searchEach(ctx, open, j.Program, cfg)
		if o.Stats.Exhausted && !next.Stats.Exhausted && !next.ended() {
			break
		}
		if o = next; o.ended() || !o.Stats.Exhausted || o.Stats.Complete {
			break
		}
	}
	o.Stats.Exhausted = o.Stats.Exhausted && o.Stats.Cut == 0 // or it would count as complete within a bound
	return o
}

// sampleFamily runs random schedules of each program. It takes more in each round, so that even
// a short search reaches all programs.
func sampleFamily(ctx context.Context, open opener, j *searchJob) (o outcome) {
	var sum sched.Stats
	most := cmp.Or(j.Config.MaxExecutions, crowdExecutions)
	for samples := min(familySamples/8, most); samples <= min(familySamples, most); samples *= 2 {
		for i, cfg := range []sched.Config{{Strategy: sched.PCT, Bound: 2}, {Strategy: sched.Random}, {Strategy: sched.PCT, Bound: 3}} {
			cfg.Seed, cfg.MaxExecutions = j.Config.Seed*2*familySamples+uint64(samples+i), samples
			leftOut := o.LeftOut
			o = searchEach(ctx, open, j.Program, cfg)
			addStats(&sum, o.Stats)
			if o.Stats, o.LeftOut = sum, cmp.Or(leftOut, o.LeftOut); o.ended() || ctx.Err() != nil {
				return o
			}
		}
	}
	if j.SessionsOnly && j.isUsers() { // it has time to spare
		cfg := sched.Config{Strategy: sched.DFS, Bound: 2, MaxExecutions: most}
		leftOut := o.LeftOut
		o = searchEach(ctx, open, j.Program, cfg)
		addStats(&sum, o.Stats)
		o.Stats, o.LeftOut = sum, cmp.Or(leftOut, o.LeftOut)
	}
	return o
}

// ended reports whether more time would not change o.
func (o *outcome) ended() bool {
	return o.failed() || o.NoVerdict != "" || len(o.Lacks) > 0
}

// searchEach searches the programs that p stands for, up to the first violation. It leaves out
// those that need more open transactions than the manager has room for, and counts them as cut.
// So it does with sampled programs and those over sessions that exceed the limits of goroutines or steps.
func searchEach(ctx context.Context, open opener, p explore.Program, cfg sched.Config) outcome {
	defer sched.Control()() // saves the package-level variables once
	supported, err := explore.Operations(open)
	if err != nil {
		return outcomeOf(err)
	}
	has := func(operation string) bool { return slices.Contains(supported, operation) }
	o := outcome{Config: cfg, Stats: sched.Stats{Exhausted: true, Complete: true}}
	var lacks []string
	family := progen.Find(p.Name)
	optional := family.Sampled || progen.OnlySessions(has)
	for _, p.Text = range family.Texts(has, cfg.Seed) {
		r, err := explore.Search(ctx, open, p, cfg)
		if optional && errors.Is(err, explore.ErrNoVerdict) && strings.Contains(err.Error(), sched.OverLimit) {
			o.LeftOut, o.Stats.Complete = "programs of "+p.Name+" with too many goroutines or steps", false
			o.Stats.Cut++
			continue
		}
		if err != nil {
			return outcomeOf(err)
		}
		if len(r.Lacks) > 0 {
			lacks, o.Stats.Complete = r.Lacks, false
			o.Stats.Cut++
			continue
		}
		o.Stats.Complete, o.SkipsCatchUp = o.Stats.Complete && r.Stats.Complete, r.SkipsCatchUp
		addStats(&o.Stats, r.Stats)
		if o.Violation = r.Violation; o.Violation != nil {
			o.Violation.Executions = o.Stats.Executions
			return o
		}
		if ctx.Err() != nil && !r.Stats.Exhausted {
			return o
		}
	}
	if o.Stats.Executions == 0 {
		o.Lacks = lacks
	}
	return o
}
