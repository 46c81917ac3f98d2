package main

import (
	"math"
	"strconv"
	"strings"
	"time"

	"xidlab/internal/format"
)

// A value is what a key stands for.
type value struct {
	text  string
	num   float64 // if it is a number
	isNum bool
	doubt string // why the figure is in doubt, or ""
	block bool   // stands on lines of its own
	from  []string
}

func textValue(text string, from ...string) value { return value{text: text, from: from} }

func numValue(num float64, text string, from ...string) value {
	return value{text: text, num: num, isNum: true, from: from}
}

func countValue(n int, from ...string) value { return numValue(float64(n), grouped(n), from...) }

// nbsp keeps a number and its unit on one line.
const nbsp = "\u00a0"

// A style is how numbers are written.
type style struct {
	digits int // significant
}

func (s style) number(x float64) string {
	if x == 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return strconv.FormatFloat(x, 'g', -1, 64)
	}
	magnitude := int(math.Floor(math.Log10(math.Abs(x))))
	// Rounding may carry, as 9.996 does.
	if rounded := math.Abs(x) * math.Pow10(s.digits-1-magnitude); math.Round(rounded) >= math.Pow10(s.digits) {
		magnitude++
	}
	decimals := min(max(s.digits-1-magnitude, 0), 6)
	if scale := math.Pow10(magnitude - s.digits + 1); scale > 1 {
		x = math.Round(x/scale) * scale
	}
	text := strconv.FormatFloat(x, 'f', decimals, 64)
	if whole, fraction, ok := strings.Cut(text, "."); ok {
		if strings.Trim(fraction, "0") == "" && magnitude < 0 {
			return whole
		}
		return text
	}
	return format.Group(text, ",")
}

// plain writes what was counted: a whole number as it is.
func (s style) plain(x float64) string {
	if x == math.Trunc(x) && math.Abs(x) < 1e15 {
		return grouped(int(x))
	}
	return s.number(x)
}

func (s style) with(x float64, unit string) string {
	if unit == "" {
		return s.number(x)
	}
	return s.number(x) + nbsp + unit
}

// ns writes nanoseconds in the unit that suits them.
func (s style) ns(x float64) string {
	return s.with(format.Duration(x))
}

// many writes a count that need not be exact.
func (s style) many(x float64) string {
	switch {
	case x >= 999.5e6:
		return s.with(x/1e9, "billion")
	case x >= 999.5e3:
		return s.with(x/1e6, "million")
	}
	return s.number(x)
}

func (s style) bytes(x float64) string {
	switch {
	case x < 1024:
		return s.plain(x) + nbsp + "B"
	case x < 1<<20:
		return s.with(x/1024, "KiB")
	}
	return s.with(x/(1<<20), "MiB")
}

func (s style) percent(share float64) string {
	if share != 0 && math.Abs(share) < 0.0005 {
		return "less than " + s.with(0.1, "%")
	}
	return s.with(100*share, "%")
}

// grouped writes an integer with commas between groups of three digits.
func grouped(n int) string { return format.Group(strconv.Itoa(n), ",") }

// took writes a duration for prose.
func took(d time.Duration) string {
	switch {
	case d < 0:
		return "unknown"
	case d < 2*time.Minute:
		return strconv.Itoa(int(d.Round(time.Second).Seconds())) + nbsp + "s"
	case d < 2*time.Hour:
		return strconv.Itoa(int(d.Round(time.Minute).Minutes())) + nbsp + "minutes"
	}
	return strconv.FormatFloat(d.Hours(), 'f', 1, 64) + nbsp + "hours"
}
