package predict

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

	"xidlab/harness/evidence"
	"xidlab/harness/stats"
	"xidlab/internal/machine"
)

//go:embed published.csv
var publishedRows string

// Published rows of up to fitUpTo threads are fitted, and those from judgeFrom on are judged.
const fitUpTo, judgeFrom = 4, 8

// The events of a kernel's simulation, for each thread.
const fitEvents, judgeEvents = 5_000, 40_000

// A series is the rows of one benchmark on one machine.
type series struct {
	chip, source, kernel string
	rows                 []evidence.Case // by ascending threads, from 1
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
		if threads == 1 {
			all = append(all, &series{chip: chip, source: f[0], kernel: f[2]})
		}
		if s := all[len(all)-1]; threads <= fitUpTo || threads >= judgeFrom {
			s.rows = append(s.rows, evidence.Case{
				Workload: s.kernel, Subject: s.source, Threads: threads, Measured: mops * 1e6, Fitted: threads <= fitUpTo, Private: kernels[s.kernel] == nil,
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
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].chip == all[0].chip {
			n++
		}
		t, err := chip(all[:n]).trial(ctx, seed)
		if err != nil {
			return nil, err
		}
		trials, all = append(trials, t), all[n:]
	}
	return trials, nil
}

// A chip is the series of one processor. Its sources differ only in the cost of their code.
type chip []*series

func (c chip) trial(ctx context.Context, seed uint64) (t evidence.Trial, err error) {
	p, err := LoadProfile(DefaultProfile) // for the costs that no kernel uses
	if err != nil {
		return t, err
	}
	cores := 0
	for _, s := range c {
		cores = max(cores, s.rows[len(s.rows)-1].Threads)
	}
	p.Name, p.Basis = c[0].chip, fmt.Sprintf("Fitted to published measurements of up to %d threads.", fitUpTo)
	p.Levels = []machine.Level{{Cores: cores}}
	// Only the futex mutex sleeps, and its rows determine the cost of its system calls.
	loss := func(sleeps bool, events int64) lossFunc {
		return func(limit float64) (sum float64) {
			wanted := func(row evidence.Case) bool {
				return sum < limit && row.Fitted && !row.Private && row.Threads > 1 && sleeps == (row.Workload == "cpp-mutex")
			}
			add := func(row evidence.Case) { sum += misfit(row.Predicted, row.Measured) }
			err = cmp.Or(err, c.predict(p, seed, events, wanted, add))
			return sum
		}
	}
	search(ctx, []*float64{&p.Levels[0].Transfer, &p.Hold, &p.Share}, []float64{10, 20, 40, 80}, loss(false, fitEvents))
	search(ctx, []*float64{&p.Yield, &p.Signal}, []float64{100, 300, 1000, 3000}, loss(true, judgeEvents))
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return t, err
	}
	t.Machine = p
	add := func(row evidence.Case) { t.Cases = append(t.Cases, row) }
	if err = c.predict(p, seed, judgeEvents, func(evidence.Case) bool { return true }, add); err == nil {
		t.Machine.Costs.Atomic = c.atomic(c[0].source)
		t.Machine.Band = significant(t.Judged().Band())
	}
	return t, err
}

// atomic returns the time of an uncontended fetch-add in a source.
func (c chip) atomic(source string) float64 {
	i := slices.IndexFunc(c, func(s *series) bool { return s.source == source && s.kernel == "atomic-add" })
	return significant(1e9 / c[i].rows[0].Measured)
}

// predict calls add with each wanted row and its prediction. A kernel's computation is calibrated
// on its one-thread row; if its threads share nothing, on the median of its fitted rows.
func (c chip) predict(p machine.Profile, seed uint64, events int64, wanted func(evidence.Case) bool, add func(evidence.Case)) (err error) {
	for _, s := range c {
		if !slices.ContainsFunc(s.rows, wanted) {
			continue
		}
		k, work := kernels[s.kernel], 0.0
		var alone []float64
		for _, row := range s.rows {
			if row.Fitted {
				alone = append(alone, row.Measured/float64(row.Threads))
			}
		}
		if p.Costs.Atomic = c.atomic(s.source); k != nil {
			if work, err = k.work(p, s.rows[0].Measured); err != nil {
				return err
			}
		}
		for _, row := range s.rows {
			switch {
			case !wanted(row):
				continue
			case k == nil:
				row.Predicted = float64(row.Threads) * stats.Summarize(alone).Median
			default:
				if row.Predicted, err = k.rate(p, work, row.Threads, seed, events*int64(row.Threads)); err != nil {
					return err
				}
			}
			add(row)
		}
	}
	return nil
}
