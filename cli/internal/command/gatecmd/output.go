package gatecmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/gate"
	"xidlab/internal/atomicfile"
	"xidlab/internal/format"
)

// stepSummaryLimit is below the 1 MiB at which GitHub drops a step summary. The rest is for later
// commands of the step.
const stepSummaryLimit = 1_000_000

var sampleFiles = [2]string{gate.A: "base.txt", gate.B: "work.txt"}

// report writes the result in every form that is asked for. The table leaves out the first notes,
// which the log already has.
func (f *gateFlags) report(inv *base.Invocation, r *gate.Result, logged int) (err error) {
	inv.GateReported = true
	if f.junit != "" {
		err = base.WriteFile(f.junit, r.WriteJUnit)
	}
	if err := errors.Join(err, removeSections(f.summary, earlierError), appendSummary(f.summary, r.WriteMarkdownWithin)); err != nil {
		return err
	}
	table := *r
	if logged > 0 {
		table.Notes = append([]string{"see also " + format.Plural(logged, "note") + " at the start of the log"}, r.Notes[logged:]...)
	}
	write, rest := table.WriteTable, inv.Out
	if f.json {
		write, rest = r.WriteJSON, inv.Log // JSON and nothing else; GitHub reads both
	}
	if err := write(inv.Out); err != nil || !f.annotate {
		return err
	}
	return r.WriteAnnotations(rest)
}

func (f *gateFlags) writeSamples(s *gate.State) (err error) {
	for side, name := range sampleFiles {
		if f.samples != "" && err == nil {
			err = atomicfile.Create(filepath.Join(f.samples, name), func(w io.Writer) error { return s.WriteSamples(w, gate.Side(side)) })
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

// WithdrawReports is for a gate that ended without a report. It removes the reports of earlier
// runs, which a reused workspace would publish again, and puts the cause into the summary. It reads
// the arguments itself, because parsing may have stopped at a bad flag.
func WithdrawReports(args []string, cause string) error {
	summary, given := flagValue(args, "summary")
	if !given {
		summary = os.Getenv("GITHUB_STEP_SUMMARY")
	}
	junit, _ := flagValue(args, "junit")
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

// flagValue returns the last value of a flag.
func flagValue(args []string, name string) (value string, given bool) {
	for i, arg := range args {
		flag, inline, hasValue := strings.Cut(arg, "=")
		if flag != "-"+name && flag != "--"+name {
			continue
		}
		if value, given = inline, true; !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			value = args[i+1]
		}
	}
	return value, given
}
