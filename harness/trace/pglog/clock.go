package pglog

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A reading is a time as the log shows it.
type reading struct {
	at     time.Duration // since 1970-01-01 in its zone
	zone   string
	coarse bool // it has whole seconds only
}

// parseTime reads "2026-11-30 09:19:35.789 UTC", with or without a fraction, and the
// Unix time of %n.
func parseTime(s string) (r reading, ok bool) {
	const layout, lastYear = "2006-01-02 15:04:05", 2200
	if seconds, err := time.ParseDuration(s + "s"); err == nil && seconds >= 0 && time.Unix(0, int64(seconds)).Year() <= lastYear {
		return reading{at: seconds, zone: "UTC"}, true
	}
	if len(s) < len(layout) {
		return r, false
	}
	zone := strings.TrimLeft(s[len(layout):], ".0123456789")
	local := s[:len(s)-len(zone)]
	t, err := time.Parse(layout, strings.Replace(local, "T", " ", 1))
	if err != nil || t.Year() < 1970 || t.Year() > lastYear {
		return r, false
	}
	return reading{time.Duration(t.UnixNano()), strings.TrimSpace(zone), len(local) == len(layout)}, true
}

// zones finds the offsets from UTC of the time zones in a log. Abbreviations are
// ambiguous (CST, IST), so no table of them is used.
type zones struct {
	list  []zone
	index map[string]uint32
}

type zone struct {
	name   string
	first  position
	offset time.Duration
	known  bool
}

var numericZone = regexp.MustCompile(`^([+-])(\d\d):?(\d\d)?$`)

// number returns the index of a zone in list.
func (zs *zones) number(name string, at position) uint32 {
	if i, ok := zs.index[name]; ok {
		return i
	}
	z := zone{name: strings.Clone(name), first: at, known: name == "UTC" || name == "GMT" || name == "Z"}
	if m := numericZone.FindStringSubmatch(name); m != nil {
		z.offset, _ = time.ParseDuration(m[1] + m[2] + "h0" + m[3] + "m")
		z.known = true
	}
	zs.index[z.name] = uint32(len(zs.list))
	zs.list = append(zs.list, z)
	return zs.index[name]
}

// learn takes the offset of the zone i from a session's start, which its id has as a
// Unix time and session_start_time as a local one.
func (zs *zones) learn(i uint32, session, started string) {
	z := &zs.list[i]
	if z.known || started == "" {
		return
	}
	hex, _, _ := strings.Cut(session, ".")
	unix, err := strconv.ParseUint(hex, 16, 32)
	local, ok := parseTime(started)
	offset := local.at - time.Duration(unix)*time.Second
	if err == nil && ok && local.zone == z.name && offset%(15*time.Minute) == 0 && offset.Abs() <= 15*time.Hour {
		z.offset, z.known = offset, true
	}
}

// winter returns the standard time that a daylight saving time is an hour ahead of.
func winter(summer string) string {
	switch {
	case summer == "BST" || summer == "IST": // Britain, Ireland
		return "GMT"
	case summer == "MSD":
		return "MSK"
	case len(summer) == 4 && strings.HasSuffix(summer, "EST") && summer != "AEST": // CEST
		return summer[:2] + "T"
	case strings.HasSuffix(summer, "DT"): // PDT
		return strings.TrimSuffix(summer, "DT") + "ST"
	}
	return ""
}

// resolve gives every zone an offset. If none is known, the first zone counts as UTC,
// since only differences of times matter. Zones that remain unknown are noted.
func (zs *zones) resolve(ns notes) {
	var base *zone
	for i := range zs.list {
		if z := &zs.list[i]; base == nil || z.known && !base.known {
			base = z
		}
	}
	if base == nil {
		return
	}
	base.known = true
	for i := range zs.list {
		summer := &zs.list[i]
		j, ok := zs.index[winter(summer.name)]
		switch standard := &zs.list[j]; {
		case !ok || standard.name == "" || standard.known == summer.known:
		case standard.known:
			summer.offset, summer.known = standard.offset+time.Hour, true
		default:
			standard.offset, standard.known = summer.offset-time.Hour, true
		}
	}
	for i := range zs.list {
		if z := &zs.list[i]; !z.known {
			z.offset = base.offset
			ns.add(zoneChange, 1, z.first)
		}
	}
}
