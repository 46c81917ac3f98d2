package predictcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/render"
	"xidlab/harness/predict"
	"xidlab/harness/predict/profile"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/outfile"
)

// validate judges the model on the published measurements, and on the file if there is one.
func validate(ctx context.Context, inv *base.Invocation, f *predictFlags, path string) error {
	var inputs []string
	if !slices.Contains(profile.Names(), f.machine) {
		inputs = append(inputs, f.machine)
	}
	if err := outfile.Machine.Check(f.fit, inputs...); err != nil {
		return err
	}
	if outfile.IsStdout(f.fit) {
		inv.Out = inv.Log
	}
	file, err := newPrediction(inv, f, evidence.KindValidation)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.fit), 0o777); err != nil {
		return exit.EnvironmentError(fmt.Errorf("%w; choose another -fit", err))
	}
	show := render.NewProgress(inv.Log)
	f.Published, f.Stage, f.Note = inv.Published, show.Say, func(text string) { inv.Note(text) }
	v, missed := predict.Validate(ctx, f.Config, path)
	if show.Clear(); v == nil {
		return missed
	}
	file.Validation, file.Designs = v, base.DesignsOf(inv.Variants)
	err = presentPrediction(inv, f, file, func(w io.Writer) { render.Validation(w, v) })
	if f.fit != "" {
		if failed := outfile.Machine.Replace(f.fit, func(w io.Writer) error { return writeProfile(w, v.Run.Machine) }); failed != nil {
			err = exit.Join(err, exit.EnvironmentError(fmt.Errorf("%w; choose another -fit", failed)))
		} else {
			fmt.Fprintln(inv.Log, "profile ", f.fit)
		}
	}
	return exit.Join(err, missed)
}

func writeProfile(w io.Writer, p evidence.Profile) error {
	e := json.NewEncoder(w)
	e.SetIndent("", " ")
	return e.Encode(p)
}
