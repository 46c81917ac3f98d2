package pglog

//ci:skip-package race

import (
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// importsOrRefuses: whatever the input, there is one line of error, or a valid trace.
func importsOrRefuses(t *testing.T, prefix, text string) {
	tr, _, err := Options{Prefix: prefix, Stdin: strings.NewReader(text)}.Import("-")
	if err == nil {
		err = tr.Validate()
	} else if !strings.Contains(err.Error(), "please report") && !strings.Contains(err.Error(), "\n") {
		return
	}
	if err != nil {
		t.Fatal(err)
	}
}

func FuzzJSONLog(f *testing.F) {
	for line := range strings.Lines(testfile.Read(f, "testdata/jsonlog.json")) {
		f.Add(line + `{"timestamp":"2026-12-24 23:04:18 CET","session_id":"6b2da4f1.3f61","line_num":20,"vxid":"3/9","txid":7,"error_severity":"ERROR","statement":"call p(); end","cursor_position":3}`)
	}
	f.Fuzz(func(t *testing.T, text string) { importsOrRefuses(t, "", text) })
}

func FuzzStderr(f *testing.F) {
	f.Add("", testfile.Read(f, "testdata/stderr.log"))
	f.Add("", stderrOf("1 LOG: duration: 2.5 ms  execute s: select $1", "1 DETAIL: parameters: $1 = 'x'", "1 FATAL: gone at character 2", "1 STATEMENT: begin;", "\tprepare transaction 'g'"))
	f.Add("%n %-3p %l %q%v %x [%i] ", "1.5 1   1 3/4 0 [idle] LOG:  statement: call p()\n1.7 1   2 3/6 9 [CALL] ERROR:  no\n1.8 2   1 LOG:  database system is shut down\n")
	f.Fuzz(importsOrRefuses)
}

// FuzzSessions builds well-formed logs from a few bytes a record, to reach the states of
// the interpreter that a change of text rarely does.
func FuzzSessions(f *testing.F) {
	statements := []string{
		"begin", "commit", "rollback", "end and chain", "savepoint a", "release a", "rollback to a", "select 1", "delete from t",
		"insert into t values (1)", "call p()", "prepare transaction 'g'", "commit prepared 'g'", "set transaction isolation level serializable", "vacuum", "select pg_sleep(1)",
	}
	tags := []string{"idle", inTx, "idle in transaction (aborted)", "SELECT", "COMMIT", "BIND", "CALL", ""}
	f.Add([]byte("\x00\x00\x10\x00\x08\x51\x01\x84\x51\x03\x07\x13\x02\xb0\x20\x10\x0c\x30"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var b strings.Builder
		for i := 0; i+2 < len(data); i += 3 {
			how, what, ids := data[i], data[i+1], data[i+2]
			sql := statements[what%16]
			if how&8 != 0 {
				sql += "; " + statements[what/16]
			}
			start := "1." + string('0'+rune(how>>5)) + " " + string('1'+rune(how>>4&1)) + " 3/" + string('0'+rune(ids>>5)) + " " + string('0'+rune(ids>>3&3)) + " [" + tags[ids%8] + "] "
			b.WriteString(start + [8]string{
				"LOG:  statement: ", "LOG:  execute s: ", "LOG:  duration: 150 ms  statement: ", "LOG:  duration: 1 ms  execute s: ",
				"ERROR:  no\n" + start + "STATEMENT:  ", "FATAL:  no\n" + start + "STATEMENT:  ", "ERROR:  ", "LOG:  duration: 1 ms\n" + start + "HINT:  ",
			}[how%8] + sql + "\n")
		}
		importsOrRefuses(t, "%n %p %v %x [%i] ", b.String())
	})
}
