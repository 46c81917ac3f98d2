// Package survey looks for isolation anomalies, and decides whether a level forbids them.
//
// [Run] takes variants and a budget. It runs the workloads of package levels on the store at every isolation level,
// and returns a [Report] with the verdict and the evidence. [Files] judges the histories of any database. Package
// isolation has the checker and the formats. Read rounds.go first.
package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/core"
	"xidlab/harness/check"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/outfile"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// A Config says what to survey.
type Config struct {
	Variants          []variants.Variant
	Workloads, Levels []string // none stands for all
	Seed              uint64
	Budget            time.Duration // for all variants
	Runs              int           // if positive, it limits the runs of each variant instead

	check.Output
	Flags    func(variant string) string     // returns the flags of xbench that select a variant, for suggestions
	Progress func(done float64, what string) // or nil
}

// A Report is the result of [Run].
type Report struct {
	Verdict  string // one line: PASS, FAIL or NO VERDICT, and what was not checked
	Err      error  // why the verdict is no PASS
	Table    string // the anomalies of each level; "" after a violation, which it would push off the screen
	Partial  bool   // the context has ended
	Evidence *evidence.Isolation
}

// Run surveys the variants, one after the other. Its error says which file it could not write. It returns no report
// if a workload or a level is unknown.
func Run(ctx context.Context, cfg Config) (_ *Report, unwritten error) {
	loads, err := format.Choose("workload of -isolation", cfg.Workloads, levels.Workloads,
		func(w levels.Workload) string { return w.Name })
	chosen, unknown := format.Choose("level", cfg.Levels, allLevels, func(l mvcc.Level) string { return judged(l).String() })
	if err := cmp.Or(err, unknown); err != nil {
		return nil, exit.UsageError(err)
	}
	defer sched.Perturb(cfg.Seed)() // only a sim build has this effect

	began, n := time.Now(), len(cfg.Variants)
	var reports []*findings
	var wrong, omitted, ran []string
	for i, v := range cfg.Variants {
		if lifecycle.Ask(v.New, horizon.Absent) {
			omitted = append(omitted, v.Name+": any vacuum")
		}
		s := subject{
			Name: v.Name, Managers: []func() core.Manager{v.New, v.Small}, Levels: chosen, Workloads: loads,
			Seed: cfg.Seed, Runs: cfg.Runs,
			Budget: cfg.Budget / time.Duration(n), // however long others took: on a busy machine it is more
		}
		if cfg.Progress != nil {
			s.Progress = func(done float64, what string) { cfg.Progress((float64(i)+done)/float64(n), what) }
		}
		var found *findings
		found, err = survey(ctx, s)
		if reports = append(reports, found); found.Violation != nil {
			wrong = append(wrong, v.Name+" ("+judged(found.Violation.Level).String()+")")
			unwritten = exit.Join(unwritten, cfg.write(found.Violation))
		}
		if err != nil {
			break
		}
	}
	r := &Report{Partial: err != nil, Evidence: cfg.evidence(loads, reports, time.Since(began))}
	if r.Err = blind(reports); r.Partial {
		r.Err = exit.ErrPartial
	}
	if wrong == nil {
		r.Table = table(reports)
	} else {
		r.Err = exit.Join(fmt.Errorf("%w by %s", exit.ErrBroken, strings.Join(wrong, ", ")), r.Err)
	}
	for i, level := range chosen {
		if slices.ContainsFunc(reports, func(r *findings) bool { return i < len(r.Tallies) && r.Tallies[i].Runs > 0 }) {
			ran = append(ran, judged(level).String())
		}
	}
	passed := "no forbidden anomaly on " + format.Plural(n, "variant") + " (" + format.List(ran, "and") + ")"
	r.Verdict = exit.Verdict(r.Err, passed, append(omitted, "levels and workloads that a variant skips",
		"the contract itself (xbench check and xbench explore)")...)
	return r, unwritten
}

// blind is the error of levels that do not show what they have to.
func blind(reports []*findings) error {
	if !slices.ContainsFunc(reports, func(r *findings) bool { return !r.Unsupported() }) {
		return exit.UsageError(errors.New("every chosen level and workload was skipped for lack of a capability: choose others with -level, -workload or -variant"))
	}
	var names []string
	for _, r := range reports {
		if r.Violation != nil {
			continue
		}
		for _, l := range r.Blind() {
			names = append(names, fmt.Sprintf("%s at %v", r.Name, judged(l)))
		}
	}
	if names == nil {
		return nil
	}
	return exit.EnvironmentError(fmt.Errorf("vacuous check: %s did not run, or an expected anomaly did not occur; use a longer -duration, or all workloads", strings.Join(names, ", ")))
}

// write shows a violation, writes its history and picture, and says how to
// see it again.
func (c *Config) write(v *violation) error {
	fmt.Fprintf(c.Out, "%s at %v, workload %s, seed %d:\n", v.Name, judged(v.Level), v.Workload, v.Seed)
	if v.Hints {
		fmt.Fprintln(c.Out, "  the store used CSN hints in this run, so look at CommitCSN, OldestCSN and "+
			"GuardCSNs too")
	}
	again := c.Self + fmt.Sprintf(" check -isolation %s -level %v -workload %s -seed %d -duration 5s", c.Flags(v.Name), judged(v.Level), v.Workload, v.Seed)
	if v.Err != nil {
		fmt.Fprintf(c.Out, "  %s\n  %s runs it again\n\n", strings.ReplaceAll(format.Printable(v.Err.Error()), "\n", "\n  "), again)
		return nil
	}
	name := strings.NewReplacer("/", "-", " ", "-").Replace(fmt.Sprintf("%s-%v-%s-%d", v.Name, judged(v.Level), v.Workload, v.Seed))
	file, err := writeAnomalies(c.Out, c.Dir, name, v.Verdict, v.Forbidden, true)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Out, "  %s runs it again; %s check -isolation %s checks this history again\n\n", again, c.Self, file)
	return nil
}

// writeAnomalies shows anomalies in words, and writes them as a page, and the history if
// it is no file yet.
func writeAnomalies(out io.Writer, dir, stem string, v *isolation.Verdict, anomalies []isolation.Anomaly, history bool) (file string, err error) {
	for i := range anomalies {
		a := &anomalies[i]
		fmt.Fprintf(out, "  %s\n", a.Name())
		for _, s := range a.Because {
			fmt.Fprintf(out, "    %s\n", format.Line(s))
		}
	}
	file = filepath.Join(dir, stem)
	err = outfile.ViolationPage.Create(file+".html", func(w io.Writer) error { return v.WriteHTML(w, anomalies) })
	if err == nil && history {
		err = outfile.Transactions.Create(file+".txt", v.History.WriteText)
	}
	if err != nil {
		return "", exit.EnvironmentError(fmt.Errorf("the violation above could not be written: %w", err))
	}
	fmt.Fprintf(out, "  %s.html shows it\n", format.Printable(file))
	return file + ".txt", nil
}
