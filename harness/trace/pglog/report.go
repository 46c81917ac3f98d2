package pglog

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"xidlab/internal/format"
)

// A Kind is a category of log entries that the importer does not understand, omits or approximates.
type Kind string

// The kinds that a [Report] may count.
const (
	NotUnderstood      Kind = "statements not understood, left out"
	Unlexable          Kind = "statement texts that end inside a quote or a comment, read as far as they go"
	EmptyStatement     Kind = "empty statements, left out"
	NoEffect           Kind = "statements that no snapshot manager notices (SET, SHOW, LOCK, …), left out"
	Cursor             Kind = "FETCH or MOVE, left out: they read through the snapshot of their cursor"
	Maintenance        Kind = "statements that run transactions of their own (VACUUM, CONCURRENTLY, …), left out"
	OpaqueBody         Kind = "statements whose body is not in the log (DO, CALL, EXECUTE), replayed as a snapshot"
	Definition         Kind = "definitions of objects, replayed as a write of the catalog"
	TwoPhase           Kind = "two-phase commits: PREPARE TRANSACTION replayed as the commit, COMMIT PREPARED and ROLLBACK PREPARED left out"
	UnknownSavepoint   Kind = "savepoints released or rolled back to that do not exist, left out"
	NestedBegin        Kind = "BEGIN inside a transaction, left out"
	StrayEnd           Kind = "COMMIT or ROLLBACK outside a transaction, left out"
	Refused            Kind = "statements of a failed transaction, refused by the server, left out"
	AmbiguousError     Kind = "errors of one of several statements on a line, put at the first that fits"
	ErrorElsewhere     Kind = "errors outside a transaction that belong to no statement in the log, left out"
	MissingError       Kind = "transactions that failed although the log has no error, rolled back at the next statement"
	AlreadyOpen        Kind = "transactions already open when the log begins, opened where it begins"
	EndUnseen          Kind = "transactions whose end is not in the log, rolled back at the next statement"
	OpenAtEnd          Kind = "transactions still open at the end of the log, rolled back there"
	OpenAtDisconnect   Kind = "sessions that ended inside a transaction, rolled back"
	UnseenWrite        Kind = "xids drawn by statements that show no write, drawn at the next statement"
	EmptyWrite         Kind = "writes that drew no xid (no row matched), replayed as reads"
	ClockBack          Kind = "lines earlier than the one before them in their session, moved up to it"
	ZoneChange         Kind = "changes of the time zone, ignored"
	MissingLines       Kind = "lines that are missing between those of a session"
	LateStart          Kind = "sessions that began before the log"
	OtherBackend       Kind = "lines of processes that serve no client, left out"
	ServerMessage      Kind = "messages that are no statement and no error (connections, warnings, …), left out"
	WithDuration       Kind = "statements logged by their duration, at their end, left out (set log_statement = all)" // never counted: these statements are imported
	SerializableReplay Kind = "serializable transactions, replayed as snapshot isolation where the manager does not track conflicts"
	Databases          Kind = "databases, whose tables are named DATABASE/TABLE"
)

