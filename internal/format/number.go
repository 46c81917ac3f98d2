// Package format writes numbers, durations, prose and tables for people to read.
package format

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Digits writes about three significant digits without an exponent.
func Digits(x float64) string {
	if x == 0 {
		return "0"
	}
	if math.Abs(x) < 0.0005 {
		return "<0.001"
	}
	return Fixed(x, 3)
}

// Fixed writes three significant digits, but no more than the given decimals and
// the whole integer part.
func Fixed(x float64, decimals int) string {
	for decimals > 0 && math.Abs(x) >= math.Pow10(3-decimals) {
		decimals--
	}
	return strconv.FormatFloat(x, 'f', decimals, 64)
}

// OrDash is [Fixed] for figures where 0 means that there is none.
func OrDash(x float64, decimals int) string {
	if x == 0 {
		return "-"
	}
	return Fixed(x, decimals)
}

// Significant rounds to n significant digits, without exponent or trailing zeros.
func Significant(x float64, n int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', n, 64), 64) // always well formed
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// Group puts sep between the thousands of an integer with more than four digits.
func Group(integer, sep string) string {
	digits := len(strings.TrimPrefix(integer, "-"))
	if digits <= 4 {
		return integer
	}
	sign := len(integer) - digits
	for i := len(integer) - 3; i > sign; i -= 3 {
		integer = integer[:i] + sep + integer[i:]
	}
	return integer
}

// Compact abbreviates a large count: "1.2M".
func Compact(n int) string {
	switch {
	case n >= 10_000_000:
		return fmt.Sprintf("%.0fM", float64(n)/1e6)
	case n >= 1_000_000:
		return fmt.Sprintf("%.1fM", float64(n)/1e6)
	case n >= 100_000:
		return fmt.Sprintf("%.0fk", float64(n)/1e3)
	}
	return fmt.Sprint(n)
}

// Percent writes a share with one decimal: "12.3 %".
func Percent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }

// RoundPercent writes a share with a decimal only below 10 %: "1.2%", "12%".
func RoundPercent(share float64) string {
	if p := 100 * share; p < 10 {
		return fmt.Sprintf("%.1f%%", p)
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

// Duration scales nanoseconds to the unit in which three digits suffice.
func Duration(ns float64) (x float64, unit string) {
	units := []string{"ns", "µs", "ms", "s"}
	for len(units) > 1 && math.Abs(ns) >= 999.5 {
		ns, units = ns/1000, units[1:]
	}
	return ns, units[0]
}

// PlusMinus writes the half-width of an interval in percent. It rounds up, so the text contains the interval.
func PlusMinus(share float64) string {
	return "±" + strconv.Itoa(int(math.Ceil(100*share-1e-9))) + "%"
}

// Interval writes the interval around a median with [PlusMinus]. That would misstate a wide or lopsided interval, so
// such a one becomes a range such as "0.11–0.35". text writes its ends.
func Interval(median, lo, hi float64, text func(float64) string) (s string, isRange bool) {
	near, far := min(hi-median, median-lo)/median, max(hi-median, median-lo)/median
	if wide, lopsided := far > 0.25, far > 0.1 && far > 3*near; wide || lopsided {
		return text(lo) + "–" + text(hi), true
	}
	return PlusMinus(far), false
}

// Attached is [Interval] for a table, where it follows its figure after the gap.
func Attached(gap string, median, lo, hi float64, text func(float64) string) string {
	s, isRange := Interval(median, lo, hi, text)
	if isRange {
		s = "(" + s + ")"
	}
	return gap + s
}

// Scaled writes three digits and a prefix of the metric system: "594k".
func Scaled(x float64) string {
	prefixes := []string{"", "k", "M", "G"}
	for ; x >= 999.5 && len(prefixes) > 1; x = max(x/1000, 1) {
		prefixes = prefixes[1:]
	}
	return Digits(x) + prefixes[0]
}

// Factor formats a speed-up in about four characters: "0.85", "12.3", "168".
func Factor(x float64) string {
	if x < 0.1 {
		return Significant(x, 2)
	}
	return Fixed(x, 2)
}
