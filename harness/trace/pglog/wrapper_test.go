package pglog

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testfile"
)

// A message is what the server logs at once. PREFIX stands for its log_line_prefix.
type message struct {
	pid  int
	text string
}

// hosted has what wrappers can break: comments, long lines and words, parts, and text that
// looks like a wrapper's.
var hosted = []message{
	{11, "PREFIX LOG:  statement: begin"},
	{12, "PREFIX LOG:  statement: select 1 -- note\n\t\n\tfrom a -- " + strings.Repeat("join x ", 200) + "\n\twhere c = '#012345'"},
	{11, "PREFIX LOG:  execute s: update b\n\tset n = 1 where id = $1\nPREFIX DETAIL:  parameters: $1 = '" + strings.Repeat("k", 2000) + "'"},
	{12, "PREFIX LOG:  statement: select '" + strings.Repeat("x HINT:  ", 2000) + "' from c"},
	{11, "PREFIX ERROR:  deadlock detected\nPREFIX STATEMENT:  update b\n\tset n = 1 where id = $1"},
}

// A hostedEvent is a message with its prefix.
type hostedEvent struct {
	message
	at       time.Time
	sequence int // in its process
}

func hostedEvents(prefix string) (events []hostedEvent) {
	for i, m := range hosted {
		at := time.Date(2025, 12, 31, 23, 59, 58+i, 0, time.UTC)
		start := strings.NewReplacer("%m", at.Format(time.DateTime+".000 UTC"), "%p", strconv.Itoa(m.pid), "%l", strconv.Itoa(1+i/2+i/4)).Replace(prefix)
		m.text = strings.ReplaceAll(m.text, "PREFIX ", start)
		events = append(events, hostedEvent{m, at, 5 + i/2})
	}
	return events
}

// fill writes a template for a piece of e's text.
func (e hostedEvent) fill(template string, chunk int, text string) string {
	quoted, _ := json.Marshal(text)
	return strings.NewReplacer(
		"ISO", e.at.Format(time.RFC3339), "STAMP", e.at.Format(time.Stamp), "MILLIS", fmt.Sprint(e.at.UnixMilli()), "DATETIME", e.at.Format(time.DateTime),
		"PID", fmt.Sprint(e.pid), "SEQ", fmt.Sprint(e.sequence), "CHUNK", fmt.Sprint(chunk), "TEXT", text, "JSON", string(quoted),
		"OCTAL", strings.NewReplacer("\t", "#011", "\n", "#012").Replace(text), "SPACES", strings.TrimRight(strings.ReplaceAll(text, "\t", "    "), " "),
	).Replace(template)
}

func whole(text string) []string  { return []string{text} }
func byLine(text string) []string { return strings.Split(text, "\n") }

// syslogChunks splits lines above 900 bytes, before a space if there is one.
func syslogChunks(text string) (chunks []string) {
	for _, line := range byLine(text) {
		for len(line) > 900 {
			n := cmp.Or(max(strings.LastIndex(line[:901], " "), 0), 900)
			chunks, line = append(chunks, line[:n]), line[n:]
		}
		chunks = append(chunks, line)
	}
	return chunks
}

func dockerChunks(text string) (chunks []string) {
	for line := range strings.Lines(text + "\n") {
		for chunk := range slices.Chunk([]byte(line), 16<<10) {
			chunks = append(chunks, string(chunk))
		}
	}
	return chunks
}

type host struct {
	prefix      string
	split       func(string) []string
	record      string // a template
	list        string // around the records, at the %s
	newestFirst bool
}

func (h host) log() string {
	var records []string
	for _, e := range hostedEvents(h.prefix) {
		for i, text := range h.split(e.text) {
			records = append(records, e.fill(h.record, i+1, text))
		}
	}
	if h.newestFirst {
		slices.Reverse(records)
	}
	separator := "\n"
	if strings.Contains(h.list, "[") {
		separator = ",\n"
	}
	return fmt.Sprintf(cmp.Or(h.list, "%s"), strings.Join(records, separator)) + "\n"
}

const stock, rds, cloudSQL = "%m [%p] ", "%m:[local]:u@d:[%p]:", "[%p]: [%l-1] db=d,user=u "

