package compare

import (
	"maps"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/cespare/xxhash/v2"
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

// A setting is a change together with its key.
type setting struct {
	key string
	keyChange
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

// values counts the samples of each value, and reports whether one run of a package has several. It steps over the
// samples between two changes, so a key that changes rarely is cheap.
func (h keyHistory) values(samples []sample) (counts map[string]int, withinRun bool) {
	counts = map[string]int{}
	last := ""
	for i := 0; i < len(samples); {
		end := len(samples)
		if next := h.changesUpTo(samples[i].index); next < len(h.changes) {
			end = sort.Search(len(samples), func(k int) bool { return samples[k].index >= h.changes[next].from })
		}
		value := h.valueAt(samples[i].index)
		withinRun = withinRun || i > 0 && samples[i].run == samples[i-1].run && value != last
		counts[value] += end - i
		last, i = value, end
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
	p.changes = append(p.changes, setting{key, keyChange{from, value}})
}

func (p *outputParser) nextIndex() int { return len(p.samples) + len(p.current) }

// sumConfigurations gives each sample the checksum of the keys that have a value at it.
func (out *testOutput) sumConfigurations() {
	var sum uint64
	terms, changes := map[string]uint64{}, out.changes
	for i := range out.samples {
		for ; len(changes) > 0 && changes[0].from <= i; changes = changes[1:] {
			c, term := changes[0], uint64(0)
			if c.value != "" {
				term = xxhash.Sum64String(c.key + ":" + c.value)
			}
			sum += term - terms[c.key]
			terms[c.key] = term
		}
		out.samples[i].config = sum
	}
}

// changedKeys returns at least the keys whose values differ between some of the samples.
func (out *testOutput) changedKeys(samples []sample) (keys []string) {
	if !slices.ContainsFunc(samples, func(s sample) bool { return s.config != samples[0].config }) {
		return nil
	}
	upTo := func(s sample) int {
		return sort.Search(len(out.changes), func(i int) bool { return out.changes[i].from > s.index })
	}
	between := out.changes[upTo(samples[0]):upTo(samples[len(samples)-1])]
	if len(between) > len(out.config) {
		return slices.Collect(maps.Keys(out.config))
	}
	for _, c := range between {
		keys = append(keys, c.key)
	}
	return keys
}

// varyingKeys classifies those of the keys that have several values for one benchmark within a file.
// A key that differs only between the files describes what is being compared, and is left out.
//
// A varying key separates the results, unless it is evidently log text of go test: a running
// benchmark printed it, and it does not describe whole runs in the same way in both files; or,
// like a seed, it never has the same value twice.
func varyingKeys(keys []string, a, b *testOutput, ofA, ofB []sample) (separating, logged []string) {
	for _, key := range keys {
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
