package trace

import (
	_ "embed"
	"sync"
)

//go:embed testdata/pgbench-mixed.trace
var pgbench []byte

var decoded = sync.OnceValues(func() (*Trace, error) { return Decode("pgbench-mixed.trace", pgbench) })

// Pgbench returns the built-in trace, recorded from pgbench on PostgreSQL 15. It has TPC-B
// transactions, repeatable read and serializable ones with real retries, savepoints, autocommit
// inserts, and a reader that stays open for four seconds. It was imported from
// testdata/pgbench-mixed.csvlog.gz, and is decoded once and shared.
func Pgbench() (*Trace, error) { return decoded() }