var hosts = map[string]host{
	"rsyslog":             {"user=u,db=d ", syslogChunks, "STAMP db postgres[PID]: [SEQ-CHUNK] OCTAL\nSTAMP db cron[7]: #011from y\nSTAMP db kernel: x", "", false},
	"syslog, no sequence": {stock, syslogChunks, "ISO db postgres[PID]: [CHUNK] OCTAL", "", false},
	"syslog, not split":   {"", whole, "ISO db postgres[PID]: [SEQ] OCTAL#012", "", false},
	"RFC 5424":            {"u@d ", syslogChunks, "<134>1 ISO db postgres PID - -  [SEQ-CHUNK] TEXT", "", false},
	"journal of stderr":   {stock, byLine, "STAMP db postgres[1]: SPACES", "-- Boot 1 --\n%s", false},
	"Heroku":              {" sql_error_code = 00000 ", syslogChunks, "ISO app[web.1]: x\nISO app[postgres.PID]: [RED] [SEQ-CHUNK] TEXT", "", false},
	"Heroku, long prefix": {` sql_error_code = 00000 time_ms = "%m" pid="%p" proc_start_time="%m" session_id="1.%p" vtid="" tid="9" log_line="%l" `, syslogChunks, "ISO d.1 app[postgres.9PID] [RED] [SEQ-CHUNK] SPACES", "", false},
	"compose":             {stock, byLine, "web-1  | \tfrom y\ndb-1   | TEXT", "Attaching to db-1\n%s", false},
	"compose, colours":    {stock, byLine, "\x1b[36mdb_1  |\x1b[0m ISO TEXT", "", false},
	"docker logs -t":      {stock, byLine, "ISO TEXT", "", false},
	"docker json-file":    {stock, dockerChunks, `{"log":JSON,"stream":"stderr","time":"ISO"}`, "", false},
	"Fluent Bit":          {stock, byLine, `{"log":JSON,"stream":"stderr"}`, "", false},
	"Cloud SQL, twice":    {cloudSQL, whole, strings.Repeat(`{"insertId":"SEQ","textPayload":JSON,"timestamp":"ISO"}`, 2), "", false},
	"kubectl --prefix":    {stock, byLine, "[pod/db-0/postgres] TEXT", "", false},
	"Cloud SQL":           {cloudSQL, byLine, `{"textPayload":JSON,"timestamp":"ISO"}`, "", false},
	"gcloud logging read": {cloudSQL, byLine, "{\n\"textPayload\": JSON,\n\"timestamp\": \"ISO\"\n}", "[\n%s\n]", true},
	"jsonPayload":         {cloudSQL, byLine, `{"jsonPayload":{"log":7,"message":JSON},"timestamp":"ISO"}`, "", true},
	"jsonPayload.log":     {stock, byLine, `{"jsonPayload":{"log":JSON}}`, "", false},
	"jsonPayload in CSV":  {rds, whole, `,"TEXT",ISO,`, "textPayload,jsonPayload.MESSAGE,Timestamp,\n%s", false},
	"syslog without pids": {stock, syslogChunks, "ISO db pg: [SEQ-CHUNK] OCTAL", "", false},
	"CloudWatch to S3":    {rds, whole, "ISO TEXT", "", true},
	"aws logs tail":       {rds, whole, "ISO db.SEQ TEXT", "", false},
	"filter-log-events":   {rds, whole, `{"logStreamName":"db.SEQ","timestamp":MILLIS,"message":JSON}`, `{"events": [%s], "searchedLogStreams": [{}]}`, false},
	"Logs Insights":       {rds, whole, `{"@timestamp":"DATETIME","@message":JSON}`, "[%s]", true},
	"CloudWatch console":  {rds, whole, `MILLIS,"TEXT"`, "timestamp,message\n%s", false},
}

func TestWrappersChangeNothing(t *testing.T) {
	for name, h := range hosts {
		plain := host{prefix: stock, split: whole, record: "TEXT"}
		options := Options{}
		if strings.Contains(h.prefix, "tid=") {
			plain.prefix, options.Prefix = stock+"9 ", stock+"%x "
		}
		want, err := importWith(options, plain.log())
		if err != nil || !strings.Contains(want, "read a[c=#012345]") {
			t.Fatal(err, want)
		}
		for _, text := range []string{h.log(), strings.ReplaceAll(h.log(), "\n", "\r\n")} {
			tr, report, err := importText("f", text)
			if err != nil {
				t.Errorf("%s: %v", name, err)
			} else if brief(tr) != want || report.Count(MissingLines)+report.Count(severalServers)+report.Count(PartlyUnderstood) > 0 {
				t.Errorf("%s: %v\n%.600s", name, report.Notes, brief(tr))
			}
		}
	}
}

