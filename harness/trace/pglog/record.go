package pglog

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/trace/pglog/internal/logwrap"
)

// A record is what is kept of a message of the log.
type record struct {
	at   time.Duration // since 1970-01-01, in the record's zone until the log is read, then in UTC
	took time.Duration // of a statement that was logged at its end
	seq  int           // its place in the global order
	line uint64        // session_line_num, or 0
	pos  position

	packed  string   // the statements of the message, or the one that an error shows
	stmts   []*stmt  // the same, once its session runs
	text    uint64   // a hash of their text, or 0
	failure *failure // of an error or FATAL

	xid                     uint64 // 0: none yet
	local                   uint32 // the session's part of virtual_transaction_id; 0 outside a transaction
	zone, database, process uint32 // numbers in the importer's lists

	kind                recordKind
	state               state
	extra               uint8 // further line numbers that it used
	showsVxid, showsXid bool
	atEnd               bool // logged after its statements ran, so xid and local are those afterwards
	extended            bool // the extended protocol
	client              bool // it shows that its process serves a client
	afterGap            bool // lines of the session before it may be missing
	byPid               bool // the log shows no session id, so its process may hold several sessions
	namesTables         bool // one of its statements does
	dealtWith           bool // an error that was interpreted with its statement
}

// isEvent reports whether r changes the state of its session.
func (r *record) isEvent() bool { return r.kind == rStatement || r.kind == rError || r.kind == rEnd }

type recordKind uint8

const (
	rOther     recordKind = iota
	rStatement            // a statement starts or, if atEnd, has ended
	rDuration             // the statement before has ended
	rError                // a statement has failed
	rEnd                  // the session has ended: disconnection, a lost client, FATAL, PANIC
	rConnect              // the session begins
)

// state is what command_tag says of the session before the record.
type state uint8

const (
	unknownState state = iota
	idle
	inTransaction
	inFailed
)

var states = map[string]state{"idle": idle, "idle in transaction": inTransaction, "idle in transaction (aborted)": inFailed}

// sessionID reports whether s looks like 6b0d3fa7.1e44: start and process, in
// hexadecimal.
func sessionID(s string) bool {
	start, pid, ok := strings.Cut(s, ".")
	_, err1 := strconv.ParseUint(start, 16, 64)
	_, err2 := strconv.ParseUint(pid, 16, 64)
	return ok && err1 == nil && err2 == nil
}

// newRecord reads the fields of an entry that every message has.
func newRecord(e *entry, f logFormat) (r record, clock reading, err error) {
	r = record{pos: e.pos, state: states[e.tag], extra: e.extra, showsVxid: e.showsVxid, showsXid: e.showsXid, byPid: e.session == ""}
	clock, ok := parseTime(e.time)
	if !ok {
		return r, clock, damaged(e.pos, f, "invalid time")
	}
	r.at = clock.at
	if r.line, err = strconv.ParseUint(cmp.Or(e.line, "0"), 10, 63); err != nil {
		return r, clock, damaged(e.pos, f, "invalid line number")
	}
	if r.xid, err = strconv.ParseUint(cmp.Or(e.xid, "0"), 10, 64); err != nil {
		return r, clock, damaged(e.pos, f, "invalid transaction id")
	}
	if (f != stderrLog || e.session != "") && !sessionID(e.session) {
		return r, clock, damaged(e.pos, f, "invalid session")
	}
	if e.vxid != "" {
		_, local, _ := strings.Cut(e.vxid, "/")
		n, err := strconv.ParseUint(local, 10, 32)
		if err != nil {
			return r, clock, damaged(e.pos, f, "invalid virtual transaction id")
		}
		r.local = uint32(n)
	}
	return r, clock, nil
}

