// Package backoff makes a thread wait briefly where that keeps cache lines in one core.
package backoff
