package parameter

import (
	"fmt"
	"slices"
	"strings"
)

// mostNames limits the combinations of one name's lists.
const mostNames = 1024

// Expand returns the names that a user has typed. items is a flag's value, split at its commas. An item that starts
// with a value continues a list, so "sharded/shards=1,4" has two names. Several lists give every combination. Each
// name starts with the spelling in known, if it differs from that only in case.
func Expand(items, known []string) (names []string, err error) {
	var groups []string
	for _, item := range items {
		first, last := Base(item), len(groups)-1
		isKnown := slices.ContainsFunc(known, func(k string) bool { return Base(k) == first })
		alike := slices.IndexFunc(known, func(k string) bool { return strings.EqualFold(Base(k), first) })
		switch {
		case isKnown:
		case last >= 0 && len(Keys(groups[last])) > 0 && len(readings(first)) > 0:
			groups[last] += "," + item
			if len(first) == 3 && first[0] == '0' && strings.Trim(first, "0123456789") == "" {
				return nil, fmt.Errorf("%q: a comma separates values; write a number as 10000 or 10k", groups[last])
			}
			continue
		case alike >= 0:
			item = Base(known[alike]) + item[len(first):]
		}
		groups = append(groups, item)
	}
	for _, group := range groups {
		all := []string{Base(group)}
		for _, part := range strings.Split(group, "/")[1:] {
			if all = combine(all, part); len(all) > mostNames {
				return nil, fmt.Errorf("%q has over %d combinations: shorten its lists", group, mostNames)
			}
		}
		names = append(names, all...)
	}
	return names, nil
}

// ExpandVariants is [Expand] for a -variant flag, in which "all" stands for the known variants.
func ExpandVariants(items, known []string) ([]string, error) {
	if i := slices.Index(items, "all"); i >= 0 && !slices.Contains(known, "all") {
		items = slices.Concat(items[:i], known, items[i+1:])
	}
	names, err := Expand(items, known)
	if err != nil {
		return nil, fmt.Errorf("variant %w", err)
	}
	return names, nil
}

// combine appends each value of a part such as "ops=1,4" to each name.
func combine(names []string, part string) (longer []string) {
	at := strings.IndexByte(part, '=') + 1
	for _, name := range names {
		for value := range strings.SplitSeq(part[at:], ",") {
			longer = append(longer, name+"/"+part[:at]+value)
		}
	}
	return longer
}

// readings returns the fixed spellings of a value, for each kind that accepts it.
func readings(text string) (all []string) {
	for _, k := range []Kind{Integer, Real, Duration, Bool} {
		if x, ok := k.parse(strings.TrimSuffix(text, "%")); ok {
			all = append(all, k.Format(x))
		}
	}
	return all
}

// Match returns the index of the name in known that sets the same parameters to the same values, or -1.
// It needs no specs, so it also serves for the designs of users.
func Match(name string, known []string) int {
	if i := slices.Index(known, name); i >= 0 {
		return i
	}
	return slices.IndexFunc(known, func(k string) bool {
		differs := func(key string) bool {
			_, typed := Cut(strings.ToLower(name), key)
			_, value := Cut(strings.ToLower(k), key)
			return typed != value && !slices.Contains(readings(typed), value)
		}
		keys := Keys(strings.ToLower(k))
		return Base(k) == Base(name) && len(keys) == strings.Count(name, "/") && !slices.ContainsFunc(keys, differs)
	})
}

// CheckPercents refuses a percentage that a user may have meant as a fraction, such as reads=0.8.
func CheckPercents(name string, specs []Spec) error {
	for _, s := range specs {
		_, text := Cut(strings.ToLower(name), s.Key)
		if x, ok := Real.parse(text); ok && s.Percent && 0 < x && (x < 1 || x == 1 && strings.Contains(text, ".")) {
			return fmt.Errorf("%q: %s is a percentage, so %s is ambiguous; write %[2]s=%.10[4]g%% or %[2]s=%[3]s%%",
				name, s.Key, text, 100*x)
		}
	}
	return nil
}
