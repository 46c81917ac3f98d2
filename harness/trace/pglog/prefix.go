package pglog

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"xidlab/harness/trace/pglog/internal/logwrap"
)

// FullPrefix is a log_line_prefix that gives a stderr log all the information that the importer
// would get from a csvlog.
const FullPrefix = "%m [%p] %c %l %v %x %e %q%u@%d [%i] "

// longestPrefix limits how much of a line is matched against a prefix.
const longestPrefix = 1 << 10

// A prefix matches the start of a line of a stderr log, up to the message.
type prefix struct {
	setting string // the value of log_line_prefix
	pattern *regexp.Regexp
	escapes []byte // of the pattern's groups; two more are for the severity
}

// knownPrefixes are recognised without -prefix. %m also matches the output of %t.
var knownPrefixes = sync.OnceValue(func() (known []*prefix) {
	settings := []string{
		"%m [%p] %q%u@%d ", // Debian; it matches the stock prefix too
		"%m [%p-%l] %q%u@%d ",
		FullPrefix,
		"%m:%r:%u@%d:[%p]:", // RDS
		"%m:%r:%u@%d:[%p]:%l:%e:%s:%v:%x:%c:%q%a:",
		"%m-%c-", // Azure
		` sql_error_code = %e time_ms = "%m" pid="%p" proc_start_time="%s" session_id="%c" vtid="%v" tid="%x" log_line="%l" ` +
			`%qdatabase="%d" connection_source="%r" user="%u" application_name="%a" `, // Heroku
		// These need a wrapper that shows the time and the process.
		" sql_error_code = %e ",
		" database = %d connection_source = %r sql_error_code = %e ",
		"%q%u@%d ",
	}
	for _, start := range []string{"%m [%p]: ", "%m [%p]: [%l-1] ", "%m [%p] ", "[%p]: [%l-1] ", ""} { // pgBadger, Cloud SQL
		for _, names := range []string{"user=%u,db=%d", "db=%d,user=%u"} {
			for _, rest := range []string{" ", ",app=%a,client=%h ", ",host=%h,app=%a "} {
				settings = append(settings, start+"%q"+names+rest)
			}
		}
	}
	for _, setting := range settings {
		// A wrong guess must not take more text for the name, and so split one database.
		p, err := compilePrefix(setting, `[^:]*?`, `[^\s/@,=:()\[\]]*|\[unknown\]`)
		if err != nil {
			panic(err)
		}
		known = append(known, p)
	}
	return known
})

const (
	timePattern = `\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)?(?: (?:[A-Za-z]+|[+-]\d\d(?::?\d\d)?))?`
	// The second group is a translated severity. It matches so that it is refused as such.
	severityPattern = `(?:(%s) ?: +|([A-Z]{3,}|(?:[A-Z]*[^\x00-\x7f]+[A-Z]* ?){1,3}?) ?:  )`
)

var escapePatterns = map[byte]string{
	'm': timePattern, 't': timePattern, 's': timePattern, 'n': `\d+\.\d+`,
	'p': `\d+`, 'P': `\d*`, 'l': `\d+`, 'x': `\d+`, 'Q': `-?\d+`,
	'c': `[0-9a-f]+\.[0-9a-f]+`, 'v': `(?:-?\d+/\d+)?`, 'e': `[0-9A-Z]{5}`,
	'a': `.*?`, 'b': `.*?`, 'i': `.*?`, 'h': `\S*?`, 'r': `\S*?`, 'L': `\S*?`,
}

var escapeSyntax = regexp.MustCompile(`%(-?\d*)(.?)|[^%]+`)

// givenPrefixes compiles a user's prefix into four patterns, the strictest first. The strict ones allow no space in the
// name of a user or a database. So with "%u %a", the text "ann my app" has the user ann and the application "my app".
// They also prefer a database without @. So with "%u@%d", the text "ann@x.org@shop" has the user ann@x.org.
func givenPrefixes(setting string) (given []*prefix, err error) {
	for _, names := range [][2]string{{`\S*?`, `[^\s@]*?`}, {`\S*?`, `\S*?`}, {`.*?`, `[^@]*?`}, {`.*?`, `.*?`}} {
		p, err := compilePrefix(setting, names[0], names[1])
		if err != nil {
			return nil, err
		}
		given = append(given, p)
	}
	return given, nil
}

