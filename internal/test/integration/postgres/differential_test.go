//go:build unix

package postgres

import (
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"xidlab/harness/trace"
	"xidlab/harness/trace/pglog"
)

var (
	firstSeed = flag.Uint64("seed", 1, "seed of the first run; each further run adds one")
	steps     = flag.Int("steps", 2000, "steps of the clients in each run")
	keep      = flag.String("keep", "", "copy the logs of failed runs to the folder `DIR`")
)

const (
	atStart = "log_statement = all"
	atEnd   = "log_min_duration_statement = 0"
)

var (
	connections = []string{"log_connections = on", "log_disconnections = on"}
	explained   = []string{"session_preload_libraries = auto_explain", "auto_explain.log_min_duration = 0"}
)

var runs = []struct {
	name, prefix string
	settings     []string
}{
	{"full", pglog.FullPrefix, []string{atStart}},
	{"full-durations", pglog.FullPrefix, []string{atEnd}},
	{"full-verbose", pglog.FullPrefix, slices.Concat([]string{atStart, atEnd, "log_error_verbosity = verbose", "log_timezone = 'Asia/Kolkata'"}, connections, explained)},
	{"stock", "%m [%p] ", slices.Concat([]string{atStart, "log_duration = on"}, connections)},
	{"debian", "%m [%p] %q%u@%d ", []string{atStart}},
	{"rds", "%t:%r:%u@%d:[%p]:", slices.Concat([]string{atEnd}, explained)},
	{"pgbadger", "%t [%p]: [%l-1] user=%u,db=%d,app=%a,client=%h ", slices.Concat([]string{atEnd}, connections)},
}

func TestAgainstServer(t *testing.T) {
	c := newCluster(t)
	var perConnection int // commits of a session's start
	c.serve(t, nil, func(admin *pgconn.PgConn) {
		for _, name := range databases {
			must(t, admin.Exec(t.Context(), "create database "+name).Close())
			conn := c.connect(t, name, "")
			must(t, conn.Exec(t.Context(), schema).Close())
			must(t, conn.Close(t.Context()))
		}
		perConnection = measure(t, admin, func() { must(t, c.connect(t, databases[0], "").Close(t.Context())) }).commits
	})
	for i, run := range runs {
		t.Run(run.name, func(t *testing.T) {
			seed := *firstSeed + uint64(i)
			w := &workload{
				t: t, cluster: c, rand: rand.New(rand.NewPCG(seed, 0)), hidden: run.prefix == pglog.FullPrefix,
				probes: map[string]string{}, prepared: map[string][]int{}, errors: map[string]int{},
			}
			var want counts
			logs := c.serve(t, append([]string{"log_line_prefix = '" + run.prefix + "'"}, run.settings...), func(admin *pgconn.PgConn) {
				w.admin = admin
				want = measure(t, admin, func() { w.run(*steps) })
			})
			want.commits -= w.omitted + perConnection*w.connections
			t.Logf("seed %d: %d sessions, %+v, errors %v", seed, w.connections, want, w.errors)
			if min(want.commits, want.rollbacks, want.xids, len(w.probes)) < *steps/50 {
				t.Errorf("the clients did too little: %+v, %d probes", want, len(w.probes))
			}
			var first *trace.Trace
			for _, extension := range []string{".csv", ".json", ".log"} {
				tr := w.compare(logs+extension, want)
				if first == nil {
					first = tr
				}
				if (extension != ".log" || w.hidden) && !(slices.Equal(tr.Ops, first.Ops) && slices.Equal(tr.Objects, first.Objects)) {
					t.Errorf("the operations of %s differ from those of the csvlog", extension)
				}
			}
			if t.Failed() && *keep != "" {
				must(t, os.CopyFS(filepath.Join(*keep, run.name), os.DirFS(filepath.Dir(logs))))
			}
		})
	}
}

// compare imports a log and checks it against what the server and the clients saw.
func (w *workload) compare(log string, want counts) *trace.Trace {
	t, name := w.t, filepath.Base(log)
	tr, report := importProbes(t, log)
	n := kindsIn(tr)
	whole := n[trace.AllocateCommitted]
	if got := (counts{n[trace.Commit] + whole, n[trace.Rollback], n[trace.Draw] + whole}); got != want {
		t.Errorf("%s: the trace has %+v, the server %+v", name, got, want)
	}
	levels, probes := map[uint32]trace.Isolation{}, 0
	for _, op := range tr.Ops {
		if op.Kind == trace.Begin {
			levels[op.Tx] = op.Isolation
		}
		if op.Kind != trace.Read {
			continue
		}
		o := tr.Objects[op.Object]
		if level, ok := w.probes[keyColumn(o)]; ok && strings.HasSuffix(o.Table, "/probe") {
			if probes++; level != levels[op.Tx].String() {
				t.Errorf("%s: %v ran at %s, in the trace at %v", name, o, level, levels[op.Tx])
			}
		}
	}
	if probes != len(w.probes) {
		t.Errorf("%s: %d probes of %d are in the trace", name, probes, len(w.probes))
	}
	// The log is complete, so any note of something missing is a false alarm.
	for _, k := range []pglog.Kind{
		pglog.UnloggedControl, pglog.UnloggedTransactions, pglog.OnlyWrites, pglog.UnseenXids, pglog.SurplusXids, pglog.UnseenIsolation,
		pglog.NotUnderstood, pglog.PartlyUnderstood, pglog.TwoPhase, pglog.MissingLines, pglog.LateStart, pglog.AlreadyOpen, pglog.EndUnseen, pglog.OpenAtEnd,
		pglog.MissingError, pglog.UnknownSavepoint, pglog.ErrorElsewhere, pglog.OtherOutput, pglog.NoDatabase,
	} {
		if i := slices.IndexFunc(report.Notes, func(n pglog.Note) bool { return n.Kind == k }); i >= 0 {
			t.Errorf("%s: %+v", name, report.Notes[i])
		}
	}
	return tr
}

// kindsIn counts the operations of each kind.
func kindsIn(tr *trace.Trace) map[trace.Kind]int {
	n := map[trace.Kind]int{}
	for _, op := range tr.Ops {
		n[op.Kind]++
	}
	return n
}
