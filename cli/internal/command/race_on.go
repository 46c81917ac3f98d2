//go:build race

package command

import "runtime"

func racesFound() int { return runtime.RaceErrors() }
