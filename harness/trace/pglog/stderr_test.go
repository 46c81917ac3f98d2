package pglog

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/trace"
	"xidlab/harness/trace/internal/tally"
	"xidlab/internal/test/testfile"
)

// importValues is Import without the numbering of keys, so that a test sees the values that were read.
func importValues(o Options, files ...string) (*trace.Trace, *Report, error) {
	return newImporter(storeMemory).importFiles(o, files)
}

func importWith(o Options, text string) (string, error) {
	o.Stdin = strings.NewReader(text)
	tr, _, err := importValues(o, "-")
	if err != nil {
		return "", err
	}
	return brief(tr), nil
}

// TestPrefixes: each start of a line, with DB for the database, gives two databases.
func TestPrefixes(t *testing.T) {
	const at = "2026-03-01 10:00:00.250 CET"
	for _, c := range []struct{ given, start string }{
		{"", at + " [PID] app@DB "},
		{"", at + " [PID] app@server@DB "},
		{"", "2026-03-01 10:00:00 +01 [PID-1] app@DB "},
		{"", at + " [PID] 6b2da4f1.PID 1 3/6 0 00000 app@DB [idle] "},
		{"", "2026-03-01 10:00:00 UTC:10.0.0.1(5000):app@DB:[PID]:"},
		{"", "2026-03-01 10:00:00 UTC:fe80::1(5000):app@DB:[PID]:"},
		{"", at + ":[local]:app@DB:[PID]:1:00000:2026-03-01 09:00:00 CET:3/6:0:6b2da4f1.PID:pgAdmin 4 - DB:x:"},
		{"", at + " [PID]: [1-1] user=app,db=DB,app=PostgreSQL JDBC Driver,client=[local] "},
		{"", at + " [PID]: db=DB,user=app,app=IDE - SQL: x,client=::1 "},
		{"%n|%-6p|%10d|%%%z ", "1772355600.250|PID    |      DB|% "},
		{"%m [%p] %a %u %d %x ", at + " [PID] JDBC Driver 4 app DB 0 "},
		{"%m [%p] %u@%d %a ", at + " [PID] Ann Lee@example.com@DB psql "},
		{"%m,%p,%d,", at + ",PID,DB,"},
		{"{%d} %c %t", "{DB} 6b2da4f1.PID 2026-03-01 10:00:00 CET "},
	} {
		line := func(pid, database string) string {
			return strings.NewReplacer("PID", pid, "@DB", "@"+database, "=DB", "="+database, "DB|", database+"|", "DB,", database+",", "{DB", "{"+database, " DB 0", " "+database+" 0").Replace(c.start) +
				"LOG:  statement: insert into t\n\tvalues (1)\n"
		}
		got, err := importWith(Options{Prefix: c.given}, line("11", "shop")+line("12", "crm"))
		if want := "0 allocate-committed shop/t\n0 allocate-committed crm/t"; got != want || err != nil {
			t.Errorf("%q: %v\n%s", c.start, err, got)
		}
	}
}

// stderrOf writes lines "PID SEVERITY: text" with Debian's prefix, a millisecond apart.
// A line without a PID stays as it is.
func stderrOf(lines ...string) string {
	var b strings.Builder
	for i, line := range lines {
		if pid, message, _ := strings.Cut(line, " "); pid != "" && digit(pid[0]) {
			line = fmt.Sprintf("2026-03-01 10:00:00.%03d UTC [%s] app@shop %s", i, pid, strings.Replace(message, ": ", ":  ", 1))
		}
		b.WriteString(line + "\n")
	}
	return b.String()
}

