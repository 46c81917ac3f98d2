package report

import (
	"math"
	"strings"
	"time"

	"xidlab/internal/format"
)

// digits is format.Digits with grouped thousands.
func digits(x float64) string {
	if math.Abs(x) >= 1e4 {
		return thousands(x)
	}
	return format.Digits(x)
}

// counted writes a count, or a mean of counts: a whole number has no decimals.
func counted(x float64) richText {
	if x == math.Trunc(x) {
		return richText(thousands(x))
	}
	return richText(digits(x))
}

// thousands writes a whole number, in groups of three if it has more than four digits.
func thousands(x float64) string { return format.Group(format.Fixed(x, 0), "\u00a0") }

// percent is format.RoundPercent for prose. An exact whole number has no decimal.
func percent(share float64) string {
	if p := 100 * share; p == math.Trunc(p) {
		return format.Fixed(p, 0) + " %"
	}
	return strings.Replace(format.RoundPercent(share), "%", " %", 1)
}

// nanoseconds writes a time.
func nanoseconds(ns float64) string {
	if ns < 1 {
		return "<1 ns"
	}
	x, unit := format.Duration(math.Round(ns*10) / 10)
	return digits(x) + " " + unit
}

// and joins words: "a, b and c".
func and(words []string) string { return format.List(words, "and") }

func code(s string) richText { return richText(format.Code(s)) }

func moment(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05") + " UTC" }
