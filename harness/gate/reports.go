package gate

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/internal/atomicfile"
	"xidlab/internal/format"
)

// stepSummaryLimit is below the 1 MiB at which GitHub drops a step summary. The rest is for later
// commands of the step.
const stepSummaryLimit = 1_000_000

var sampleFiles = [2]string{experiment.A: "base.txt", experiment.B: "work.txt"}

// report writes the result in every form that is asked for. The table leaves out the first notes,
// which the log already has.
func (c *Config) report(r *experiment.Result, logged int) (err error) {
	if c.JUnit != "" {
		var text bytes.Buffer
		if err = r.WriteJUnit(&text); err == nil {
			err = atomicfile.Write(c.JUnit, text.Bytes())
		}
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
			err = atomicfile.Create(filepath.Join(c.Samples, name), func(w io.Writer) error { return s.WriteSamples(w, experiment.Side(side)) })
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
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	room := math.MaxInt
	if info, err := file.Stat(); err == nil && isStepSummary(name) {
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
	if text := readRegular(summary); !isStepSummary(summary) && sections.Match(text) {
		return atomicfile.Write(summary, sections.ReplaceAll(text, nil))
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
func removeJUnit(file string) error {
	if bytes.Contains(readRegular(file), []byte(`<testsuite name="xbench gate"`)) {
		return os.Remove(file)
	}
	return nil
}

// readRegular returns nil unless the file is a readable regular one, unlike /dev/stdout.
func readRegular(file string) (data []byte) {
	if info, err := os.Lstat(file); err == nil && info.Mode().IsRegular() {
		data, _ = os.ReadFile(file)
	}
	return data
}
