//go:build sim

package search

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"xidlab/harness/explore"
	"xidlab/internal/exit"
	"xidlab/internal/limit"
)

// replayKept replays the violations that a test has saved, and returns the report of the first that still occurs.
func (c *Config) replayKept(ctx context.Context) (*Report, error) {
	entries, err := os.ReadDir(c.Dir)
	if err != nil && !os.IsNotExist(err) {
		return nil, exit.EnvironmentError(err)
	}
	for _, e := range entries {
		file := filepath.Join(c.Dir, e.Name())
		if filepath.Ext(file) != ".json" {
			continue
		}
		switch r, err := c.replayOnEngine(ctx, file); {
		case err != nil:
			return nil, exit.NoVerdict(fmt.Errorf("%w; if the file no longer suits the engine, delete it", err))
		case r.Failure == explore.ScheduleMismatch:
			c.Note("the schedule in " + file + " no longer matches the code; " +
				"a search of its program found no violation, but was not complete")
		case r.Failure != "":
			var text strings.Builder
			r.Replay = c.Command
			_ = readable(r).WriteText(&text) // a Builder takes all
			err = exit.WithCode(exit.Failed, fmt.Errorf("the violation in %s still occurs", file))
			return &Report{Verdict: exit.Verdict(err, "", "the other programs"), Err: err, Text: text.String()}, nil
		}
	}
	return nil, nil
}

// replayOnEngine ignores the name of the file's variant, because the package may have been renamed.
func (c *Config) replayOnEngine(ctx context.Context, name string) (*explore.Report, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(limit.SmallBytes.Reader(transform.NewReader(f, unicode.BOMOverride(transform.Nop))))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	s, err := decodeViolation(name, text)
	if err != nil {
		return nil, err
	}
	s.Variant = c.Variants[0].Name
	return s.replay(ctx, name, "", c.Variants)
}
