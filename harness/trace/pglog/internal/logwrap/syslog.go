package logwrap

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"xidlab/internal/spill"
)

const (
	syslogStart    = `^(?:(?:\d+ )?<\d+>(?:1 )?)?(` + isoTime + `|[A-Z][a-z]{2} [ \d]?\d \d\d:\d\d:\d\d(?:\.\d+)?) (?:([^\s\[]+) )?`
	structuredData = `(?: -| (?:\[[\w@]+ \w+="[^\]]*\])+)?`
)

var (
	// syslogHeader has the groups time, host, program and pid, the last two twice. It matches
	// RFC 5424, and the traditional form of rsyslog, journalctl and Heroku.
	syslogHeader = regexp.MustCompile(syslogStart +
		`(?:([A-Za-z_][\w.@/-]*|[0-9a-f]{12})\[([\w.-]+)\]:?|([\w.@/-]+) ((?:\w+\.)?\d+) -` + structuredData + `)(?: |$)`)
	// bareHeader has the same groups, for a line without a process id.
	bareHeader = regexp.MustCompile(syslogStart + `(?:([A-Za-z_][\w.@/-]*)():|([\w.@/-]+) ()- -` + structuredData + `)(?: |$)`)
	// chunkHeader has the groups Heroku database, sequence number and chunk number. With one
	// number alone, the server has omitted the other.
	chunkHeader = regexp.MustCompile(`^ ?(?:\[([A-Z]\w*)\] )?\[(\d{1,18})(?:-(\d{1,9}))?\](?: |$)`)
	// repeated is what rsyslog writes for equal lines. Count and length are limited, so that a line cannot fill the memory.
	repeated = regexp.MustCompile(`^message repeated (\d{1,5}) times: \[ ?(.{0,1000})\]$`)
	severity = regexp.MustCompile(`(?:(DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT|BACKTRACE)|LOG|ERROR|FATAL|PANIC|WARNING|NOTICE|INFO|DEBUG):  `)
)

// A syslogReader collects the chunks of each message. The server sends every line of a
// message as a chunk, and splits long lines further. Chunks of different processes interleave.
type syslogReader struct {
	*collector
	chunks    *spill.Sorter[chunk] // by event and number
	starts    *spill.Queue[Event]  // the events, without their text
	last      chunk                // the latest of the latest event
	processes map[processID]process
	latest    time.Time // no time without a year is later
}

type chunk struct {
	event  int // counted from 1
	number int // 0: unknown
	text   string
	direct bool // the server sent it to syslog, and not to stderr
}

func chunkFields(c *spill.Coder, ch *chunk) {
	spill.Number(c, &ch.event)
	spill.Number(c, &ch.number)
	c.Text(&ch.text)
	c.Flags(&ch.direct)
}

type processID struct{ source, pid string }

// A process describes its latest message.
type process struct {
	sequence int // 0: unknown
	event    int
	first    int // the number of the chunk that came first
}

// withoutPid matches a header without a process id. Much other text has that form, so the line must
// have the server's name or its chunk numbers.
func withoutPid(line string) []string {
	m := bareHeader.FindStringSubmatch(line)
	if m == nil || !strings.HasPrefix(m[3]+m[5], "postgres") && !chunkHeader.MatchString(line[len(m[0]):]) {
		return nil
	}
	return m
}

func readSyslog(c *collector) error {
	r := syslogReader{
		collector: c, chunks: spill.NewSorter(c.Store, chunkFields), starts: spill.NewQueue(c.Store, eventFields),
		processes: map[processID]process{}, latest: c.Now.AddDate(0, 0, 2),
	}
	if err := c.eachLine(r.line); err != nil {
		return err
	}
	var chunks []chunk
	next, more := r.chunks.Next()
	for e := range r.starts.Drain() {
		size := int64(0)
		for chunks = chunks[:0]; more && next.event == c.n+1; next, more = r.chunks.Next() {
			if chunks, size = append(chunks, next), size+int64(len(next.text))+1; size > c.MaxEvent {
				return &LongEventError{e.Line}
			}
		}
		if err := c.Store.Err(); err != nil {
			return err
		}
		if missing := chunks[len(chunks)-1].number - len(chunks); missing > 0 {
			c.log.Missing.add(missing, e.Line)
		}
		e.text = join(chunks)
		if err := c.add(e); err != nil {
			return err
		}
	}
	return nil
}

func (r *syslogReader) line(number int, line string) error {
	m := syslogHeader.FindStringSubmatch(line)
	if m == nil {
		m = withoutPid(line)
	}
	if m == nil {
		if r.last.event > 0 && line[0] == ' ' { // journalctl indents the further lines of an entry
			r.keep(chunk{event: r.last.event, number: r.last.number, text: line})
		} else {
			r.log.Skipped.add(1, number)
		}
		return r.Store.Err()
	}
	id := processID{strings.TrimSpace(m[2] + " " + m[3] + m[5]), m[4] + m[6]}
	if program, pid, ok := strings.Cut(id.pid, "."); ok { // Heroku's app[postgres.7]
		id = processID{program, pid}
	}
	text, times := line[len(m[0]):], 1
	if again := repeated.FindStringSubmatch(text); again != nil {
		text = again[2]
		times, _ = strconv.Atoi(again[1])
	}
	for range times {
		r.addChunk(number, m[1], id, text)
	}
	return r.Store.Err()
}