var (
	// parts are there for the lines of a stderr log that have lost their message.
	severities = append([]string{"LOG", "ERROR", "FATAL", "PANIC", "WARNING", "NOTICE", "INFO", "DEBUG",
		"DEBUG1", "DEBUG2", "DEBUG3", "DEBUG4", "DEBUG5"}, parts...)
	// "statement:", "duration:" and "execute" in the translations that keep the severity LOG.
	translations = []string{
		"Anweisung: ", "Dauer: ", "Ausführen ", "sentencia: ", "duración: ", "ejecutar ", "instruction : ", "durée : ", "exécute ",
		"istruzione: ", "durata: ", "esecuzione di ", "文: ", "期間: ", "実行 ", "comando: ", "duração: ",
	}
	// A label and a statement, in any other language or encoding. Extensions such as pg_cron
	// label statements in English, so the first word must have a character outside ASCII.
	labelledStatement = regexp.MustCompile(`(?i)^[a-z]*[^\x00-\x7f][^\n]{0,80}: (select|begin|insert|update|delete|commit)\b`)

	sessionEnds = []string{"disconnection: ", "unexpected EOF on client connection", "could not receive data from client"}
	crashes     = []string{"terminating any other active server processes", "received immediate shutdown request", "database system was interrupted"}
	// The server stops or starts, so all sessions have ended.
	restarts = append([]string{"database system is shut down", "database system is ready to accept", "starting PostgreSQL "}, crashes...)
)

func hasAnyPrefix(s string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}

var sourcePosition = regexp.MustCompile(`^` + logwrap.SourcePosition)

// withoutSource removes the position in the server's source code from the start of a text.
func withoutSource(text string) string {
	if !strings.HasPrefix(text, "[") {
		return text
	}
	return text[len(sourcePosition.FindString(text)):]
}

// textHash identifies the text of a statement. It is never 0.
func textHash(sql string) uint64 { return xxhash.Sum64String(strings.TrimSpace(sql)) | 1 }

// interpret decides the kind of r, a message of the process p. The note is for what no
// session needs to know.
func (im *importer) interpret(r *record, e *entry, p *process) (note Kind, err error) {
	switch message := e.message; {
	case e.severity == "ERROR":
		r.kind = rError
		return "", im.failure(r, e, p)
	case e.severity == "FATAL", e.severity == "PANIC",
		e.severity == "WARNING" && e.context == "" && strings.HasPrefix(message, "terminating connection "),
		e.severity == "LOG" && hasAnyPrefix(message, sessionEnds):
		r.kind = rEnd
		err := im.failure(r, e, p)
		p.prepared = nil
		return "", err
	case e.severity == "DETAIL", e.severity == "STATEMENT":
		return strayPart, nil
	case e.severity != "LOG", e.context != "", e.statement != "": // or a function's RAISE LOG
	case strings.HasPrefix(message, "connection received: "):
		r.kind = rConnect
	case strings.HasPrefix(message, "duration: "):
		number, rest, ok := strings.Cut(message[len("duration: "):], " ms")
		took, err := time.ParseDuration(number + "ms")
		switch {
		case !ok || err != nil || took < 0:
			return NotUnderstood, nil
		case rest == "":
			r.kind = rDuration
			return "", nil
		}
		r.atEnd, r.took = true, took
		return im.statement(r, strings.TrimLeft(rest, " "), e, p)
	default:
		return im.statement(r, message, e, p)
	}
	return serverMessage, nil
}

// statement reads a message that may show a statement. Those of the parse and bind
// steps and of auto_explain do not count.
func (im *importer) statement(r *record, message string, e *entry, p *process) (Kind, error) {
	if sql, ok := strings.CutPrefix(message, "statement:"); ok {
		r.kind = rStatement
		return im.parse(r, sql, e.detail, p)
	}
	if rest, ok := strings.CutPrefix(message, "execute "); ok {
		// execute NAME: SQL, execute NAME/PORTAL: SQL, execute fetch from …
		name, sql, ok := strings.Cut(rest, ": ")
		if !ok {
			if name, ok = strings.CutSuffix(rest, ":"); !ok {
				return NotUnderstood, nil
			}
		}
		r.kind, r.extended = rStatement, true
		if strings.HasPrefix(name, "fetch from ") { // the portal goes on
			r.text = textHash(sql)
			im.packer.packAction(r, action{verb: vNothing, note: cursor})
			return "", nil
		}
		return im.parse(r, sql, e.detail, p)
	}
	if strings.HasPrefix(message, "fastpath function call: ") {
		r.kind = rStatement
		im.packer.packAction(r, action{tag: "<FASTPATH>", note: opaqueBody})
		return "", nil
	}
	if im.labelled.File == "" && !r.atEnd && labelledStatement.MatchString(message[:min(len(message), 100)]) {
		im.labelled = r.pos
	}
	return serverMessage, nil
}

// translated reports whether e is in another language than English.
func translated(e *entry) bool {
	return !slices.Contains(severities, e.severity) || e.severity == "LOG" && e.context == "" && e.statement == "" && hasAnyPrefix(e.message, translations)
}
