//go:build race

package check

import "runtime"

func racesFound() int { return runtime.RaceErrors() }
