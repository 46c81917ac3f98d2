//go:build unix

package postgres

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"xidlab/harness/trace"
	"xidlab/harness/trace/pglog"
)

// builtinCalls lists a call of each pg_ and txid_ function.
const builtinCalls = `
select format('select %s(%s)', proname, (
	select string_agg(case t::regtype::text
		when 'boolean' then 'true'
		when 'text' then '''pg_class''::text'
		when 'name' then '''postgres''::name'
		when 'pg_lsn' then '''0/0'''
		when 'pg_snapshot' then '''3:3:'''
		when 'oid' then '1::oid'
		when '"any"' then '0'
		else '''0''::' || t::regtype end, ', ' order by i)
	from unnest(proargtypes) with ordinality a (t, i)))
from pg_proc where proname ~ '^(pg|txid)_'`

// TestFunctionsAgainstServer: a built-in function either causes a warning, or has as many
// xids in the trace as on the server.
func TestFunctionsAgainstServer(t *testing.T) {
	newCluster(t).serve(t, nil, func(admin *pgconn.PgConn) {
		results, err := admin.Exec(t.Context(), builtinCalls).ReadAll()
		must(t, err)
		byXids := map[int]int{}
		for _, row := range results[0].Rows {
			call := string(row[0])
			tr, report, err := pglog.Options{Stdin: strings.NewReader("2026-03-01 10:00:00 UTC [1] LOG:  statement: " + call + "\n")}.Import("-")
			must(t, err)
			if report.Count(pglog.FunctionCall) > 0 {
				continue
			}
			before := numbers(t, admin, allocateXid)[0]
			err = admin.Exec(t.Context(), call).Close()
			xids := numbers(t, admin, allocateXid)[0] - before - 1
			if byXids[xids]++; err != nil || xids != kindsIn(tr)[trace.Draw] {
				t.Errorf("%s: %d xids on the server, %d in the trace; error %v", call, xids, kindsIn(tr)[trace.Draw], err)
			}
		}
		t.Logf("%d functions; without a warning, %d allocate an xid and %d do not", len(results[0].Rows), byXids[1], byXids[0])
		if byXids[0] == 0 || byXids[1] == 0 {
			t.Error("want some of each")
		}
	})
}
