package pglog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

var transaction = []string{"begin", "table a", "update a set n = 0", "commit"}

// exported returns the lines of one transaction. The template has the statement at SQL, its number
// at #, and at SECOND a time that changes after the second statement.
func exported(template string) (lines []string) {
	for i, sql := range transaction {
		lines = append(lines, strings.NewReplacer("SQL", sql, "#", fmt.Sprint(i+1), "SECOND", fmt.Sprint(i/2)).Replace(template)+"\n")
	}
	return lines
}

func cloudEntry(second, pod, text string) string {
	return `{"timestamp":"2026-03-01T10:00:0` + second + `Z","resource":{"labels":{"pod_name":"` + pod + `"}},"textPayload":"` + text + `"}`
}

func reversed(lines []string) []string {
	lines = slices.Clone(lines)
	slices.Reverse(lines)
	return lines
}

// importOrdered reports whether the trace is the one transaction, and how many entries were guessed.
func importOrdered(t *testing.T, order Order, lines []string) (right bool, guessed int) {
	t.Helper()
	tr, report, err := Options{Order: order, Stdin: strings.NewReader(strings.Join(lines, ""))}.Import("-")
	if err != nil {
		t.Fatal(err)
	}
	return totals(tr) == "1/0/1" && len(tr.Sessions) == 1, report.Count(unknownOrder)
}

const (
	numberedLine   = "[1]: [#-1] db=d,user=u LOG:  statement: SQL"
	unnumberedLine = "2026-03-01 10:00:00 UTC [1] LOG:  statement: SQL"
)

func TestDirectionFollowsTheEvidence(t *testing.T) {
	for name, lines := range map[string][]string{
		"times":                exported(cloudEntry("SECOND", "db", unnumberedLine)),
		"line numbers":         exported(cloudEntry("0", "db", numberedLine)),
		"the server's times":   exported(cloudEntry("0", "db", "2026-03-01 10:00:00.00# UTC [1] LOG:  statement: SQL")),
		"no time of a wrapper": exported(`{"log":"2026-03-01 10:00:0SECOND UTC [1] LOG:  statement: SQL"}`),
		"another source":       append(exported(cloudEntry("0", "db", unnumberedLine)), exported(cloudEntry("#", "web", "hello"))...),
		"another process": append(exported(cloudEntry("0", "db", unnumberedLine)),
			exported(cloudEntry("0", "db", "2026-03-01 10:00:00.00# UTC [2#] LOG:  checkpoint"))...),
		"jsonlog": exported(`{"timestamp":"2026-03-01T10:00:00Z","jsonPayload":{"timestamp":"2026-03-01 10:00:00 UTC","session_id":"1.1","line_num":#,"error_severity":"LOG","message":"statement: SQL"}}`),
		"csvlog":  exported(cloudEntry("0", "db", `2026-03-01 10:00:00.000 UTC,u,d,1,,1.1,#,,,,,LOG,00000,\"statement: SQL\",,,,,,,,`)),
	} {
		for _, lines := range [][]string{lines, reversed(lines)} {
			if right, guessed := importOrdered(t, "", lines); !right || guessed > 0 {
				t.Errorf("%s: right %v, %d guessed:\n%s", name, right, guessed, lines)
			}
		}
	}
}

func TestUnclearDirectionIsReported(t *testing.T) {
	tied, numbered := exported(cloudEntry("0", "db", unnumberedLine)), exported(cloudEntry("SECOND", "db", numberedLine))
	timed := exported(cloudEntry("SECOND", "db", unnumberedLine))
	other := func(seconds string) (lines []string) {
		for _, second := range seconds {
			lines = append(lines, cloudEntry(string(second), "web", "hello")+"\n")
		}
		return lines
	}
	for name, c := range map[string]struct {
		order   Order
		lines   []string
		right   bool
		guessed int
	}{
		"no evidence":             {"", tied, true, 3},
		"no evidence, reversed":   {"", reversed(tied), false, 3},
		"given":                   {oldestFirst, tied, true, 0},
		"given, reversed":         {newestFirst, reversed(tied), true, 0},
		"a weak majority":         {"", slices.Concat(tied, other("1232")), true, 3},
		"line numbers over times": {"", slices.Concat(numbered[2:], numbered[:2]), true, 2},
		"a source disagrees":      {"", slices.Concat(reversed(timed), other("12345")), false, 2},
		"no equal times":          {"", slices.Concat(exported(cloudEntry("#", "db", unnumberedLine)), other("4321")), true, 0},
	} {
		if right, guessed := importOrdered(t, c.order, c.lines); right != c.right || guessed != c.guessed {
			t.Errorf("%s: right %v, %d guessed", name, right, guessed)
		}
	}
}

func TestOrderOfPlainLogs(t *testing.T) {
	backwards := strings.Join(reversed(exported("2026-03-01 10:00:00 UTC "+numberedLine)), "")
	if _, report, err := importText("f", backwards); err != nil || report.Count(disorder) != 3 {
		t.Error(report, err)
	}
	for order, want := range map[Order]string{newestFirst: "reverse the file", "up": "give oldest-first or newest-first"} {
		if _, err := importWith(Options{Order: order}, backwards); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", order, err)
		}
	}
}

func TestNewestFirstPlainLogIsRefused(t *testing.T) {
	log := stderrOf("1 LOG: statement: begin", "1 LOG: statement: select 1", "1 LOG: statement: commit")
	lines := slices.Collect(strings.Lines(log))
	_, _, err := importText("f", strings.Join(reversed(lines), ""))
	if err == nil || !strings.Contains(err.Error(), "f starts with its newest entry") {
		t.Error(err)
	}
}

func TestOneSwappedPairReversesNothing(t *testing.T) {
	lines := slices.Concat(exported(cloudEntry("0", "db", unnumberedLine)), exported(cloudEntry("1", "db", "2026-03-01 10:00:00 UTC [2] LOG:  checkpoint")),
		reversed(exported(cloudEntry("2", "db", "2026-03-01 10:00:00.00# UTC [3] LOG:  checkpoint"))[:2]))
	if right, guessed := importOrdered(t, "", lines); !right || guessed == 0 {
		t.Errorf("right %v, %d guessed", right, guessed)
	}
}
