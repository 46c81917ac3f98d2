package gate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/format"
	"xidlab/internal/outfile"
)

// stepSummaryLimit is below the 1 MiB at which GitHub drops a step summary. The rest is for later
// commands of the step.
const stepSummaryLimit = 1_000_000

var sampleFiles = [2]string{experiment.A: "base.txt", experiment.B: "work.txt"}

// CheckOutputs returns a usage error if a report or the samples would change a file of another kind. [Run] never changes
// such a file, but finds it only after measuring.
func (c *Config) CheckOutputs() error {
	err := cmp.Or(outfile.JUnit.Check(c.JUnit), outfile.Summary.Check(c.Summary))
	if c.Samples == "" {
		return err
	}
	for _, name := range sampleFiles {
		err = cmp.Or(err, outfile.Samples.Check(filepath.Join(c.Samples, name)))
	}
	return err
}

// report writes the result in every form that is asked for. The table leaves out the first notes,
// which the log already has.
func (c *Config) report(r *experiment.Result, logged int) (err error) {
	if c.JUnit != "" {
		err = outfile.JUnit.Replace(c.JUnit, r.WriteJUnit)
	}
	if err := errors.Join(err, removeSections(c.Summary, earlierError), appendSummary(c.Summary, r.WriteMarkdownWithin)); err != nil {
		return err
	}
	table := *r
	if logged > 0 {
		table.Notes = append([]string{"see also " + format.Plural(logged, "note") + " at the start of the log"}, r.Notes[logged:]...)
	}
	write, rest := table.WriteTable, c.Out
	if c.JSON {
		write, rest = r.WriteJSON, c.Log // JSON and nothing else; GitHub reads both
	}
	if err := write(c.Out); err != nil || !c.Annotate {
		return err
	}
	return r.WriteAnnotations(rest)
}

func (c *Config) writeSamples(s *experiment.State) (err error) {
	for side, name := range sampleFiles {
		if c.Samples != "" && err == nil {
			err = outfile.Samples.Create(filepath.Join(c.Samples, name), func(w io.Writer) error { return s.WriteSamples(w, experiment.Side(side)) })
		}
	}
	return err
}

func isStepSummary(file string) bool { return file == os.Getenv("GITHUB_STEP_SUMMARY") }

// appendSummary tells write how many bytes it may add to the file, if one is named.
func appendSummary(name string, write func(w io.Writer, room int) error) error {
	if name == "" {
		return nil
	}
	file, err := outfile.Summary.Append(name)
	if err != nil {
		return err
	}
	room := math.MaxInt
	if info, err := os.Stat(name); err == nil && isStepSummary(name) {
		room = stepSummaryLimit - int(info.Size())
	}
	return errors.Join(write(file, room), file.Close())
}

const noVerdictHeading = "### ERROR: the gate ended without a verdict"

var (
	earlierError   = regexp.MustCompile(`(?m)^` + noVerdictHeading + `\n\n.*\n\n`)
	earlierSummary = regexp.MustCompile(`(?m)^### (?:[A-Z]+: .*\n\n)?[A-Z]+: against (?s:.*?)^Seed \d+, \S+\.\n|` +
		earlierError.String())
)

// removeSections leaves a step summary alone: each step has a new one, so what it holds is current.
func removeSections(summary string, sections *regexp.Regexp) error {
	text, _ := outfile.Summary.Read(summary) // a file that is no summary has no sections
	if !isStepSummary(summary) && sections.Match(text) {
		return outfile.Summary.Write(summary, sections.ReplaceAll(text, nil))
	}
	return nil
}

// Withdraw is for a gate that ended without a report. It removes the reports of earlier runs, which a reused workspace
// would publish again, and puts the cause into the summary.
func Withdraw(junit, summary, cause string) error {
	err := errors.Join(removeJUnit(junit), removeSections(summary, earlierSummary))
	cause = format.MarkdownText(format.Abridge(cause, 4000))
	// The log has the cause too, so a summary that cannot be written is no further error.
	_ = appendSummary(summary, func(w io.Writer, _ int) error {
		_, err := fmt.Fprintf(w, "%s\n\n%s\n\n", noVerdictHeading, cause)
		return err
	})
	return err
}

// removeJUnit removes the file if it is a report of the gate.
func removeJUnit(file string) error { return outfile.JUnit.Remove(file) }
