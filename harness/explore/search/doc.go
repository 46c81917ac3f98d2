// Package search plans explorer and mutant runs, executes them in worker
// processes, and writes and replays violation files. All but FindMutant needs the sim build tag.
package search