// The kinds that are warnings: the log cannot show what the server did, so the trace may
// differ from it.
const (
	UnloggedControl      Kind = "transactions began or ended without a statement in the log; set log_statement = all (mod and ddl omit BEGIN, COMMIT and reads)"
	UnloggedTransactions Kind = "transactions are missing, by the gaps in virtual transaction ids; a driver's separate prepare step is harmless, otherwise set log_statement = all"
	OnlyWrites           Kind = "statements, and all of them write; under log_statement = mod or ddl, BEGIN, COMMIT and reads are missing"
	OnlySlow             Kind = "statements logged by their duration, none of them fast; unless log_min_duration_statement was 0, the faster ones are missing"
	UnseenXids           Kind = "xids are missing; functions, triggers or procedures that write, autovacuum, or statements outside the log drew them"
	SurplusXids          Kind = "xids too many; writes that matched no row drew none on the server"
	FunctionCall         Kind = "queries call a function, replayed as reads; the log cannot show whether the function writes"
	RoutineCommit        Kind = "transactions ended inside CALL or DO, replayed as commits with an xid; the log shows only their number"
	UnseenIsolation      Kind = "serialization failures in transactions replayed as read committed; the log cannot show a default_transaction_isolation of the server, role or connection"
	NoXids               Kind = "statements without %v or %x in log_line_prefix; the log cannot show functions that write, writes that match no row, pipelines or missing transactions"
	NoDatabase           Kind = "sessions without %d in log_line_prefix, taken to use one database"
	CoarseTimes          Kind = "statements timed in whole seconds, so their pacing is lost; use %m in log_line_prefix instead of %t"
	Crash                Kind = "messages show a crash of the server; autocommit statements that were running then are replayed as commits"
	Disorder             Kind = "times a process's clock runs backwards; unless the server's clock was set, files were joined in the wrong order: name them as arguments instead"
	OtherOutput          Kind = "lines are no message of the server, left out"
	UnendedLine          Kind = "files end inside a line, which may be cut off; it is read as it stands"
	PartlyUnderstood     Kind = "statements were not understood to their end, and are replayed with the tables found up to there"
	SeveralServers       Kind = "servers logged statements, which are replayed as those of one server; to import one, keep only its lines"
	RepeatedLines        Kind = "lines have the line number of a different line of their session; the log was edited, and such sessions are read in the order of the file"
	SharedLines          Kind = "messages end one file and also start the next, and are read once"
	StrayPart            Kind = "DETAIL or STATEMENT lines do not follow their message, left out; if a file was cut there, join the parts with cat"
	UnknownOrder         Kind = "entries have the same time as the one before them, and the export does not show whether its oldest or its newest entry is first; give -order oldest-first or -order newest-first"
)

var warnings = []Kind{
	UnloggedControl, UnloggedTransactions, OnlyWrites, OnlySlow, UnseenXids, SurplusXids, FunctionCall, RoutineCommit,
	UnseenIsolation, NoXids, NoDatabase, CoarseTimes, Crash, Disorder, OtherOutput, UnendedLine, PartlyUnderstood,
	SeveralServers, RepeatedLines, SharedLines, StrayPart, UnknownOrder,
	NotUnderstood, OpaqueBody, TwoPhase, AmbiguousError, ZoneChange, MissingLines, MissingError,
}

// Warning reports whether entries of kind k mean that the trace may differ from what the server did.
func (k Kind) Warning() bool { return slices.Contains(warnings, k) }

// plainTexts are printed in place of the kinds whose values are hard to read. The values
// themselves are exported and cannot change. Each text follows a count.
var plainTexts = map[Kind]string{
	Unlexable:            "statements that end inside a quote or a comment, parsed up to that point",
	Definition:           "DDL statements, replayed as writes to the catalog",
	UnknownSavepoint:     "RELEASE or ROLLBACK TO of a savepoint that does not exist, left out",
	AmbiguousError:       "errors on a line with several statements, attributed to the likeliest statement",
	AlreadyOpen:          "transactions already open when the log begins, replayed as if they began there",
	UnseenWrite:          "xids allocated by statements with no visible write, replayed at the next statement",
	EmptyWrite:           "writes that allocated no xid (no row matched), replayed as reads",
	ClockBack:            "lines with an earlier time than the previous line of their session, given that line's time",
	MissingLines:         "lines are missing from sessions, judging by gaps in their line numbers",
	OtherBackend:         "lines from background processes, left out",
	ServerMessage:        "messages other than statements and errors (connections, warnings, …), left out",
	UnloggedTransactions: "transactions are missing, judging by gaps in the virtual transaction ids; this is harmless if a driver prepares statements in a separate step, otherwise set log_statement = all",
	OnlyWrites:           "statements were logged, and all of them are writes; with log_statement = mod or ddl, the log omits BEGIN, COMMIT and reads",
	OnlySlow:             "statements were logged with their duration, and none was fast; faster statements are missing unless log_min_duration_statement was 0",
	UnseenXids:           "xids are missing from the trace; the server allocated them for functions, triggers, procedures, autovacuum or unlogged statements",
	SurplusXids:          "more xids are in the trace than the server allocated; a write that matches no row gets no xid on the server",
	FunctionCall:         "queries call a function and are replayed as reads; the log cannot show whether the function writes",
	RoutineCommit:        "transactions ended inside CALL or DO and are replayed as commits with an xid; the log shows only how many there were",
	NoXids:               "statements were logged without %v or %x in log_line_prefix; the log cannot show functions that write, writes that match no row, pipelines or missing transactions",
	NoDatabase:           "sessions were logged without %d in log_line_prefix, and are assumed to use the same database",
	Disorder:             "lines are older than the previous line of their process; unless the server's clock was changed, the lines are in the wrong order: pass concatenated files as separate arguments, and reverse a log that has its newest line first",
	OtherOutput:          "lines are not server messages, left out",
	UnendedLine:          "files end in the middle of a line; that line may be truncated, and is read as it is",
}

