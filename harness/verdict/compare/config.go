package compare

import (
	"maps"
	"regexp"
	"slices"
	"sort"
	"strings"
)

var (
	configLine = regexp.MustCompile(`^(\p{Ll}[^\s\p{Lu}:]*):(?:[ \t]+(.*))?$`)
	// Messages of go, make and CI runners that have the form of a configuration line.
	toolMessage = regexp.MustCompile(`^(?:go: (?:downloading|finding|found|added|warning)|coverage: (?:[\d.]+% of|\[no)|shell: .*\{0\}|(?:g?make(?:\[\d+\])?|testing|warning|hint|remote|panic): )`)
)

// fewestSamples is the least count that can decide a case at the default confidence.
const fewestSamples = 4

// A keyHistory holds the values of one configuration key in a file.
type keyHistory struct {
	changes []keyChange
	printed bool // it appeared while a benchmark was running
}

type keyChange struct {
	from  int // index of the first sample that has the value
	value string
}

// changesUpTo counts the changes before the sample of that index.
func (h keyHistory) changesUpTo(index int) int {
	return sort.Search(len(h.changes), func(i int) bool { return h.changes[i].from > index })
}

func (h keyHistory) valueAt(index int) string {
	if n := h.changesUpTo(index); n > 0 {
		return h.changes[n-1].value
	}
	return ""
}

// values counts the samples of each value, and reports whether one run of a package has several.
func (h keyHistory) values(samples []sample) (counts map[string]int, withinRun bool) {
	counts = map[string]int{}
	last := ""
	for i, s := range samples {
		value := h.valueAt(s.index)
		withinRun = withinRun || i > 0 && s.run == samples[i-1].run && value != last
		counts[value]++
		last = value
	}
	return counts, withinRun
}

// configure records a configuration line, and reports whether line is one.
func (p *outputParser) configure(line string) bool {
	m := configLine.FindStringSubmatch(line)
	if m == nil || toolMessage.MatchString(line) || resultStart.MatchString(line) {
		return false
	}
	if _, saved := p.outerConfig[m[1]]; !saved && (p.running || p.passed) {
		p.outerConfig[m[1]] = p.config[m[1]].valueAt(p.nextIndex())
	}
	p.setKey(m[1], strings.TrimSpace(m[2]))
	return true
}

func (p *outputParser) setKey(key, value string) {
	h, from := p.config[key], p.nextIndex()
	if p.pending {
		from--
	}
	p.config[key] = keyHistory{append(h.changes, keyChange{from, value}), h.printed || p.pending || p.started}
}

func (p *outputParser) nextIndex() int { return len(p.samples) + len(p.current) }

// changedKeys returns the keys that are set between the first and the last of the samples.
func (out *testOutput) changedKeys(samples []sample) (keys []string) {
	for key, h := range out.config {
		if len(samples) > 1 && h.changesUpTo(samples[0].index) != h.changesUpTo(samples[len(samples)-1].index) {
			keys = append(keys, key)
		}
	}
	return keys
}

// varyingKeys classifies the keys that have several values for one benchmark within a file.
// A key that differs only between the files describes what is being compared, and is left out.
//
// A varying key separates the results, unless it is evidently log text of go test: a running
// benchmark printed it, and it does not describe whole runs in the same way in both files; or,
// like a seed, it never has the same value twice.
func varyingKeys(a, b *testOutput, ofA, ofB []sample) (separating, logged []string) {
	for _, key := range sortedSet(append(a.changedKeys(ofA), b.changedKeys(ofB)...)) {
		x, withinA := a.config[key].values(ofA)
		y, withinB := b.config[key].values(ofB)
		if len(x) <= 1 && len(y) <= 1 {
			continue
		}
		printed := (len(x) <= 1 || a.config[key].printed) && (len(y) <= 1 || b.config[key].printed)
		describesRuns := !withinA && !withinB && maps.Equal(x, y) && slices.Min(slices.Collect(maps.Values(x))) >= fewestSamples
		maps.Copy(x, y)
		if printed && !describesRuns || a.goTest && b.goTest && len(x) == len(ofA)+len(ofB) {
			logged = append(logged, key)
		} else {
			separating = append(separating, key)
		}
	}
	return separating, logged
}

// label returns the sample's values of the keys, as a suffix for the name of its case.
func (out *testOutput) label(s sample, keys []string) string {
	var b strings.Builder
	for _, key := range keys {
		if value := out.config[key].valueAt(s.index); value != "" {
			b.WriteString(" " + key + "=" + value)
		}
	}
	return b.String()
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