func TestStderrLogs(t *testing.T) {
	sql := func(pid int, text string) string { return fmt.Sprintf("%d LOG: statement: %s", pid, text) }
	for name, c := range map[string]struct {
		log  string
		want expectation
	}{
		"a process id is used again": {
			stderrOf(sql(1, "begin isolation level serializable"), "1 LOG: connection received: host=[local]", sql(1, "select 1"),
				sql(1, "begin"), "1 LOG: disconnection: session time: 0:00:01", sql(1, "select 2")),
			expectation{"2/2/0", nil, []string{"0.002 begin read committed", "3 sessions"}},
		},
		"a crash ends every session": {
			stderrOf(sql(1, "begin"), "9 LOG: terminating any other active server processes", sql(1, "select 1")),
			expectation{"1/1/0", []Kind{crash}, []string{"0.001 rollback"}},
		},
		"no sleep outlasts the server": {
			stderrOf(sql(1, "begin"), sql(1, "select pg_sleep(30)"), "9 LOG: received immediate shutdown request"),
			expectation{"0/1/0", []Kind{crash}, []string{"0.002 rollback"}},
		},
		"files joined newest first": {
			strings.Replace(stderrOf(sql(1, "commit")), ".000", ".900", 1) + stderrOf(sql(1, "begin")),
			expectation{"0/1/0", []Kind{disorder}, nil},
		},
		"a function logs what looks like a statement": {
			stderrOf(sql(1, "select 1"), sql(1, "delete from t"), "1 CONTEXT: PL/pgSQL function f() line 1 at RAISE"),
			expectation{"1/0/0", nil, nil},
		},
		"set_config": {
			stderrOf(sql(1, "select pg_catalog.set_config('default_transaction_isolation', 'repeatable read', false)"),
				sql(1, "select set_config('default_transaction_isolation', 'serializable', true)"), sql(1, "select 1")),
			expectation{"3/0/0", nil, []string{"0 begin read committed", "0.002 begin repeatable read"}},
		},
		"a session is killed before the COMMIT on its line": {
			stderrOf(sql(1, "begin; select pg_sleep(9); commit"), "1 FATAL: terminating connection due to administrator command", "1 STATEMENT: begin; select pg_sleep(9); commit"),
			expectation{"0/1/0", []Kind{ambiguousError}, []string{"0.001 rollback"}},
		},
		"a parallel worker's error is not counted twice": {
			stderrOf(sql(1, "select 1/a from t"), "1 ERROR: division by zero", "1 STATEMENT: select 1/a from t") +
				"2026-03-01 10:00:00.001 UTC [2] ERROR:  division by zero\n2026-03-01 10:00:00.001 UTC [2] STATEMENT:  select 1/a from t\n",
			expectation{"0/1/0", nil, []string{"1 sessions"}},
		},
		"a syntax error belongs to no logged statement": {
			stderrOf(sql(1, "insert into t values (1)"), `1 ERROR: syntax error at or near "selec" at character 1`, "1 STATEMENT: selec", sql(1, "select 1")),
			expectation{"2/1/1", nil, []string{"allocate-committed"}},
		},
		"an error points into a line of two transactions": {
			stderrOf(sql(1, "delete from t; commit; select é from t"), `1 ERROR: column "é" does not exist at character 31`, "1 STATEMENT: delete from t; commit; select é from t"),
			expectation{"1/1/1", nil, nil},
		},
		"a duration moves the start back; a failed statement has none": {
			stderrOf("1 LOG: duration: 0.010 ms  statement: begin", "2 LOG: duration: 0.5 ms  plan:", "\tQuery Text: delete from t", "\tTotal 1.0 ms",
				"1 LOG: duration: 3.2 ms  execute <unnamed>: delete from t where a = $1", "1 DETAIL: parameters: $1 = '5'",
				"1 ERROR: duplicate key value", "1 STATEMENT: insert into u values (1)"),
			expectation{"0/1/1", nil, []string{"0.001 write t[a=5]", "0.006 write u\n0.006 rollback"}},
		},
		"only slow statements": {
			stderrOf("1 LOG: duration: 250.1 ms  statement: select 1"),
			expectation{"1/0/0", []Kind{onlySlow}, []string{"0.250 commit", "log_min_duration_statement"}},
		},
		"only writes": {
			stderrOf(sql(1, "delete from t")),
			expectation{"1/0/1", []Kind{OnlyWrites}, []string{"log_statement = mod"}},
		},
		"a rolled-back SET, and one that a savepoint undoes": {
			stderrOf(sql(1, "begin; set default_transaction_isolation = serializable; rollback; begin"), sql(1, "set default_transaction_isolation = 'repeatable read'"),
				sql(1, "savepoint a; reset all; rollback to a; commit"), sql(1, "select 1")),
			expectation{"2/1/0", nil, []string{"0 rollback\n0 begin read committed", "0.003 begin repeatable read"}},
		},
		"the server's default isolation": {
			stderrOf(sql(1, "select 1"), sql(1, "delete from t"), "1 ERROR: could not serialize access due to concurrent update", "1 STATEMENT: delete from t"),
			expectation{"1/1/1", []Kind{UnseenIsolation}, nil},
		},
		"another session decides a prepared transaction": {
			stderrOf(sql(1, "begin; delete from t; prepare transaction 'g'"), sql(1, "select 1"), sql(2, "commit prepared 'g'"),
				sql(1, "begin; prepare transaction 'g'"), sql(2, "rollback prepared 'g'")),
			expectation{"2/1/2", nil, []string{"0.001 commit\n0.002 commit", "0.004 rollback"}},
		},
		"a notification allocates one xid at commit, unless it is rolled back": {
			stderrOf(sql(1, "begin; savepoint a; notify c; rollback to a; commit"), sql(1, "begin; savepoint a; notify c; release a"), sql(1, "commit")),
			expectation{"2/0/1", nil, []string{"0.002 draw 0\n0.002 commit"}},
		},
		"a PREPARE TRANSACTION that fails has an xid": {
			stderrOf(sql(1, "begin; notify c"), sql(1, "prepare transaction 'g'"), "1 ERROR: cannot PREPARE", "1 STATEMENT: prepare transaction 'g'"),
			expectation{"0/1/1", nil, nil},
		},
		"only known functions are exempt from the warning": {
			stderrOf(sql(1, "select pg_replication_origin_create('o')"), sql(1, "select app.now()"), sql(1, "select pg_catalog.pg_backend_pid()")),
			expectation{"3/0/0", []Kind{FunctionCall}, []string{"warning: 2 queries call"}},
		},
		"a file starts inside a message": {
			stderrOf("1 DETAIL: parameters: $1 = '5'", sql(1, "select 1")),
			expectation{"1/0/0", []Kind{strayPart}, nil},
		},
		"a statement that was cut off": {
			stderrOf(sql(1, "select * from t where a = 'cu")),
			expectation{"1/0/0", []Kind{PartlyUnderstood}, []string{"read t\n"}},
		},
		"two EXECUTEs on a line": {
			stderrOf(sql(1, "prepare r as table t; prepare w(int) as delete from t where a = $1"), sql(1, "execute r; execute w(-3)")),
			expectation{"1/0/1", nil, []string{"read t\n", "write t[a=-3]"}},
		},
		"other output, spaces for a tab, verbose errors and no end": {
			strings.TrimSuffix(stderrOf("waiting for server to start", "1 LOG: 00000: statement: select * from t", "    where a = 1", "1 LOCATION: exec_simple_query"), "\n"),
			expectation{"1/0/0", []Kind{OtherOutput, unendedLine}, []string{"read t[a=1]"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			tr, report, err := importText("f.log", c.log)
			c.want.warnings = append(c.want.warnings, noXids)
			c.want.check(t, tr, report, err)
		})
	}
}

func TestDaylightSavingTime(t *testing.T) {
	for _, c := range []struct {
		before, after string
		known         bool
	}{
		{"02:59:59.900 CEST", "02:00:00.100 CET", true},
		{"01:59:59.900 PST", "03:00:00.100 PDT", true},
		{"00:59:59.900 GMT", "02:00:00.100 BST", true},
		{"02:59:59.900 AEDT", "02:00:00.100 AEST", true},
		{"01:59:59.900 +11", "01:30:00.100 +1030", true},
		{"01:59:59.900 AAA", "02:00:00.100 BBB", false},
	} {
		tr, report, err := importText("f.log", fmt.Sprintf("2026-10-25 %s [1] LOG:  statement: begin\n2026-10-25 %s [1] LOG:  statement: end\n", c.before, c.after))
		if err != nil || brief(tr) != "0 begin read committed\n0.200 commit" || (report.Count(zoneChange) == 0) != c.known {
			t.Errorf("%+v: %v, %+v, %+v", c, err, tr, report)
		}
	}
}

func TestRotatedStderrLogs(t *testing.T) {
	lines := strings.SplitAfter(stderrOf("1 LOG: statement: begin", "1 LOG: statement: delete from t", "1 LOG: statement: rollback"), "\n")
	dir := t.TempDir()
	older, newer, empty := filepath.Join(dir, "log.1"), filepath.Join(dir, "log"), filepath.Join(dir, "log.2")
	testfile.Write(t, older, lines[0])
	testfile.Write(t, newer, lines[1]+lines[2])
	testfile.Write(t, empty, "")
	tr, report, err := Options{}.Import(newer, older, empty)
	expectation{"0/1/1", []Kind{noXids}, nil}.check(t, tr, report, err)
}

func TestRotationWithinDelayedLines(t *testing.T) {
	const older, newer = "testdata/rotated-1.log", "testdata/rotated-2.log"
	joined := testfile.Read(t, older) + testfile.Read(t, newer)
	want, _ := importWith(Options{}, joined)
	for _, files := range [][]string{{older, newer}, {newer, older}} {
		tr, report, err := importValues(Options{}, files...)
		expectation{"13/4/10", []Kind{noXids}, []string{want}}.check(t, tr, report, err)
	}
	if _, _, err := (Options{Stdin: strings.NewReader(joined)}).Import("-", newer); !errors.Is(err, errDamaged) {
		t.Errorf("a file that repeats the end of another: %v", err)
	}
}

func TestFilesThatShareLines(t *testing.T) {
	for _, name := range []string{"stderr.log", "reference.csv"} {
		text := testfile.Read(t, "testdata/"+name)
		want, _ := importWith(Options{}, text)
		lines, older := strings.SplitAfter(text, "\n"), filepath.Join(t.TempDir(), name)
		testfile.Write(t, older, strings.Join(lines[:4], ""))
		tr, report, err := importValues(Options{Stdin: strings.NewReader(strings.Join(lines[2:], ""))}, "-", older)
		if err != nil || brief(tr) != want || report.Count(sharedLines) != 2 {
			t.Errorf("%s: %v, %+v", name, err, report)
		}
	}
}

func TestUserWithAtSign(t *testing.T) {
	tr, _, err := importValues(Options{Prefix: "%m [%p] %q%u@%d %a "}, "testdata/user-at.log")
	if err != nil || fmt.Sprint(tr.Objects) != "[users[id=1]]" || tally.Of(tr).Writes != 2 {
		t.Errorf("%+v, %v", tr, err)
	}
}

func TestRefusals(t *testing.T) {
	const at = "2026-03-01 10:00:00.250 CET "
	good := stderrOf("1 LOG: statement: select 1")
	json := `{"timestamp":"2026-03-01 10:00:00.250 CET","session_id":"1.1","line_num":1,"error_severity":"LOG","message":"statement: select 1"}` + "\n"
	for _, c := range []struct {
		prefix, text string
		kind         error
		want         string
	}{
		{"", at + "<1> LOG:  statement: select 1\n", errPrefix, "-prefix"},
		{"", at + "<1> LOG:  listening\n", errPrefix, "-prefix"},
		{"", good + at + "<1> LOG:  statement: select 1\n", errPrefix, "input:2:1"},
		{"", at + "[1] app@shop/psql LOG:  statement: select 1\n", errPrefix, "-prefix"},
		{"%m %p ", good, errPrefix, "does not match"},
		{"%p ", good, errPrefix, "no time"},
		{"%m ", good, errPrefix, "no session"},
		{"", at + "[1] FEHLER:  Division durch Null\n", errTranslated, "lc_messages"},
		{"", at + "[1] СООБЩЕНИЕ:  оператор: begin\n", errTranslated, "lc_messages"},
		{"", at + "[1] \xd1\xce\xce\xc1:  \xee\xef: begin\n", errTranslated, "lc_messages"},
		{"", good + at + "[1] LOG:  instruction : begin\n", errTranslated, "lc_messages"},
		{"", at + "[1] LOG:  \xca\xb8: begin\n", errTranslated, "lc_messages"},
		{"", "Mar  1 10:00:00 db postgres[1]: [3-1] <x> LOG:  statement: select 1\n", errPrefix, "input:1:1: unknown log_line_prefix"},
		{"", "db> " + good, errPrefix, "4 bytes of other text precede"},
		{"%m [%p] %u@%d ", "db> " + good, errPrefix, "4 bytes of other text precede"},
		{"", testfile.Read(t, "testdata/cron-only.log"), errNoStatements, "log_statement"},
		{"", at + "[1] LOG listening on 127.0.0.1:6432\n", errForeign, "the server's log directory"},
		{"", strings.ReplaceAll(good+good, "\n", "\r"), errDamaged, "CR alone"},
		{"", good + "\x00\x00", errDamaged, "input:2:1: damaged log: it has a NUL byte"},
		{"", `{"level":"info"}` + "\n", errForeign, "session_id"},
		{"", json + json[:40], errTruncated, "input:2:"},
		{"", json + "oops\n" + json, errDamaged, "input:2:1: damaged jsonlog"},
		{"", json + "{}\n", errDamaged, "input:2:1: damaged jsonlog"},
	} {
		_, err := importWith(Options{Prefix: c.prefix}, c.text)
		if !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got %v, want %q", c.text, err, c.want)
		}
	}
}
