package format

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Width returns the number of columns that s takes, one for each rune.
func Width(s string) int { return utf8.RuneCountInString(s) }

// Wrap breaks text at spaces into the longest lines that fit. fits gets a line's
// index and its text. A word that never fits has a line of its own.
func Wrap(text string, fits func(i int, line string) bool) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && fits(last, lines[last]+" "+word) {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// Abridge folds white space, and leaves out the words that end after the first n characters. It never cuts a word.
func Abridge(text string, n int) string {
	text = strings.Join(strings.Fields(text), " ")
	if Width(text) <= n {
		return text
	}
	start := string([]rune(text)[:n+1])
	return start[:strings.LastIndex(start, " ")+1] + "…"
}

// Paragraph wraps text at 100 columns. The first line starts with label and the
// others with indent spaces.
func Paragraph(label string, indent int, text string) string {
	return Within(PageWidth, label, indent, text)
}

// PageWidth is the number of columns of a text whose terminal is not known.
const PageWidth = 100

// Within is like [Paragraph], for this many columns.
func Within(width int, label string, indent int, text string) string {
	margins := [2]int{Width(label), indent}
	lines := Wrap(text, func(i int, line string) bool { return margins[min(i, 1)]+Width(line) <= width })
	return label + strings.Join(lines, "\n"+strings.Repeat(" ", indent)) + "\n"
}

// Plural counts things with a regular plural: "1 thread", "2 threads".
func Plural(n int, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return fmt.Sprintf("%d %s", n, thing)
}

// List joins words with commas and a conjunction: "a, b and c".
func List(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// First lists at most n words and counts the rest: "a, b and 3 more".
func First(words []string, n int) string {
	if len(words) > n {
		return fmt.Sprintf("%s and %d more", strings.Join(words[:n], ", "), len(words)-n)
	}
	return strings.Join(words, ", ")
}

// Distinct returns the keys of a list, each once, in order of appearance.
func Distinct[T any, K comparable](list []T, key func(T) K) (keys []K) {
	for _, x := range Firsts(list, key) {
		keys = append(keys, key(x))
	}
	return keys
}

// Firsts returns the first element of a list for each key, in order of appearance.
func Firsts[T any, K comparable](list []T, key func(T) K) (firsts []T) {
	seen := map[K]bool{}
	for _, x := range list {
		if k := key(x); !seen[k] {
			seen[k] = true
			firsts = append(firsts, x)
		}
	}
	return firsts
}

// Groups splits a list by a key. The groups and their elements are in order of appearance.
func Groups[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	places := map[K]int{}
	for _, x := range list {
		k := key(x)
		if _, seen := places[k]; !seen {
			places[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[k]] = append(groups[places[k]], x)
	}
	return groups
}

// Code writes s as a Markdown code span.
func Code(s string) string { return "`" + strings.ReplaceAll(s, "`", "'") + "`" }

// Codes applies [Code] to each name.
func Codes(names []string) (spans []string) {
	for _, n := range names {
		spans = append(spans, Code(n))
	}
	return spans
}

// Command writes a command as for a shell, without the folder of its results, which is
// nobody else's.
func Command(args []string) string {
	var words []string
	for _, arg := range WithoutFlags(args, "o", "save") {
		words = append(words, quoted(arg))
	}
	return strings.Join(words, " ")
}

// WithoutFlags returns a command line less some flags that take a value.
func WithoutFlags(args []string, flags ...string) (rest []string) {
	for i := 0; i < len(args); i++ {
		name, _, joined := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !strings.HasPrefix(args[i], "-") || !slices.Contains(flags, name) {
			rest = append(rest, args[i])
		} else if !joined {
			i++
		}
	}
	return rest
}

// quoted quotes what a shell would not take as it is.
func quoted(arg string) string {
	if arg != "" && !strings.ContainsFunc(arg, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_=./,:+@%", r))
	}) {
		return arg
	}
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}

// Unsaid returns the sentences that are in none of the paragraphs.
func Unsaid(sentences, paragraphs []string) []string {
	said := strings.Join(paragraphs, " ")
	return slices.DeleteFunc(sentences, func(s string) bool { return strings.Contains(said, s) })
}

// Shorten replaces lines in the middle by one that counts them, so that most remain. It keeps more of the end.
func Shorten(lines []string, most int, indent string) []string {
	if len(lines) <= most {
		return lines
	}
	first := (most - 1) / 3
	last := len(lines) - (most - 1 - first)
	return slices.Concat(lines[:first], []string{fmt.Sprintf("%s(%d lines left out)", indent, last-first)}, lines[last:])
}
