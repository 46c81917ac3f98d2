// Package importcmd implements xbench import.
package importcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/trace"
	"xidlab/harness/trace/pglog"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/outfile"
	"xidlab/internal/spill"
)

// formatPgCSVLog may come before the files. It has no effect, since formats are recognised.
const formatPgCSVLog = "pg-csvlog"

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("import")
	output := fs.String("o", "", "write the trace to `FILE`")
	dump := fs.Bool("dump", false, "print the trace as text, one operation per line")
	prefix := fs.String("prefix", "", "the log_line_prefix of stderr logs, as `TEXT` (default: recognise the usual ones)")
	maxRecord := fs.Int("max-record", pglog.DefaultMaxRecord>>20, "refuse a log message above this many `MiB`")
	order := fs.String("order", "", "the `DIRECTION` of a log service's export, oldest-first or newest-first\n\t(default: decide by its times and line numbers)")
	c := &flagset.Command{
		Name: "import", ShortUsage: "xbench import FILE... -o T.trace", ShortHelp: "Convert a PostgreSQL log to a workload trace.",
		LongHelp: `Reads stderr logs, csvlog and jsonlog, plain or compressed with gzip, bzip2, zstd
or xz, also as syslog, Docker, Heroku, Cloud SQL, CloudNativePG and CloudWatch
deliver them. The file - is standard input. Several files are read as one log.
The server must log every statement, in English: log_statement = all, or
log_min_duration_statement = 0. Entries that cannot be interpreted are counted by
kind. A warning says what the log cannot show.
Only the trace is held in memory; a long log passes through a temporary file in
TMPDIR, or through memory if that file cannot be written. A trace that does not
fit into memory is refused. See docs/workloads.md.

EXAMPLES
  xbench import /var/log/postgresql/postgresql-15-main.log -o shop.trace
  xbench run -trace shop.trace
  xbench import -prefix '%m %p %d ' shop.log.gz -dump | less    inspect the trace

EXIT CODES
  0    the log was imported, perhaps with warnings
  2    invalid arguments, or a log that cannot be imported
  4    the trace could not be written, or the log fits neither TMPDIR nor memory
  130  interrupted; no trace was written`,
		FlagSet: fs,
	}
	c.Exec = func(ctx context.Context, args []string) error {
		files, err := flagset.Interleaved(fs, args)
		if err != nil {
			return err
		}
		if files, err = withoutFormat(files); err != nil {
			return exit.UsageError(err)
		}
		switch {
		case len(files) == 0:
			return exit.UsageError(errors.New("no input files: use xbench import FILE... -o T.trace"))
		case *output == "" && !*dump:
			return exit.UsageError(errors.New("no output file: add -o FILE.trace, or -dump to print the trace"))
		case *maxRecord < 1 || *maxRecord > 4096:
			return exit.UsageError(fmt.Errorf("-max-record %d: give 1 to 4096 MiB", *maxRecord))
		}
		if err := outfile.Trace.Check(*output, inputPaths(files)...); err != nil {
			return err
		}
		if *dump { // printing can block, so a signal must end the process
			ctx = context.WithoutCancel(ctx)
		}
		defer saveMemory()()
		ticker := time.NewTicker(importTick)
		defer ticker.Stop()
		t, report, err := importLogs(ctx, pglog.Options{
			Prefix: *prefix, MaxRecord: int64(*maxRecord) << 20, Stdin: os.Stdin, Order: pglog.Order(*order), MaxMemory: importMemory(),
		}, files, render.NewProgress(inv.Log), ticker.C)
		if errors.Is(err, spill.ErrFile) {
			return exit.EnvironmentError(err)
		} else if err != nil {
			return exit.UsageError(err)
		}
		words := inv.Out
		if *dump || outfile.IsStdout(*output) {
			words = inv.Log
		}
		if *dump {
			if err := t.Dump(inv.Out); err != nil {
				return err
			}
		}
		if _, err := report.WriteTo(words); err != nil || *output == "" {
			return err
		}
		if err := trace.WriteFile(*output, t); err != nil {
			return err
		}
		_, err = fmt.Fprintf(words, "wrote %s; replay it with: xbench run -trace %s\n", *output, *output)
		return err
	}
	return c
}

// withoutFormat drops the name of a format before the files.
func withoutFormat(args []string) (files []string, err error) {
	if len(args) > 0 && args[0] == formatPgCSVLog {
		return args[1:], nil
	}
	if len(args) > 1 && strings.HasPrefix(args[0], "pg-") && !strings.ContainsAny(args[0], "./") {
		if _, err := os.Stat(args[0]); err != nil {
			return nil, fmt.Errorf("%w; the format is detected automatically", format.CheckName("format", args[0], []string{formatPgCSVLog}))
		}
	}
	return args, nil
}

// importTick is the time between two looks at the progress. A shorter import shows none.
const importTick = time.Second

// An importState is the latest progress of an import.
type importState struct {
	mu          sync.Mutex
	stage       string
	done, total int64
}

func (s *importState) Advance(stage string, done, total int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stage, s.done, s.total = stage, done, total
}

func (s *importState) latest() (stage string, done, total int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stage, s.done, s.total
}

// importLogs shows the progress at each tick. It returns at an interrupt, even while a read of
// standard input blocks.
func importLogs(ctx context.Context, options pglog.Options, files []string, show *render.Progress, ticks <-chan time.Time) (*trace.Trace, *pglog.Report, error) {
	state := &importState{}
	options.Progress = state
	var (
		t      *trace.Trace
		report *pglog.Report
	)
	done := make(chan error, 1)
	go func() {
		var err error
		t, report, err = options.Import(files...)
		done <- err
	}()
	defer show.Clear()
	for {
		select {
		case now := <-ticks:
			stage, done, total := state.latest()
			show.Import(now, stage, done, total)
		case err := <-done:
			return t, report, err
		case <-ctx.Done():
			return nil, nil, fmt.Errorf("interrupted; no trace was written: %w", ctx.Err())
		}
	}
}

// inputPaths returns the files with a path for standard input, which a shell may have redirected from a file.
func inputPaths(files []string) []string {
	if slices.Contains(files, "-") {
		return append(slices.Clip(files), "/dev/stdin")
	}
	return files
}