func (r *syslogReader) addChunk(number int, time string, id processID, text string) {
	c, sequence := chunk{text: text}, 0
	if h := chunkHeader.FindStringSubmatch(c.text); h != nil {
		id.source, c.text, c.direct = cmp.Or(h[1], id.source), c.text[len(h[0]):], true
		if c.number, _ = strconv.Atoi(h[3]); c.number > 0 {
			sequence, _ = strconv.Atoi(h[2])
		}
	}
	if id.pid == "" { // perhaps from logger, beside a server whose lines have one
		id.source += " without a process id"
	}
	p, known := r.processes[id]
	if !known || !p.continues(sequence, c) {
		// A new process with an old id inherits the postmaster's sequence number.
		if id.pid != "" && p.sequence > 0 && sequence > p.sequence+1 && !strings.Contains(c.text, "connection received: ") {
			r.log.Missing.add(sequence-p.sequence-1, number)
		}
		p = process{sequence, r.last.event + 1, c.number}
		r.processes[processID{strings.Clone(id.source), strings.Clone(id.pid)}] = p // without the rest of the line
		r.starts.Add(Event{Line: number, Time: r.time(time), Pid: id.pid, Source: id.source})
	}
	c.event = p.event
	r.keep(c)
}

func (r *syslogReader) keep(c chunk) {
	if r.chunks.Add(spill.Key{int64(c.event), int64(c.number)}, c); c.event >= r.last.event {
		r.last = c
	}
}

// continues reports whether c belongs to the latest message of p.
func (p process) continues(sequence int, c chunk) bool {
	if sequence > 0 || p.sequence > 0 {
		return sequence == p.sequence && c.number != p.first
	}
	if m := severity.FindStringSubmatch(c.text); m != nil && !indented(c.text) {
		return m[1] != ""
	}
	return indented(c.text) || c.text == "" || c.text[0] == ' ' || c.direct
}

// time gives a time without a year the latest year that puts the first line in the past,
// and every later line within half a year of the one before it.
func (r *syslogReader) time(text string) time.Time {
	t, err := time.Parse(time.Stamp, text)
	if err != nil {
		return parseTime(text)
	}
	for year := r.latest.Year(); ; year-- {
		if dated := t.AddDate(year, 0, 0); dated.Day() == t.Day() && !dated.After(r.latest) {
			r.latest = dated.AddDate(0, 6, 0)
			return dated
		}
	}
}

// rsyslog writes control characters in octal. Where the server does not split messages,
// the text has newlines too.
var controls = strings.NewReplacer("#012#011", "\n\t", "#011", "\t", "#015", "\r")

// join restores the lines of a message.
func join(chunks []chunk) string {
	var b strings.Builder
	first, previous := chunks[0].text, ""
	for i, c := range chunks {
		text := controls.Replace(c.text)
		switch {
		case i == 0 && c.number <= 1:
			text = strings.TrimLeft(text, " ")
		case i == 0:
			text = "(no start)" + text // must not continue the message of another process
		case indented(text):
			b.WriteString("\n")
		case startsPart(first, text):
			text = "\n" + strings.TrimLeft(text, " ")
		case !c.direct || !splitByLength(previous, text):
			b.WriteString("\n\t") // the tab became spaces, or was trimmed
		}
		previous = text
		for j, piece := range strings.Split(text, "#012") {
			if j > 0 && (piece == "" || startsPart(first, piece)) {
				b.WriteString("\n")
			} else if j > 0 {
				b.WriteString("#012")
			}
			b.WriteString(piece)
		}
	}
	return b.String()
}

func indented(text string) bool {
	return strings.HasPrefix(text, "\t") || strings.HasPrefix(text, "#011")
}

// startsPart reports whether text starts DETAIL, STATEMENT or the like. It then repeats the
// prefix of the message's first chunk, apart from numbers.
func startsPart(first, text string) bool {
	prefix := func(text string) (shape string, part bool) {
		at := severity.FindStringSubmatchIndex(text[:min(len(text), longestChunk)])
		if at == nil {
			return "", false
		}
		return strings.Join(strings.FieldsFunc(text[:at[0]], func(r rune) bool { return r == ' ' || unicode.IsDigit(r) }), ""), at[2] >= 0
	}
	shape, part := prefix(text)
	if !part {
		return false
	}
	want, _ := prefix(first)
	return shape == want
}

// longestChunk is the server's PG_SYSLOG_LIMIT.
const longestChunk = 900

// splitByLength reports whether the first word of next did not fit into the previous chunk.
// The server then splits before the word's space or, if there is none, between two characters.
func splitByLength(previous, next string) bool {
	word, _, _ := strings.Cut(strings.TrimPrefix(next, " "), " ")
	return len(previous)+len(word) > longestChunk-utf8.UTFMax
}