func TestCloudNativePG(t *testing.T) {
	columns := strings.Fields(`log_time user_name database_name process_id connection_from session_id session_line_num command_tag
		session_start_time virtual_transaction_id transaction_id error_severity sql_state_code message detail hint internal_query
		internal_query_pos context query query_pos location application_name backend_type`)
	text := testfile.Read(t, "testdata/savepoint-error.csv")
	want, _ := importWith(Options{}, text)
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, outer := range []string{"", "[pod/db-1/postgres] "} {
		log := outer + `{"level":"info","msg":"Starting","logging_pod":"db-1"}` + "\n"
		for _, row := range rows {
			record := map[string]string{}
			for i, name := range columns {
				record[name] = row[i]
			}
			object, _ := json.Marshal(record)
			log += fmt.Sprintf(`%s{"level":"info","logging_pod":"db-1","record":%s}`+"\n", outer, object)
		}
		if got, err := importWith(Options{}, log); err != nil || got != want {
			t.Errorf("%q: %v\n%s", outer, err, got)
		}
	}
}

func TestSyslogChunks(t *testing.T) {
	const start = "u@d LOG:  statement: "
	for name, c := range map[string]struct {
		lines []string
		want  expectation
	}{
		"interleaved and swapped": {
			[]string{"a pg[1]: [5-1] " + start + "select", "a pg[2]: [5-2] #011b", "a pg[1]: [5-2] #011from a", "a pg[2]: [5-1] " + start + "table"},
			expectation{"2/0/0", nil, []string{"read a\n", "read b\n"}},
		},
		"repeated": {
			[]string{"a pg[1]: " + start + "table a", "a pg[1]: message repeated 2 times: [ " + start + "table a]"},
			expectation{"3/0/0", nil, nil},
		},
		"lost": {
			[]string{"a pg[1]: [5-1] " + start + "table a", "a pg[2]: [5-2] #011for update", "a pg[1]: [8-1] " + start + "table b"},
			expectation{"2/0/0", []Kind{MissingLines, OtherOutput}, []string{"3 lines are missing", "(first: f:2:1)"}},
		},
		"two servers with one process id": {
			[]string{"a pg[1]: [5-1] " + start + "begin", "b pg[1]: [5-1] " + start + "table a", "a pg[1]: [6-1] " + start + "rollback"},
			expectation{"1/1/0", []Kind{severalServers}, []string{"a pg", "b pg"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			const at = "Feb 29 10:00:00.5 "
			tr, report, err := importText("f", at+strings.Join(c.lines, "\n"+at)+"\n")
			c.want.warnings = append(c.want.warnings, noXids)
			c.want.check(t, tr, report, err)
		})
	}
}

func TestWrapperRefusals(t *testing.T) {
	const record = `{"textPayload":"[1]: [1-1] LOG:  statement: select 1","timestamp":"2026-03-01T10:00:00Z"}`
	for _, c := range []struct {
		text string
		kind error
		want string
	}{
		{"[\n" + record + ",\n", errTruncated, "f:3:"},
		{record + "\n" + record[:30], errTruncated, "f:2:"},
		{record + "\noops\n", errDamaged, "f:2:1"},
		{"[\n" + record + ",\n\n7]", errDamaged, "f:4:1"},
		{"[\n" + record + ",\n\n" + strings.Replace(record, "[1]:", "<1>", 1) + "]", errPrefix, "f:4:1"},
		{"timestamp,message\n1,a\n2,b,c\n", errDamaged, "f:3:1"},
		{`{"logging_pod":"a","record":{` + "\n", errDamaged, "f:1:1"},
		{"db-1  | LOG:  statement: begin\n", errPrefix, "is empty"},
		{strings.ReplaceAll(hosts["docker logs -t"].log(), "\n", "\r"), errDamaged, "CR alone"},
		{"web-1  | hello\n", errForeign, "f:1:1: not a PostgreSQL"},
		{`[{"a":1}]`, errForeign, "jq"},
		{`[{"a":[1,{}],"b":{"c d":"LOG:  statement: begin"}}]`, errForeign, "jq -r"},
		{`{"properties":{"text":"LOG:  statement: begin"}}` + "\n", errForeign, "jq -r"},
		{`{"insertId":"a","protoPayload":{"request":{"@type":"PgAuditEntry"}}}`, errForeign, "docs/workloads.md"},
		{stderrOf("1 LOG: AUDIT: SESSION,1,1,READ,SELECT,,,select 1,<not logged>"), errNoStatements, "log_statement = all"},
		{"Mar  4 10:00:01 db postgres: u@d LOG:  statement: begin\n", errPrefix, "no process id"},
		{"<134>1 2026-03-01T10:00:00Z db postgres - - - [1-1] u@d LOG:  statement: begin\n", errPrefix, "no process id"},
	} {
		if _, _, err := importText("f", c.text); !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %q", c.text, err, c.want)
		}
	}
}

