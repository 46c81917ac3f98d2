package pglog

import (
	"errors"
	"io"
	"runtime"
	"strings"
	"testing"
)

// starts begin a statement in each format, and ends end it.
var (
	starts = map[logFormat]string{
		csvlog:    `2026-03-01 10:00:00.000 UTC,u,d,1,,1.1,,idle,,3/1,0,LOG,00000,"statement: `,
		jsonlog:   `{"timestamp":"2026-03-01 10:00:00.000 UTC","session_id":"1.1","error_severity":"LOG","message":"statement: `,
		stderrLog: "2026-03-01 10:00:00.000 UTC [1] LOG:  statement: ",
	}
	ends = map[logFormat]string{csvlog: "\",,,,,,,,\n", jsonlog: "\"}\n", stderrLog: "\n"}
)

// An endless reader repeats its text, and counts the bytes.
type endless struct {
	text string
	n    int
}

func (e *endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = e.text[(e.n+i)%len(e.text)]
	}
	e.n += len(p)
	return len(p), nil
}

func TestEndlessInputIsRefused(t *testing.T) {
	const limit = 1 << 20
	for _, c := range []struct {
		start, text string
		kind        error
	}{
		{starts[csvlog], "x", errLimit}, {starts[csvlog], "\n", errLimit}, {starts[csvlog] + `"`, ",", errDamaged},
		{starts[jsonlog], "x", errLimit},
		{starts[stderrLog], "x", errLimit}, {starts[stderrLog], "\n\tx", errLimit}, {starts[stderrLog], "\x00", errForeign},
		{"db-1  | " + starts[stderrLog], "x", errLimit}, {`[{"textPayload":"`, "x", errLimit}, {"timestamp,message\n1,", "x", errLimit},
		{"", "\x00", errForeign}, {"", "x", errForeign}, {"", "\n", errForeign},
	} {
		rest := &endless{text: c.text}
		_, _, err := Options{MaxRecord: limit, Stdin: io.MultiReader(strings.NewReader(c.start), rest)}.Import("-")
		if !errors.Is(err, c.kind) || c.kind == errLimit && !strings.Contains(err.Error(), "limit of 1 MiB") || rest.n > 2*limit {
			t.Errorf("%q and %q: after %d bytes: %v", c.start, c.text, rest.n, err)
		}
	}
}

func TestLimitsAreExact(t *testing.T) {
	for f, start := range starts {
		record := start + "select 1" + ends[f]
		for limit, want := range map[int]error{len(record): nil, len(record) - 1: errLimit} {
			if _, err := importWith(Options{MaxRecord: int64(limit)}, record+record); !errors.Is(err, want) {
				t.Errorf("%s, limit %d: %v", f, limit, err)
			}
		}
	}
	nested := func(depth int) (string, error) {
		return importWith(Options{}, starts[stderrLog]+"select * from t where "+strings.Repeat("(", depth)+"a = 1"+strings.Repeat(")", depth)+"\n")
	}
	if got, err := nested(maxNesting); err != nil || !strings.Contains(got, "read t[a=1]") {
		t.Errorf("%v\n%s", err, got)
	}
	if _, err := nested(maxNesting + 1); !errors.Is(err, errLimit) || !strings.Contains(err.Error(), "100000") {
		t.Error(err)
	}
}

// TestMemoryOfLongStatements bounds all that is allocated, which is more than the peak.
func TestMemoryOfLongStatements(t *testing.T) {
	const size, factor = 2 << 20, 12
	for _, c := range []struct {
		format              logFormat
		first, middle, last string
	}{
		{csvlog, "insert into t values ", "(1),", "(1)"},
		{jsonlog, "insert into t values ", "(1),", "(1)"},
		{stderrLog, "insert into t values ", "(1),\n\t", "(1)"},
		{stderrLog, "select * from t where a in (", "1,", "1)"},
		{stderrLog, "select 1", "+1", ""},
		{stderrLog, "create view v as select 1", ",1", ""},
	} {
		text := starts[c.format] + c.first + strings.Repeat(c.middle, size/len(c.middle)) + c.last + ends[c.format]
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := importWith(Options{}, text)
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; err != nil || used > factor*size {
			t.Errorf("%+v: %d bytes for %d, %v", c, used, size, err)
		}
	}
}

func TestPartsOfAMessageAreLimited(t *testing.T) {
	defer func(old int) { mostParts = old }(mostParts)
	mostParts = 2
	if _, err := importWith(Options{}, starts[stderrLog]+"end; end; end\n"); !errors.Is(err, errLimit) {
		t.Errorf("three statements: %v", err)
	}
	for _, sql := range []string{"select from a, b, c", "select from (select), (select), (select)"} {
		if _, report, err := importText("f", starts[stderrLog]+sql+"\n"); err != nil || report.Count(PartlyUnderstood) != 1 {
			t.Errorf("%s: %+v, %v", sql, report, err)
		}
	}
}
