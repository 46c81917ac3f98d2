package pglog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/harness/trace/pglog/internal/logwrap"
	"xidlab/internal/format"
)

var directions = map[Order]logwrap.Direction{"": logwrap.Undecided, oldestFirst: logwrap.OldestFirst, newestFirst: logwrap.NewestFirst}

const otherServiceRemedy = "for a log service that docs/workloads.md does not list, extract the server's lines, oldest first, with jq -r"

// unwrap returns the text of in without a host's wrapper, or in itself if it has none.
func (im *importer) unwrap(in *input) (*input, error) {
	head, _ := in.buffered.Peek(readAhead) // a later read returns the error
	first := bytes.TrimLeft(head[:min(len(head), longestPrefix)], " \r\n")
	// A given prefix may describe the wrapper too.
	given := slices.ContainsFunc(im.prefixes, func(p *prefix) bool { return p.check(nil) == nil && p.pattern.Match(first) })
	wrapper := logwrap.Detect(head)
	if given || csvStart.Match(first) {
		wrapper = nil
	}
	if im.direction == logwrap.NewestFirst && len(head) > 0 && (wrapper == nil || !wrapper.IsExport) {
		return nil, fmt.Errorf("%s is not the export of a log service, so -order %s does not apply; leave it out, and reverse the file if its newest line is first", in.name, newestFirst)
	}
	if wrapper == nil {
		return in, nil
	}
	at := func(line int) position { return position{in.name, line, 1} }
	record := at(1)
	if bytes.Count(head, []byte("\r")) > 1 && !bytes.Contains(head, []byte("\n")) {
		return nil, &logError{record, errBareCR}
	}
	sorting := meter{progress: im.progress, stage: "sorting " + in.name}
	log, err := wrapper.Remove(logwrap.Input{
		Reader: in.buffered, Now: time.Now(), Store: im.store, MaxEvent: in.limit, Direction: im.direction, Place: im.placer(),
		BeginRecord: func(line int) {
			record = at(line)
			in.beginRecord()
		},
		Sorting: func(steps int64) {
			sorting.total = steps
			sorting.add(1)
		},
	})
	if long, ok := errors.AsType[*logwrap.LongEventError](err); ok {
		return nil, in.failed(at(long.Line), errLimit)
	}
	if syntax, ok := errors.AsType[*logwrap.SyntaxError](err); ok {
		return nil, damaged(at(syntax.Line), "export", syntax.Err.Error())
	} else if err != nil {
		return nil, in.failed(record, err)
	}
	if log.Empty() && log.Skipped.N > 0 {
		return nil, &logError{at(1), fmt.Errorf("%w: no record has a message in a known field; %s", errForeign, otherServiceRemedy)}
	}
	for kind, count := range map[Kind]logwrap.Count{OtherOutput: log.Skipped, MissingLines: log.Missing, unendedLine: log.Unended} {
		im.notes.add(kind, count.N, at(count.FirstLine))
	}
	unwrapped := newInput(in.name, meteredReader{log, &meter{progress: im.progress, stage: "reading the messages of " + in.name, total: log.Size}}, in.limit)
	unwrapped.wrapped = log
	return unwrapped, nil
}

// warnOfOrder notes the entries of a file that were ordered by a guess. The file has been read.
func (im *importer) warnOfOrder(in *input) {
	if in.wrapped != nil {
		im.notes.add(unknownOrder, in.wrapped.Guessed.N, position{in.name, in.wrapped.Guessed.FirstLine, 1})
	}
}

// placer returns a function that reads the place of a message in any format.
func (im *importer) placer() func(text string) (logwrap.Place, bool) {
	prefixes := slices.Clone(im.prefixes)
	if prefixes == nil {
		prefixes = slices.Clone(knownPrefixes())
	}
	return func(text string) (logwrap.Place, bool) {
		e, ok := header(text, prefixes)
		place := logwrap.Place{Process: cmp.Or(e.session, e.pid)}
		place.Line, _ = strconv.ParseUint(e.line, 10, 64) // 0 means unknown
		if clock, ok := parseTime(e.time); ok {
			place.Time = time.Unix(0, int64(clock.at))
		}
		return place, ok
	}
}

// header reads the time, the process and the line number of a message. It moves the prefix that
// matches to the front.
func header(text string, prefixes []*prefix) (e entry, ok bool) {
	start := []byte(text[:min(len(text), longestPrefix)])
	switch {
	case strings.HasPrefix(text, "\t"):
		return e, false
	case strings.HasPrefix(text, "{"):
		var r jsonRecord
		err := json.Unmarshal([]byte(text), &r)
		return entry{time: r.Time, session: r.Session, line: string(r.Line)}, err == nil
	case csvStart.Match(start):
		if f := strings.Split(string(start), ","); len(f) > colLine && sessionID(f[colSession]) {
			return entry{time: f[colTime], session: f[colSession], line: f[colLine]}, true
		}
	}
	for i, p := range prefixes {
		if e, n := p.parse(start); n > 0 {
			prefixes[0], prefixes[i] = p, prefixes[0]
			return e, true
		}
	}
	return e, false
}

// position returns the place in the user's file of a place in the text.
func (in *input) position(line, column int) position {
	if in.wrapped != nil {
		line, column = in.wrapped.Origin(line).Line, 1
	}
	return position{in.name, line, column}
}

// complete gives e, which is from a line of the text, what only the wrapper shows.
func (in *input) complete(e *entry, line int) {
	if in.wrapped == nil {
		return
	}
	origin := in.wrapped.Origin(line)
	e.pid, e.server = cmp.Or(e.pid, origin.Pid), origin.Source
	switch {
	case e.time != "":
	case in.wrapped.WholeSeconds:
		e.time = origin.Time.UTC().Format(time.DateTime + " UTC")
	default:
		e.time = origin.Time.UTC().Format(time.DateTime + ".000 UTC")
	}
}

// serverSuffix returns what distinguishes the process ids of a wrapper's source from those of
// the first source. Unnamed sources are taken for the first.
func (im *importer) serverSuffix(server string) string {
	if im.firstServer = cmp.Or(im.firstServer, server); server == "" || server == im.firstServer {
		return ""
	}
	return "@" + server
}

func (im *importer) warnOfServers() {
	if delete(im.servers, ""); len(im.servers) > 1 {
		im.notes.explain(severalServers, len(im.servers), format.First(slices.Sorted(maps.Keys(im.servers)), 5))
	}
}
