// Package pglog makes traces from the logs of PostgreSQL: stderr, csvlog and jsonlog.
// docs/workloads.md says how to record a log.
//
// A host's wrapper, such as syslog, is removed first. A reader for each format then yields entries.
// Each entry becomes a record of its process,
// without the statement's text. One interpreter then turns the records of each session
// into operations, and the sessions are merged.
//
// The records wait in a temporary file, because files and lines may come in any order. They are sorted
// by process there, so the interpreter holds only a few records of one session at a time. Its
// operations return to that file until the merge. Only the trace and the names of processes grow in memory.
//
// # How the log is interpreted
//
// Under log_statement = all, a line is written when a statement starts. Nothing is written when it
// ends, except its error, or its duration if log_duration is on. So a COMMIT takes effect at the
// time of its line, and an autocommit statement ends when it begins, unless its error or its
// duration says otherwise. The only statement whose text shows its duration is a pg_sleep with a
// literal argument; a transaction that runs one stays open for that long. Under
// log_min_duration_statement, the line is written at the end, and a failed statement appears only
// in its error.
//
// A line shows the transaction_id at the time of writing, which is 0 at the start of a
// transaction's first write. The importer uses this xid to correct what it infers from the
// statements' text. An xid that appears without a visible write was allocated by the previous
// statement (in a function or trigger). A write after which the transaction still has no xid
// matched no row. The log never shows the xids of savepoints. The virtual transaction id counts a
// session's transactions, so it reveals transactions that ran inside a procedure or are missing
// from the log.
//
// The lines of a session are ordered by session_line_num, which also reveals lost lines, or else by
// their order in the files. Lines of different sessions are ordered by time, and then by their order
// in the file.
//
// One line may hold several statements. Without BEGIN they are one transaction; if one of them is
// BEGIN, the statements before it become part of its transaction block. Under the extended
// protocol lines read "execute NAME: …", with parameters in the detail, and several of them can be
// one transaction, as virtual_transaction_id shows.
//
// An error belongs to the preceding statement only if it quotes that statement's text. Syntax, parse
// and bind errors occur before the statement is logged. An error inside a transaction block
// immediately rolls back the innermost savepoint, or else the transaction, and the session then waits
// for ROLLBACK (or ROLLBACK TO). An error at COMMIT ends the block. If a session ends inside a
// transaction at an unknown time, the transaction is rolled back at the end of the log, because it may
// have held its snapshot that long.
//
// # How statements become operations
//
// Every statement that reads or writes takes a snapshot, as package trace says. A read or write
// normally covers the whole table. It covers only one value of one column if the statement has a
// single table and its WHERE clause is a conjunction that includes an equality between that column
// and a literal. If there are several such columns, id is preferred, then names that end in id or
// key, then those that are not boolean, each in alphabetical order. An INSERT has no such
// equality, so it names the whole table. SELECT FOR UPDATE and similar statements allocate an xid,
// as on the server, and count as writes of the tables that they lock. A notification allocates an
// xid when its transaction commits.
//
// A single-row autocommit write is an INSERT of one VALUES row outside any block, without ON
// CONFLICT and without a subquery. An UPDATE or DELETE never counts as one, even if it selects its
// rows by equality with a literal: it reads first, through a snapshot, and the log does not tell
// how many rows it found.
//
// The [Report] counts, by kind, the entries that were not understood or were approximated.
//
// The trace has every transaction that reads, writes, opens a block or fails. A lone SET, SHOW, PREPARE or VACUUM is
// left out. A prepared transaction stays open until COMMIT PREPARED or ROLLBACK PREPARED. A statement with more than a
// million names is read only up to there. A syslog time without a year is read as UTC within the past year. A log that
// is no export of a log service must start with its oldest line, unless session ids and line numbers give the order.
//
// # What a log cannot show
//
// The import always warns of these gaps:
//
//   - With log_statement = mod, the log lacks BEGIN, COMMIT and reads. A transaction without an end is rolled back.
//   - A transaction inside CALL or DO appears as a commit without reads or writes.
//   - If one line has several statements, an error goes to the statement that fits it best.
//   - After a crash, an unfinished autocommit statement counts as committed.
//   - Without %v and %x in the prefix, the xids are inferred from the text of the statements.
//   - Without %d or log_connections, all tables count as being in one database.
//
// It warns of these only if the log reveals them:
//
//   - An autocommit query whose function or trigger writes gets no xid.
//   - An autocommit write, or a write under a savepoint, gets an xid even if it changed no row.
//   - A server that logs only slow or sampled statements omits the rest.
//   - The default isolation level is not logged, so the transactions use read committed.
//
// It never warns of these:
//
//   - Without log_disconnections, a client's open transaction is rolled back at the end of the log. The report counts
//     these.
//   - Primary keys are guessed from the names of columns.
//   - A statement touches only the tables that it names, and none behind views, partitions, foreign keys or triggers.
//
// # Memory
//
// A trace takes 24 bytes for each operation, 32 and its text for each object, and 16 and its name for each
// session, which is about four times its file. Each connection in the log adds about 250 bytes.
// Beyond the bound in docs/workloads.md, an import needs up to seven times its largest message, and its zstd
// window or xz dictionary of at most 128 MiB. Each log stream, open transaction and SQL PREPARE adds up to
// 400 bytes, and a session's first PREPARE adds 2 KiB. The import leaves 256 MiB of the available memory unused.
//
// The temporary file can grow to the size of the uncompressed log. If it cannot be written, the rest stays in memory.
// Under a ulimit -v below about 2 GB, a long import can crash, because the Go runtime reserves most of that address
// space.
package pglog
