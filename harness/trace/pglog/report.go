package pglog

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"xidlab/internal/format"
)

// A Kind is a category of log entries that the importer does not understand, omits or approximates.
// A report prints it after a count.
type Kind string

// The kinds that a [Report] may count.
const (
	NotUnderstood      Kind = "statements not understood, left out"
	unlexable          Kind = "statements that end inside a quote or a comment, parsed up to that point"
	emptyStatement     Kind = "empty statements, left out"
	noEffect           Kind = "statements that no snapshot manager notices (SET, SHOW, LOCK, …), left out"
	cursor             Kind = "FETCH or MOVE, left out: they read through the snapshot of their cursor"
	maintenance        Kind = "statements that run transactions of their own (VACUUM, CONCURRENTLY, …), left out"
	opaqueBody         Kind = "statements whose body is not in the log (DO, CALL, EXECUTE), replayed as a snapshot"
	definition         Kind = "DDL statements, replayed as writes to the catalog"
	TwoPhase           Kind = "two-phase commits: PREPARE TRANSACTION replayed as the commit, COMMIT PREPARED and ROLLBACK PREPARED left out"
	UnknownSavepoint   Kind = "RELEASE or ROLLBACK TO of a savepoint that does not exist, left out"
	nestedBegin        Kind = "BEGIN inside a transaction, left out"
	strayEnd           Kind = "COMMIT or ROLLBACK outside a transaction, left out"
	refused            Kind = "statements of a failed transaction, refused by the server, left out"
	ambiguousError     Kind = "errors on a line with several statements, attributed to the likeliest statement"
	ErrorElsewhere     Kind = "errors outside a transaction that belong to no statement in the log, left out"
	MissingError       Kind = "transactions that failed although the log has no error, rolled back at the next statement"
	AlreadyOpen        Kind = "transactions already open when the log begins, replayed as if they began there"
	EndUnseen          Kind = "transactions whose end is not in the log, rolled back at the next statement"
	OpenAtEnd          Kind = "transactions still open at the end of the log, rolled back there"
	openAtDisconnect   Kind = "sessions that ended inside a transaction, rolled back"
	unseenWrite        Kind = "xids allocated by statements with no visible write, replayed at the next statement"
	emptyWrite         Kind = "writes that allocated no xid (no row matched), replayed as reads"
	clockBack          Kind = "lines with an earlier time than the previous line of their session, given that line's time"
	zoneChange         Kind = "changes of the time zone, ignored"
	MissingLines       Kind = "lines are missing from sessions, judging by gaps in their line numbers"
	LateStart          Kind = "sessions that began before the log"
	otherBackend       Kind = "lines from background processes, left out"
	serverMessage      Kind = "messages other than statements and errors (connections, warnings, …), left out"
	serializableReplay Kind = "serializable transactions, replayed as snapshot isolation where the manager does not track conflicts"
	databases          Kind = "databases, whose tables are named DATABASE/TABLE"
)

