//go:build sim

package explorecmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/search"
	"xidlab/harness/explore"
	"xidlab/internal/exit"
)

// replayKept replays the violations that a test has saved in dir, up to the first that still occurs.
func replayKept(ctx context.Context, inv *base.Invocation, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !os.IsNotExist(err) {
		return exit.EnvironmentError(err)
	}
	for _, e := range entries {
		file, engine := filepath.Join(dir, e.Name()), slices.Clone(inv.Variants)
		if filepath.Ext(file) != ".json" {
			continue
		}
		engine[0].Name = replayedVariant(file) // the package may have been renamed
		r, err := search.Replay(ctx, file, "", engine)
		switch {
		case err != nil:
			return noVerdict(inv, fmt.Errorf("%w; if the file no longer suits the engine, delete it", err))
		case r.Failure == explore.ScheduleMismatch:
			inv.Note("the schedule in " + file + " no longer matches the code; " +
				"a search of its program found no violation, but was not complete")
		case r.Failure != "":
			r.Replay = inv.Test.Rerun
			_ = search.Shown(r).WriteText(inv.Out) // the test reports a failed write of its output
			err = exit.WithCode(exit.Failed, fmt.Errorf("the violation in %s still occurs", file))
			return inv.Conclude(err, "", "the other programs")
		}
	}
	return nil
}