// text returns the description of k that a report prints.
func (k Kind) text() string { return cmp.Or(plainTexts[k], string(k)) }

// A Report says what an import found.
type Report struct {
	Files      int
	Records    int // number of log messages; one message may span several lines of the file
	Statements int // number of SQL statements; one record may hold several
	Sessions   int
	Notes      []Note // sorted by descending count
}

// A Note counts the log entries of one [Kind].
type Note struct {
	Kind  Kind
	Count int
	First Position // position of the first occurrence
	// Detail gives the numbers from which Count was derived, if the note concerns the log as a whole
	// and not single entries. Otherwise it is empty.
	Detail string
}

// count counts one more entry.
func (n *Note) count(at Position) {
	if n.Count++; n.Count == 1 {
		n.First = at
	}
}

// A Position is a place in a log file. Line and Column count from 1; Column
// counts bytes.
type Position struct {
	File         string
	Line, Column int
}

func (p Position) String() string {
	if p.File == "" {
		return "end of log"
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
}

// Count returns how many occurrences of kind k the import has counted.
func (r *Report) Count(k Kind) int {
	for _, n := range r.Notes {
		if n.Kind == k {
			return n.Count
		}
	}
	return 0
}

// WriteTo writes r as text, with the warnings last.
func (r *Report) WriteTo(w io.Writer) (int64, error) {
	n, err := fmt.Fprintf(w, "%d files, %d records, %d statements, %d sessions\n", r.Files, r.Records, r.Statements, r.Sessions)
	total := int64(n)
	others := slices.DeleteFunc(slices.Clone(r.Notes), func(n Note) bool { return n.Kind.Warning() })
	warned := slices.DeleteFunc(slices.Clone(r.Notes), func(n Note) bool { return !n.Kind.Warning() })
	for _, note := range append(others, warned...) {
		if err != nil {
			break
		}
		count := fmt.Sprintf("%7d", note.Count)
		if note.Kind.Warning() {
			count = fmt.Sprintf("warning: %d", note.Count)
		}
		n, err = fmt.Fprintf(w, "%s %s (%s)\n", count, note.Kind.text(), format.Line(cmp.Or(note.Detail, "first: "+note.First.String())))
		total += int64(n)
	}
	return total, err
}

// notes collects what a Report will count.
type notes map[Kind]*Note

func (ns notes) add(k Kind, n int, at Position) {
	if k == "" || n == 0 {
		return
	}
	note := ns[k]
	if note == nil {
		note = &Note{Kind: k, First: at}
		ns[k] = note
	}
	note.Count += n
}

// explain counts k for the whole log.
func (ns notes) explain(k Kind, n int, detail string) {
	ns[k] = &Note{Kind: k, Count: n, Detail: detail}
}

func (ns notes) sorted() []Note {
	var out []Note
	for _, n := range ns {
		out = append(out, *n)
	}
	slices.SortFunc(out, func(a, b Note) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Kind, b.Kind))
	})
	return out
}

var _ io.WriterTo = (*Report)(nil)
