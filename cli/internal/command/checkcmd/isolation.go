package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/core"
	"xidlab/harness/evidence"
	"xidlab/harness/isolation"
	"xidlab/harness/levels"
	"xidlab/harness/mvcc"
	"xidlab/harness/survey"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
)

// isolationVariants shows which anomalies each level shows on each variant.
func isolationVariants(ctx context.Context, inv *base.Invocation, f *checkFlags) error {
	if f.list {
		return render.Levels(inv.Out)
	}
	if name := flagset.FirstChanged(f.set, "trace", "threads", "recordings"); name != "" {
		return exit.UsageError(fmt.Errorf("-%s has no meaning with -isolation", name))
	}
	if f.Duration <= 0 {
		return exit.UsageError(fmt.Errorf("-duration %v checks nothing: give a positive one, such as -duration 30s", f.Duration))
	}
	loads, err := base.Choose("workload of -isolation", f.Workload, levels.Workloads, func(w levels.Workload) string { return w.Name })
	if err != nil {
		return exit.UsageError(err)
	}
	chosen, err := base.Choose("level", f.levels, survey.Levels, func(l mvcc.Level) string { return survey.Judged(l).String() })
	if err != nil {
		return exit.UsageError(err)
	}
	subjects, off, err := checkSubjects(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	defer off()
	if f.CPUs != "" { // otherwise the Go runtime's default holds, which follows the quota
		_, leave, err := enterLimits(inv, f.CPUs)
		if err != nil {
			return err
		}
		defer leave()
	}
	save, err := base.NewSaver(inv, f.save, evidence.KindIsolation)
	if err != nil {
		return err
	}
	defer sched.Perturb(f.Seed)() // in a sim build only it does something

	began := time.Now()
	show := render.NewProgress(inv.Log)
	var reports []*survey.Report
	var wrong []string
	var unwritten error
	var omitted []string
	for i, s := range subjects {
		if lifecycle.Ask(s.New, horizon.Absent) {
			omitted = append(omitted, s.Name+": any vacuum")
		}
		cfg := survey.Config{
			Name: s.Name, Managers: []func() core.Manager{s.New, s.Small}, Levels: chosen, Workloads: loads, Seed: f.Seed,
			Budget: f.Duration / time.Duration(len(subjects)), // however long others took: on a busy machine it is more
		}
		cfg.Progress = show.Part(i, len(subjects), cfg.Budget)
		var r *survey.Report
		r, err = inv.Survey(ctx, cfg)
		reports = append(reports, r)
		if v := r.Violation; v != nil {
			show.Clear()
			wrong = append(wrong, s.Name+" ("+survey.Judged(v.Level).String()+")")
			unwritten = exit.Join(unwritten, writeSurveyed(inv, f, v))
		}
		if err != nil {
			break
		}
	}
	show.Clear()
	if wrong == nil { // the table would push a failure off the screen
		unwritten = exit.Join(unwritten, render.Survey(inv.Out, reports))
	}
	inv.LabelModels(f.variant, f.mutant)
	unwritten = exit.Join(unwritten, save.Save(inv, err != nil, func(e *evidence.File) { e.Isolation = isolationEvidence(f, loads, reports, time.Since(began)) }))
	if err != nil {
		err = exit.WithCode(exit.Interrupted, errors.New("interrupted: the results cover only the histories checked so far"))
	} else {
		err = blind(reports)
	}
	if wrong != nil {
		err = exit.Join(fmt.Errorf("%w by %s", exit.ErrBroken, strings.Join(wrong, ", ")), err)
	}
	var ran []string
	for i, level := range chosen {
		if slices.ContainsFunc(reports, func(r *survey.Report) bool { return i < len(r.Tallies) && r.Tallies[i].Runs > 0 }) {
			ran = append(ran, survey.Judged(level).String())
		}
	}
	passed := "no forbidden anomaly on " + format.Plural(len(subjects), "variant") + " (" + format.List(ran, "and") + ")"
	inv.Verdict = base.VerdictLine(err, passed, append(omitted, "levels and workloads that a variant skips",
		"the contract itself (xbench check and xbench explore)")...)
	return exit.Join(err, unwritten)
}

// blind is the error of levels that do not show what they have to.
func blind(reports []*survey.Report) error {
	if !slices.ContainsFunc(reports, func(r *survey.Report) bool { return !r.Unsupported() }) {
		return exit.UsageError(errors.New("every chosen level and workload was skipped for lack of a capability: choose others with -level, -workload or -variant"))
	}
	var names []string
	for _, r := range reports {
		if r.Violation != nil {
			continue
		}
		for _, l := range r.Blind() {
			names = append(names, fmt.Sprintf("%s at %v", r.Name, survey.Judged(l)))
		}
	}
	if names == nil {
		return nil
	}
	return exit.EnvironmentError(fmt.Errorf("vacuous check: %s did not run, or an expected anomaly did not occur; use a longer -duration, or all workloads", strings.Join(names, ", ")))
}

// writeSurveyed shows a violation, writes its history and picture, and says how to
// see it again.
func writeSurveyed(inv *base.Invocation, f *checkFlags, v *survey.Violation) error {
	fmt.Fprintf(inv.Out, "%s at %v, workload %s, seed %d:\n", v.Name, survey.Judged(v.Level), v.Workload, v.Seed)
	if v.Hints {
		fmt.Fprintln(inv.Out, "  the store used CSN hints in this run, so look at CommitCSN, OldestCSN and "+
			"GuardCSNs too")
	}
	which := "-variant " + v.Name + f.with.Suffix()
	if f.mutant != "" {
		which = "-mutant " + v.Name
	}
	again := base.SelfCommand() + fmt.Sprintf(" check -isolation %s -level %v -workload %s -seed %d -duration 5s", which, survey.Judged(v.Level), v.Workload, v.Seed)
	if v.Err != nil {
		fmt.Fprintf(inv.Out, "  %s\n  %s runs it again\n\n", strings.ReplaceAll(format.Printable(v.Err.Error()), "\n", "\n  "), again)
		return nil
	}
	name := strings.NewReplacer("/", "-", " ", "-").Replace(fmt.Sprintf("%s-%v-%s-%d", v.Name, survey.Judged(v.Level), v.Workload, v.Seed))
	file, err := writeAnomalies(inv.Out, f.out, name, v.Verdict, v.Forbidden, true)
	if err != nil {
		return err
	}
	fmt.Fprintf(inv.Out, "  %s runs it again; %s check -isolation %s checks this history again\n\n", again, base.SelfCommand(), file)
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
	err = base.WriteFileAll(file+".html", func(w io.Writer) error { return v.WriteHTML(w, anomalies) })
	if err == nil && history {
		err = base.WriteFile(file+".txt", v.History.WriteText)
	}
	if err != nil {
		return "", exit.EnvironmentError(fmt.Errorf("the violation above could not be written: %w", err))
	}
	fmt.Fprintf(out, "  %s.html shows it\n", format.Printable(file))
	return file + ".txt", nil
}