// The kinds that are warnings: the log cannot show what the server did, so the trace may
// differ from it.
const (
	UnloggedControl      Kind = "transactions began or ended without a statement in the log; set log_statement = all (mod and ddl omit BEGIN, COMMIT and reads)"
	UnloggedTransactions Kind = "transactions are missing, judging by gaps in the virtual transaction ids; this is harmless if a driver prepares statements in a separate step, otherwise set log_statement = all"
	OnlyWrites           Kind = "statements were logged, and all of them are writes; with log_statement = mod or ddl, the log omits BEGIN, COMMIT and reads"
	onlySlow             Kind = "statements were logged with their duration, and none was fast; faster statements are missing unless log_min_duration_statement was 0"
	UnseenXids           Kind = "xids are missing from the trace; the server allocated them for functions, triggers, procedures, autovacuum or unlogged statements"
	SurplusXids          Kind = "more xids are in the trace than the server allocated; a write that matches no row gets no xid on the server"
	FunctionCall         Kind = "queries call a function and are replayed as reads; the log cannot show whether the function writes"
	routineCommit        Kind = "transactions ended inside CALL or DO and are replayed as commits with an xid; the log shows only how many there were"
	UnseenIsolation      Kind = "serialization failures in transactions replayed as read committed; the log cannot show a default_transaction_isolation of the server, role or connection"
	noXids               Kind = "statements were logged without %v or %x in log_line_prefix; the log cannot show functions that write, writes that match no row, pipelines or missing transactions"
	NoDatabase           Kind = "sessions were logged without %d in log_line_prefix, and are assumed to use the same database"
	coarseTimes          Kind = "statements timed in whole seconds, so their pacing is lost; use %m in log_line_prefix instead of %t"
	crash                Kind = "messages show a crash of the server; autocommit statements that were running then are replayed as commits"
	disorder             Kind = "lines are older than the previous line of their process; unless the server's clock was changed, the lines are in the wrong order: pass concatenated files as separate arguments, and reverse a log that has its newest line first"
	OtherOutput          Kind = "lines are not server messages, left out"
	unendedLine          Kind = "files end in the middle of a line; that line may be truncated, and is read as it is"
	PartlyUnderstood     Kind = "statements were not understood to their end, and are replayed with the tables found up to there"
	severalServers       Kind = "servers logged statements, which are replayed as those of one server; to import one, keep only its lines"
	repeatedLines        Kind = "lines have the line number of a different line of their session; the log was edited, and such sessions are read in the order of the file"
	sharedLines          Kind = "messages end one file and also start the next, and are read once"
	strayPart            Kind = "DETAIL or STATEMENT lines do not follow their message, left out; if a file was cut there, join the parts with cat"
	unknownOrder         Kind = "entries have the same time as the one before them, and the export does not show whether its oldest or its newest entry is first; give -order oldest-first or -order newest-first"
)

var warnings = []Kind{
	UnloggedControl, UnloggedTransactions, OnlyWrites, onlySlow, UnseenXids, SurplusXids, FunctionCall, routineCommit,
	UnseenIsolation, noXids, NoDatabase, coarseTimes, crash, disorder, OtherOutput, unendedLine, PartlyUnderstood,
	severalServers, repeatedLines, sharedLines, strayPart, unknownOrder,
	NotUnderstood, opaqueBody, TwoPhase, ambiguousError, zoneChange, MissingLines, MissingError,
}

// warning reports whether entries of kind k mean that the trace may differ from what the server did.
func (k Kind) warning() bool { return slices.Contains(warnings, k) }

// A Report says what an import found.
type Report struct {
	files      int
	records    int // number of log messages; one message may span several lines of the file
	statements int // number of SQL statements; one record may hold several
	sessions   int
	Notes      []Note // sorted by descending count
}

// A Note counts the log entries of one [Kind].
type Note struct {
	Kind  Kind
	Count int
	first position // position of the first occurrence
	// detail gives the numbers from which Count was derived, if the note concerns the log as a whole
	// and not single entries. Otherwise it is empty.
	detail string
}

// count counts one more entry.
func (n *Note) count(at position) {
	if n.Count++; n.Count == 1 {
		n.first = at
	}
}

// A position is a place in a log file. Line and Column count from 1; Column
// counts bytes.
type position struct {
	File         string
	Line, Column int
}

func (p position) String() string {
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
	n, err := fmt.Fprintf(w, "%d files, %d records, %d statements, %d sessions\n", r.files, r.records, r.statements, r.sessions)
	total := int64(n)
	others := slices.DeleteFunc(slices.Clone(r.Notes), func(n Note) bool { return n.Kind.warning() })
	warned := slices.DeleteFunc(slices.Clone(r.Notes), func(n Note) bool { return !n.Kind.warning() })
	for _, note := range append(others, warned...) {
		if err != nil {
			break
		}
		count := fmt.Sprintf("%7d", note.Count)
		if note.Kind.warning() {
			count = fmt.Sprintf("warning: %d", note.Count)
		}
		n, err = fmt.Fprintf(w, "%s %s (%s)\n", count, note.Kind, format.Line(cmp.Or(note.detail, "first: "+note.first.String())))
		total += int64(n)
	}
	return total, err
}

// notes collects what a Report will count.
type notes map[Kind]*Note

func (ns notes) add(k Kind, n int, at position) {
	if k == "" || n == 0 {
		return
	}
	note := ns[k]
	if note == nil {
		note = &Note{Kind: k, first: at}
		ns[k] = note
	}
	note.Count += n
}

// explain counts k for the whole log.
func (ns notes) explain(k Kind, n int, detail string) {
	ns[k] = &Note{Kind: k, Count: n, detail: detail}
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
