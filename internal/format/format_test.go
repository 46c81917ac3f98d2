package format

import (
	"fmt"
	"strings"
	"testing"
)

func TestFormat(t *testing.T) {
	table := Table{Align: "l-r"}
	table.Row("µs", "hidden", "n")
	table.Rule()
	table.Row("a|b", "", "10")
	word := strings.Repeat("é", 48)
	for _, c := range [][2]string{
		{Digits(0), "0"}, {Digits(0.0004), "<0.001"}, {Digits(-0.5), "-0.500"}, {Digits(10), "10.0"}, {Digits(12345.6), "12346"},
		{OrDash(0, 2), "-"}, {OrDash(0.01234, 2), "0.01"}, {OrDash(0.01234, 4), "0.0123"},
		{Significant(0.1+0.2, 9), "0.3"},
		{Abridge(" é\n\tbc ", 4), "é bc"}, {Abridge("é bc d", 4), "é bc …"},
		{Abridge("é bcd", 4), "é …"}, {Abridge("abcde", 4), "…"},
		{Group("-1234", ","), "-1234"}, {Group("-123456", ","), "-123,456"}, {Group("1234567", "’"), "1’234’567"},
		{Compact(99_999), "99999"}, {Compact(1_240_000), "1.2M"},
		{Percent(0.1234), "12.3 %"}, {RoundPercent(0.012), "1.2%"}, {RoundPercent(0.123), "12%"},
		{fmt.Sprint(Duration(999)), "999ns"}, {fmt.Sprint(Duration(999.5)), "0.9995µs"}, {fmt.Sprint(Duration(2e12)), "2000s"},
		{Plural(1, "run"), "1 run"}, {Plural(0, "run"), "0 runs"},
		{List(nil, "or"), ""}, {List([]string{"a", "b", "c"}, "or"), "a, b or c"}, {First([]string{"a", "b", "c"}, 1), "a and 2 more"},
		{Command([]string{"run", "-o", "dir", "-save=dir", "it's"}), `run 'it'\''s'`},
		{Paragraph("1. ", 4, strings.Repeat(word+" ", 4)), "1. " + word + " " + word + "\n    " + word + "\n    " + word + "\n"},
		{table.String(), "µs    n\n─────────\na|b  10\n"},
		{table.Markdown(), "| µs | n |\n|---|--:|\n| a\\|b | 10 |\n"},
		{table.HTML(func(row, column int) string { return fmt.Sprintf(" id=%d,%d", row, column) }),
			"<thead><tr><th scope=\"col\" id=0,0>µs</th><th scope=\"col\" id=0,2>n</th></tr></thead>\n<tbody>\n<tr id=1,-1><th scope=\"row\" id=1,0>a|b</th><td id=1,2>10</tr>\n</tbody>"},
		{PlusMinus(0.07), "±7%"}, {PlusMinus(0.071), "±8%"}, {PlusMinus(0), "±0%"},
		{Attached("", 100, 93, 105, Digits), "±7%"}, {Attached(" ", 100, 99, 107.1, Digits), " ±8%"},
		{Attached("", 1, 1, 1, Digits), "±0%"}, {Attached("", 100, 76, 125, Digits), "±25%"},
		{Attached("", 100, 74, 126, Digits), "(74.0–126)"},                                                     // wide
		{Attached("", 100, 98, 112, Digits), "(98.0–112)"}, {Attached("", 100, 88, 102, Digits), "(88.0–102)"}, // lopsided
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