// compilePrefix compiles a value of log_line_prefix, with the patterns for %u and %d.
func compilePrefix(setting, user, database string) (*prefix, error) {
	p := &prefix{setting: setting}
	pattern, closing := "^", ""
	for _, m := range escapeSyntax.FindAllStringSubmatch(strings.ToValidUTF8(setting, "\ufffd"), -1) {
		switch literal, padded, escape := m[0][0] != '%', m[1] != "", (m[2] + " ")[0]; {
		case literal && pattern == "^" && m[0][0] == ' ': // wrappers drop leading spaces
			pattern += " *" + regexp.QuoteMeta(strings.TrimLeft(m[0], " "))
		case literal:
			pattern += regexp.QuoteMeta(m[0])
		case escape == '%':
			pattern += "%"
		case escape == 'q':
			pattern, closing = pattern+"(?:", closing+")??"
		default:
			field, ok := escapePatterns[escape]
			switch {
			case escape == 'd':
				field = database
			case escape == 'u':
				field = user
			case !ok:
				continue // as the server does
			}
			if field = "(" + field + ")"; padded {
				field = " *" + field + " *"
			}
			pattern, p.escapes = pattern+field, append(p.escapes, escape)
		}
	}
	var err error
	// Users drop the space at the end of a setting.
	if p.pattern, err = regexp.Compile(pattern + closing + " *" + fmt.Sprintf(severityPattern, strings.Join(severities, "|"))); err != nil {
		return nil, fmt.Errorf("%w %.80q is too long", errPrefix, setting)
	}
	return p, nil
}

// check returns an error unless the prefix or the wrapper, which may be nil, shows the time
// and the session of each line.
func (p *prefix) check(wrapped *logwrap.Log) error {
	switch {
	case !bytes.ContainsAny(p.escapes, "mtn") && (wrapped == nil || !wrapped.HasTimes):
		return fmt.Errorf("%w %q shows no time; record the log with %%m in it", errPrefix, p.setting)
	case bytes.ContainsAny(p.escapes, "pc"):
	case wrapped == nil:
		return fmt.Errorf("%w %q shows no session; record the log with %%p or %%c in it", errPrefix, p.setting)
	case !wrapped.HasPids:
		return fmt.Errorf("%w %q shows no session, and the host adds no process id; record the log with %%p or %%c in the prefix", errPrefix, p.setting)
	}
	return nil
}

// parse reads the prefix and the severity from the start of a line. It returns their
// length, or 0 if they do not match.
func (p *prefix) parse(line []byte) (e entry, n int) {
	at := p.pattern.FindSubmatchIndex(line)
	if at == nil {
		return e, 0
	}
	text := string(line[:at[1]])
	group := func(i int) string { return text[max(at[2*i+2], 0):max(at[2*i+3], 0)] }
	for i, escape := range p.escapes {
		if at[2*i+2] < 0 {
			continue // after %q
		}
		switch value := group(i); escape {
		case 'm', 't', 'n':
			if !strings.Contains(e.time, ".") { // the more precise of two
				e.time = value
			}
		case 's':
			e.started = value
		case 'p':
			e.pid = value
		case 'c':
			e.session = value
		case 'l':
			e.line = value
		case 'd':
			e.database = value
		case 'b':
			e.backend = value
		case 'i':
			e.tag = value
		case 'e':
			e.code = value
		case 'v':
			e.vxid, e.showsVxid = value, true
		case 'x':
			e.xid, e.showsXid = value, true
		}
	}
	if _, pid, ok := strings.Cut(e.session, "."); ok && e.pid == "" {
		n, _ := strconv.ParseUint(pid, 16, 64)
		e.pid = strconv.FormatUint(n, 10)
	}
	e.severity = group(len(p.escapes)) + group(len(p.escapes)+1)
	return e, at[1]
}