func TestExportCutAnywhere(t *testing.T) {
	const record = `{"textPayload":"[1]: [1-1] LOG:  statement: select 1","timestamp":"2026-03-01T10:00:00Z"}`
	for _, whole := range []string{
		"[\n" + record + " ,\n" + record + "\n]",
		`{"entries": [` + record + ", " + record + `] , "next" : [12, true] }`,
	} {
		for n := strings.Index(whole, record) + len(record); n < len(whole); n++ {
			if _, _, err := importText("f", whole[:n]); !errors.Is(err, errTruncated) {
				t.Errorf("%q: got %v, want ErrTruncated", whole[:n], err)
			}
		}
	}
	for _, end := range []string{",,", " x", ",]", "}", ` {`, `,{"a" 1`} {
		if _, _, err := importText("f", "["+record+end); !errors.Is(err, errDamaged) {
			t.Errorf("a list that ends in %q: got %v, want ErrDamaged", end, err)
		}
	}
}

func TestUnknownWrapperBeforeGivenPrefix(t *testing.T) {
	const line = "u@d LOG:  statement: begin\n"
	for text, want := range map[string]bool{line: false, "01/03/2026 10:00 (7) " + line: true} {
		if _, err := importWith(Options{Prefix: "u@%d "}, text); !errors.Is(err, errPrefix) || strings.Contains(err.Error(), "if a host adds text") != want {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestSourcePositionsChangeNothing(t *testing.T) {
	positioned := strings.NewReplacer("LOG:  ", "LOG:  [postgres.c:1100]  ", "DETAIL:  ", "DETAIL:  [postgres.c:7]  ", "STATEMENT:  ", "STATEMENT:  [elog.c:3]  ",
		`"statement: `, `"[postgres.c:1100]  statement: `)
	for _, log := range []string{hosts["compose"].log() + "other-1  | " + stderrOf("1 LOG: hello"), starts[csvlog] + "table a" + ends[csvlog]} {
		want, wantReport, _ := importText("f", log)
		if got, report, err := importText("f", positioned.Replace(log)); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(report, wantReport) {
			t.Errorf("%.40s: %v, %+v", log, err, report)
		}
	}
}

func FuzzWrappers(f *testing.F) {
	for _, h := range hosts {
		f.Add(h.log())
	}
	f.Fuzz(func(t *testing.T, text string) { importsOrRefuses(t, "", text) })
}

func TestOtherProgramsBetweenAServersLines(t *testing.T) {
	for _, c := range []struct{ first, other, rest string }{
		{
			cloudEntry("1", "db", "2026-03-01 10:00:00 UTC [1] LOG:  statement: update a set n = 1"),
			`{"timestamp":"2026-03-01T10:00:02Z","resource":{"labels":{"pod_name":"db"}},"jsonPayload":{"msg":"scraped"}}`,
			cloudEntry("3", "db", `\twhere id = 7`),
		},
		{
			"textPayload,jsonPayload.msg,timestamp\n2026-03-01 10:00:00 UTC [1] LOG:  statement: update a set n = 1,,2026-03-01T10:00:01Z",
			",scraped,2026-03-01T10:00:02Z",
			"\"\twhere id = 7\",,2026-03-01T10:00:03Z",
		},
		{
			"2026-03-01T10:00:00Z db postgres[1]: [1-1] LOG:  statement: begin",
			"2026-03-01T10:00:01Z db postgres: archived",
			"2026-03-01T10:00:02Z db postgres[1]: [2-1] LOG:  statement: commit",
		},
	} {
		want, _, wantErr := importText("f", c.first+"\n"+c.rest+"\n")
		if got, _, err := importText("f", c.first+"\n"+c.other+"\n"+c.rest+"\n"); err != nil || wantErr != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v, %v: %+v", c.other, err, wantErr, got)
		}
	}
}
