package pglog

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/trace"
	"xidlab/harness/trace/internal/tally"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// totals returns commits/rollbacks/xids.
func totals(tr *trace.Trace) string {
	st := tally.Of(tr)
	return fmt.Sprintf("%d/%d/%d", st.Commits+st.Allocated, st.Rollbacks, st.Draws+st.Allocated)
}

func warned(r *Report) (kinds []Kind) {
	for _, n := range r.Notes {
		if n.Kind.warning() {
			kinds = append(kinds, n.Kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}

// An expectation is what an import must give. Lines are those of brief, or of the report.
type expectation struct {
	totals   string
	warnings []Kind
	lines    []string
}

func (want expectation) check(t *testing.T, tr *trace.Trace, report *Report, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	text.WriteString(brief(tr) + "\n")
	report.WriteTo(&text)
	slices.Sort(want.warnings)
	if got := totals(tr); got != want.totals || !slices.Equal(warned(report), want.warnings) {
		t.Errorf("%s, want %s and the warnings %q:\n%s", got, want.totals, want.warnings, &text)
	}
	testtext.Contains(t, text.String(), want.lines...)
}

// TestRecordedCases has the server's counts, without lone SET, PREPARE and COMMIT or
// ROLLBACK PREPARED. Where the log cannot show them, it has the warning.
func TestRecordedCases(t *testing.T) {
	t.Cleanup(testsize.RelaxGC())
	for name, want := range map[string]expectation{
		"reference.csv":          {"4/1/4", nil, []string{"14 statements, 1 sessions"}},
		"jsonlog.json":           {"4/1/4", nil, nil},
		"stderr.log":             {"4/1/4", []Kind{noXids}, nil},
		"packed.csv.zst":         {"4/1/4", nil, nil},
		"by-duration.csv":        {"4/1/4", nil, []string{"begin repeatable read"}},
		"connections.csv":        {"4/1/4", nil, []string{"1 sessions\n      2 messages other than statements and errors (connections, warnings, …), left out (first: testdata/connections.csv:1:1)\n"}},
		"savepoint-error.csv":    {"1/0/2", nil, []string{"0.005 savepoint 1\n0.007 rollback-to 1", "write acct[id=1]", "draw 1\n0.012 write acct[id=2]"}},
		"error-after-commit.csv": {"1/1/2", nil, []string{"write acct[id=1]\n0 commit"}},
		"two-prepares.csv":       {"3/0/2", nil, []string{"read acct[id=1]", "write acct[id=2]", "write acct[id=3]"}},
		"isolation-modes.csv":    {"1/0/1", nil, []string{"0 begin serializable\n0.005 snapshot\n0.005 read acct[id=1]\n0.008 draw 0"}},
		"two-databases.csv":      {"2/0/2", nil, []string{"read shop/acct[id=1]", "read crm/acct[id=2]", "write shop/acct[id=2]", "write crm/acct[id=1]"}},
		"client-gone.csv":        {"2/1/2", nil, []string{"0.005 rollback"}},
		"clock-change.csv":       {"3/0/3", nil, []string{"0.413 commit\n0.418 begin", "0.423 commit\n1 files"}},
		"two-phase.csv":          {"1/1/1", nil, []string{"0.008 commit\n0.010 rollback"}},
		"procedure.csv":          {"2/1/2", []Kind{opaqueBody, routineCommit}, []string{"0.002 draw 0\n0.002 rollback"}},
		"long-statement.csv.gz":  {"1/0/1", nil, []string{"write ev"}},
		"nested-join.csv":        {"2/0/0", nil, []string{"0 read roles\n0 read user_roles\n0 read users\n", "0.003 read user_roles\n0.003 read users\n"}},
		"cte-name.csv":           {"1/0/0", nil, []string{"read users\n"}},
		"keyword-column.csv":     {"2/0/0", nil, []string{"snapshot\n0 read mails[id=1]\n0 commit", "snapshot\n0.001 read mails[id=1]\n0.001 commit"}},
		"lock-subquery.csv":      {"1/0/1", nil, []string{"read user_roles\n0 draw 0\n0 write users\n0 commit"}},
		"notify.csv":             {"3/0/3", nil, []string{"0 begin read committed\n0 draw 0\n0 commit", "0.002 draw 0\n0.002 commit"}},
		"pg-function.csv":        {"2/0/2", nil, nil},
		"walsender.csv":          {"1/0/0", nil, []string{"begin repeatable read", "read a\n"}},
		"wrapped.log":            {"1/0/1", []Kind{noXids}, []string{"write carts[id=9]"}},
		// The server did 4/1/4 and 5/0/5.
		"only-writes.csv": {"1/3/4", []Kind{UnloggedControl, UnloggedTransactions}, []string{"log_statement = all (mod"}},
		"unseen-xids.csv": {"5/0/2", []Kind{FunctionCall, UnseenXids}, []string{"xids span 5, and the trace allocates 2"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr, report, err := importValues(Options{}, "testdata/"+name)
			want.check(t, tr, report, err)
			if err == nil && report.Count(LateStart) > 0 {
				t.Error("every session begins in the log")
			}
		})
	}
	if _, _, err := (Options{}).Import("testdata/german.csv"); !errors.Is(err, errTranslated) || !strings.Contains(err.Error(), "lc_messages") {
		t.Errorf("german.csv: %v", err)
	}
}

// TestFormatsAgree: the three logs are of one run.
func TestFormatsAgree(t *testing.T) {
	want, _, err := Options{}.Import("testdata/reference.csv")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"reference.csv", "jsonlog.json", "stderr.log"} {
		text := testfile.Read(t, "testdata/"+name)
		for form, text := range map[string]string{"as it is": text, "CRLF": strings.ReplaceAll(text, "\n", "\r\n"), "blank lines": "\n" + text + "\n\n"} {
			got, _, err := Options{Stdin: strings.NewReader(text)}.Import("-")
			if err != nil || brief(got) != brief(want) || !got.Start.Equal(want.Start) {
				t.Errorf("%s, %s: %v, or another trace", name, form, err)
			}
		}
		if name == "reference.csv" {
			continue
		}
		if _, _, err := (Options{}).Import("testdata/reference.csv", "testdata/"+name); !errors.Is(err, errDamaged) || !strings.Contains(err.Error(), "given twice") {
			t.Errorf("one log in two formats, %s: %v", name, err)
		}
	}
	if _, _, err := (Options{}).Import("testdata/stderr.log", "testdata/stderr.log"); !errors.Is(err, errDamaged) {
		t.Errorf("a stderr log given twice: %v", err)
	}
}

func TestStartIsUTC(t *testing.T) {
	tr, _, err := Options{}.Import("testdata/clock-change.csv")
	if err != nil || !tr.Start.Equal(time.Date(2026, 12, 24, 23, 6, 31, 800e6, time.UTC)) {
		t.Errorf("%+v, %v", tr, err)
	}
}

func TestOldCSVLogs(t *testing.T) {
	for _, columns := range []int{22, 23, 27} {
		tr, report, err := importText("f.csv", logOf(columns, row{tx: 1, msg: "statement: delete from t"}))
		expectation{"1/0/1", nil, nil}.check(t, tr, report, err)
	}
}

func TestEditedLineNumbers(t *testing.T) {
	tr, report, err := importText("f.csv", logOf(26, row{tx: 1, msg: "statement: table a"}, row{tx: 2, msg: "statement: table b"}, row{tx: 3, line: 1, msg: "statement: table c"}))
	expectation{"3/0/0", []Kind{repeatedLines}, []string{"read c\n0 commit\n1 files"}}.check(t, tr, report, err)
}
