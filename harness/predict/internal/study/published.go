package study

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/predict/profile"
	"xidlab/internal/evidence"
)

//go:embed published.csv
var publishedRows string

// Published rows of up to fitUpTo threads are fitted, and those from judgeFrom on are judged.
const fitUpTo, judgeFrom = 4, 8

// The events of a kernel's simulation, for each thread.
const fitEvents, judgeEvents = 5_000, 40_000

// sleepersNeed is how many times as long a judged simulation of Go's locks is, so that starvation mode can set in.
const sleepersNeed = 4

// A series is the rows of one benchmark on one machine.
type series struct {
	chip, source, kernel string
	rows                 []evidence.Case // by ascending threads
	atomic, work         float64         // nanoseconds; see calibrate
}

func readPublished() (all []*series, err error) {
	r := csv.NewReader(strings.NewReader(publishedRows))
	r.Comment = '#'
	records, err := r.ReadAll()
	if err != nil {
		return nil, err
	}
	for _, f := range records[1:] {
		chip, _, _ := strings.Cut(f[1], "-")
		threads, badThreads := strconv.Atoi(f[3])
		mops, badRate := strconv.ParseFloat(f[4], 64)
		if err := errors.Join(badThreads, badRate); err != nil {
			return nil, err
		}
		if n := len(all); n == 0 || all[n-1].chip != chip || all[n-1].source != f[0] || all[n-1].kernel != f[2] {
			all = append(all, &series{chip: chip, source: f[0], kernel: f[2]})
		}
		if s := all[len(all)-1]; threads <= fitUpTo || threads >= judgeFrom {
			s.rows = append(s.rows, evidence.Case{
				Workload: s.kernel, Subject: s.source, Threads: threads, Measured: mops * 1e6, Fitted: threads <= fitUpTo, Locks: kernels[s.kernel].waiting == sleepsInGo,
			})
		}
	}
	return all, nil
}

// Published fits a profile to each chip of the published measurements, and predicts their rows.
func Published(ctx context.Context, seed uint64) (trials []evidence.Trial, err error) {
	all, err := readPublished()
	if err != nil {
		return nil, fmt.Errorf("read the published measurements: %w", err)
	}
	var p evidence.Profile
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].chip == all[0].chip {
			n++
		}
		c := chip(all[:n])
		if c[0].rows[0].Fitted {
			if p, err = c.fit(ctx, seed); err != nil {
				return nil, err
			}
		} else {
			p.Basis = "Not fitted: the profile of " + p.Name + " with more cores."
		}
		t, err := c.trial(p, seed)
		if err != nil {
			return nil, err
		}
		trials, all = append(trials, t), all[n:]
	}
	return trials, nil
}

// A chip is the series of one processor. Its sources differ only in the cost of their code.
type chip []*series

// fit returns a profile for the fitted rows. Those in which no thread sleeps determine the
// latencies, and the others the costs of waiting.
func (c chip) fit(ctx context.Context, seed uint64) (p evidence.Profile, err error) {
	if p, err = profile.Load(profile.Default); err != nil { // for the costs that no kernel uses
		return p, err
	}
	p.Name, p.Basis = c[0].chip, fmt.Sprintf("Fitted to published measurements of up to %d threads.", fitUpTo)
	p.Levels = []evidence.CoreGroup{{Cores: fitUpTo}}
	err = c.calibrate(p)
	p.Costs.Atomic = c[0].atomic
	stage := func(w waiting, events int64, values []float64, params ...*float64) (hasRows bool) {
		chosen := slices.DeleteFunc(slices.Clone(c), func(s *series) bool { return kernels[s.kernel].waiting != w })
		if len(chosen) == 0 {
			return false
		}
		search(ctx, params, values, func(limit float64) (sum float64) {
			for _, s := range chosen {
				for _, row := range s.rows {
					if sum < limit && row.Fitted && row.Threads > 1 {
						rate, failed := s.rate(p, row.Threads, seed, events)
						sum, err = sum+misfit(rate, row.Measured), cmp.Or(err, failed)
					}
				}
			}
			return sum
		})
		return true
	}
	stage(neverSleeps, fitEvents, []float64{10, 20, 40, 80}, &p.Levels[0].Transfer, &p.Hold, &p.Share)
	ofGo := []*float64{&p.Spin}
	if !stage(sleepsInKernel, judgeEvents, []float64{100, 300, 1000, 3000}, &p.Yield, &p.Signal) {
		ofGo = append(ofGo, &p.Signal, &p.Switch)
	}
	stage(sleepsInGo, judgeEvents, []float64{100, 1000, 10_000}, ofGo...)
	return p, cmp.Or(ctx.Err(), err)
}

// onlyAtomics has the number of atomic updates in the benchmarks that do nothing else.
var onlyAtomics = map[string]float64{"atomic-add": 1, "go-rwmutex-read": 2}

// calibrate takes the time of an uncontended atomic in each source, and the computation of each
// benchmark, from their one-thread rows.
func (c chip) calibrate(p evidence.Profile) (err error) {
	for _, s := range c {
		bare := c[slices.IndexFunc(c, func(o *series) bool { return o.source == s.source && onlyAtomics[o.kernel] > 0 })]
		s.atomic = significant(1e9 / bare.rows[0].Measured / onlyAtomics[bare.kernel])
		p.Costs.Atomic = s.atomic
		if s.work, err = kernels[s.kernel].work(p, s.rows[0].Measured); err != nil {
			return err
		}
	}
	return nil
}

func (s *series) rate(p evidence.Profile, threads int, seed uint64, eventsPerThread int64) (float64, error) {
	p.Costs.Atomic = cmp.Or(s.atomic, p.Costs.Atomic)
	return kernels[s.kernel].rate(p, s.work, threads, seed, eventsPerThread*int64(threads))
}

// trial simulates every row on the profile, with as many cores as the rows need.
func (c chip) trial(p evidence.Profile, seed uint64) (t evidence.Trial, err error) {
	p.Name, p.Levels = c[0].chip, slices.Clone(p.Levels)
	for _, s := range c {
		for _, row := range s.rows {
			events := int64(judgeEvents)
			if row.Locks {
				events *= sleepersNeed
			}
			p.Levels[0].Cores = max(p.Levels[0].Cores, row.Threads)
			if row.Predicted, err = s.rate(p, row.Threads, seed, events); err != nil {
				return t, err
			}
			t.Cases = append(t.Cases, row)
		}
	}
	p.Band = significant(min(t.Judged().Band(), maxBand))
	t.Machine = p
	return t, nil
}

// maxBand is the largest band of a valid profile.
const maxBand = 100
