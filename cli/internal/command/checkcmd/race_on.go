//go:build race

package checkcmd

import "runtime"

func racesFound() int { return runtime.RaceErrors() }
