package sheet

import (
	"bytes"
	"encoding/csv"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// CSV returns the table of the runs, or nil if they have no cases. The parameters come last, so that the other
// columns are the same for every run.
func CSV(runs []*measured.Run) []byte {
	all := make([][]record, len(runs))
	var keys []string
	for i, r := range runs {
		all[i] = records(r)
		for _, c := range all[i] {
			keys = slices.AppendSeq(keys, maps.Keys(c.params))
		}
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	rows := [][]string{strings.Fields(`stage workload variant threads mode unit median low high samples
		baseline ratio ratio_low ratio_high p99 conflicts_percent note machine started`)}
	for _, key := range keys {
		rows[0] = append(rows[0], text(key))
	}
	for i, r := range runs {
		for _, c := range all[i] {
			row := append(c.cells(), text(r.Env.Fingerprint()), r.Started.UTC().Format(time.RFC3339))
			for _, key := range keys {
				row = append(row, value(c.params[key]))
			}
			rows = append(rows, row)
		}
	}
	if len(rows) == 1 {
		return nil
	}
	var b bytes.Buffer
	_ = csv.NewWriter(&b).WriteAll(rows) // a buffer takes everything
	if bytes.ContainsFunc(b.Bytes(), func(r rune) bool { return r > unicode.MaxASCII }) {
		return append([]byte("\uFEFF"), b.Bytes()...) // without this mark, Excel does not read UTF-8
	}
	return b.Bytes()
}

func (c *record) cells() []string {
	return slices.Concat(
		[]string{c.stage, text(c.workload), text(c.variant), positive(float64(c.threads)), text(c.mode), text(c.unit)},
		estimate(c.value), []string{positive(float64(c.value.N)), text(c.baseline)},
		estimate(c.ratio), []string{positive(c.p99), c.conflicts, text(strings.Join(c.notes, ", "))})
}

// estimate returns a median and its 95 % confidence interval. What is unknown stays empty.
func estimate(s stats.Summary) []string {
	switch {
	case s.N == 0:
		return []string{"", "", ""}
	case s.Short():
		return []string{number(s.Median), "", ""}
	}
	return []string{number(s.Median), number(s.Lo), number(s.Hi)}
}

// number keeps the whole integer part, and at least six digits.
func number(x float64) string {
	if x >= 1e5 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return format.Significant(x, 6)
}

func positive(x float64) string {
	if x <= 0 {
		return ""
	}
	return number(x)
}

var (
	// A spreadsheet reads these as a formula, a number, a truth value or a date.
	converted = regexp.MustCompile(`(?i)^(\PL|(true|false)$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-./ ]*\d[-./ \d]*$)`)
	// In some locales a semicolon starts the next cell.
	nextCell = regexp.MustCompile(`;([\s"]*[-=+@])`)
	literal  = regexp.MustCompile(`^(\d+(\.\d+)?|true|false)$`)
)

// text returns a cell that a spreadsheet takes as text.
func text(s string) string {
	s = nextCell.ReplaceAllString(format.Printable(strings.Join(strings.Fields(s), " ")), ";'$1")
	if converted.MatchString(s) {
		return "'" + s
	}
	return s
}

// value is like text, but leaves a number or a truth value as it is.
func value(s string) string {
	if literal.MatchString(s) {
		return s
	}
	return text(s)
}
