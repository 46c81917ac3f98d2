//go:build unix

package postgres

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"xidlab/harness/trace"
	"xidlab/harness/trace/pglog"
)

// A lockOracle records which tables the server locked for each statement. The statement runs
// in a transaction that ends with a read of probe, whose key finds it in the trace.
type lockOracle struct {
	t     *testing.T
	admin *pgconn.PgConn // in the same database; it sees no table that the statement creates
	cases map[string]lockCase
}

type lockCase struct {
	name   string
	tables []string // "read t" or "write t", sorted
}

// allocateXid keeps the import from replaying a write that matches no row as a read.
const allocateXid = "select pg_current_xact_id()"

// observe records the locks of a backend, and returns the query that the backend must run next.
func (o *lockOracle) observe(name string, pid uint32) string {
	results, err := o.admin.Exec(o.t.Context(), fmt.Sprintf(`
		select distinct case mode when 'AccessShareLock' then 'read ' else 'write ' end || concat_ws('.', nullif(nspname, 'public'), relname)
		from pg_locks join pg_class c on c.oid = relation join pg_namespace n on n.oid = relnamespace
		where pid = %d and relkind = 'r' and nspname <> 'pg_catalog' order by 1`, pid)).ReadAll()
	must(o.t, err)
	c := lockCase{name: name}
	for _, row := range results[0].Rows {
		c.tables = append(c.tables, string(row[0]))
	}
	id := fmt.Sprint(len(o.cases))
	o.cases["id"+id] = c
	return "select from probe where id = " + id
}

var probeCondition = regexp.MustCompile(`from probe where id = (\d+)`)

// importProbes imports a log in which "id = 7" has become "id7 =0", because a trace keeps only the column of a key.
func importProbes(t *testing.T, log string) (*trace.Trace, *pglog.Report) {
	text, err := os.ReadFile(log)
	must(t, err)
	text = probeCondition.ReplaceAll(text, []byte("from probe where id$1 =0"))
	tr, report, err := pglog.Options{Stdin: bytes.NewReader(text)}.Import("-")
	must(t, err)
	return tr, report
}

func keyColumn(o trace.Object) string {
	column, _, _ := strings.Cut(o.Key, "=")
	return column
}

func (o *lockOracle) compare(log string) {
	tr, report := importProbes(o.t, log)
	used, found, wrong := map[uint32][]string{}, 0, 0
	for _, op := range tr.Ops {
		if op.Kind != trace.Read && op.Kind != trace.Write {
			continue
		}
		switch object := tr.Objects[op.Object]; object.Table {
		case "pg_catalog":
		case "probe":
			found++
			got, want := slices.Compact(slices.Sorted(slices.Values(used[op.Tx]))), o.cases[keyColumn(object)]
			if slices.Equal(got, want.tables) {
				continue
			}
			if wrong++; wrong <= 5 {
				o.t.Errorf("%s\ntrace:  %q\nserver: %q", want.name, got, want.tables)
			}
		default:
			used[op.Tx] = append(used[op.Tx], op.Kind.String()+" "+object.Table)
		}
	}
	o.t.Logf("%d cases, %d with wrong tables", found, wrong)
	if found != len(o.cases) {
		o.t.Errorf("%d of %d cases are in the trace", found, len(o.cases))
	}
	for _, note := range report.Notes {
		if note.Kind == pglog.NotUnderstood || note.Kind == pglog.PartlyUnderstood {
			o.t.Errorf("%+v", note)
		}
	}
}

func TestTablesAgainstLocks(t *testing.T) {
	c := newCluster(t)
	c.serve(t, nil, func(admin *pgconn.PgConn) {
		must(t, admin.Exec(t.Context(), "create database shop").Close())
		must(t, c.connect(t, "shop", "").Exec(t.Context(), tablesSchema()+"create table probe (id int)").Close())
	})
	for name, client := range map[string]func(*cluster, *lockOracle){"random": randomStatements, "gorm": gormStatements} {
		t.Run(name, func(t *testing.T) {
			o := &lockOracle{t: t, cases: map[string]lockCase{}}
			logs := c.serve(t, []string{atStart, "jit = off"}, func(*pgconn.PgConn) {
				o.admin = c.connect(t, "shop", "-c log_statement=none")
				client(c, o)
			})
			o.compare(logs + ".csv")
		})
	}
}

// randomStatements goes on until the server has accepted every choice of the grammar. It
// refuses some combinations, such as FOR UPDATE on an outer join.
func randomStatements(c *cluster, o *lockOracle) {
	t, conn := o.t, c.connect(o.t, "shop", "")
	random := rand.New(rand.NewPCG(*firstSeed, 0))
	unused := map[string]bool{}
	for _, choices := range grammar {
		for _, choice := range choices {
			unused[choice] = true
		}
	}
	for tries := 0; len(o.cases) < *steps || len(unused) > 0; tries++ {
		if tries > 10_000+2**steps {
			t.Fatalf("the server accepted %d statements, and none with %v", len(o.cases), unused)
		}
		g := generator{rand: random}
		sql := g.expand("statement", 2+random.IntN(7))
		must(t, conn.Exec(t.Context(), "begin; "+allocateXid).Close())
		if conn.Exec(t.Context(), sql).Close() == nil {
			must(t, conn.Exec(t.Context(), o.observe(sql, conn.PID())).Close())
			for _, choice := range g.used {
				delete(unused, choice)
			}
		}
		must(t, conn.Exec(t.Context(), "rollback").Close())
	}
}
