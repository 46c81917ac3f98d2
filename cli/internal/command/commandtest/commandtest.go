// Package commandtest has a fixed machine and other helpers for the tests of the commands.
package commandtest

import (
	"context"
	"errors"
	"io"

	"xidlab/cli/internal/command/base"
	"xidlab/variants"
)

// FullDisk is a file on a full disk.
type FullDisk struct{}

func (FullDisk) Write([]byte) (int, error) { return 0, errors.New("disk full") }

func Invocation(out, log io.Writer, args ...string) *base.Invocation {
	return &base.Invocation{System: System(func(context.Context) {}), Variants: variants.All, Args: args, Out: out, Log: log}
}
