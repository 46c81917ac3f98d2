// Package pglog makes traces from the logs of PostgreSQL: stderr, csvlog and jsonlog.
// docs/traces.md says how to record a log and what a log cannot show.
//
// A reader for each format yields entries. Each entry becomes a record of its process,
// without the statement's text. One interpreter then turns the records of each session
// into operations, and the sessions are merged.
//
// # What the log says
//
// Under log_statement = all, a line is written when a statement starts. Nothing is
// written when it ends, except its error, or its duration if log_duration is on. So the
// instant of a COMMIT is that of its line, and an autocommit statement ends when it
// begins, unless its error or its duration says otherwise. A pg_sleep with a literal is
// the one statement whose duration the text shows; a transaction that is open during one
// stays open that long. Under log_min_duration_statement, the line is written at the
// end, and a failed statement appears only in its error.
//
// The transaction_id of a line is that of the moment when it is written: 0 at the start
// of a transaction's first write. It corrects what the statements suggest: an xid that
// appears without a write in sight was drawn by the statement before (a function, a
// trigger); a write after which the transaction still has none wrote nothing (no row
// matched). The ids of savepoints are never shown. The virtual transaction id counts a
// session's transactions, so it shows those inside a procedure and those that are missing.
//
// Lines of one session are in the order of session_line_num, which is also the test for
// lost lines, or else in the order of the files. Between sessions the time decides, and
// then the order in the file.
//
// One line may hold several statements. Without BEGIN they are one transaction; a BEGIN
// among them takes those before it into its block. Under the extended protocol lines
// read "execute NAME: …", with parameters in the detail, and several of them can be one
// transaction: virtual_transaction_id tells.
//
// An error belongs to the statement before it only if it shows that statement's text.
// Errors of syntax and of the parse and bind steps come before the statement is logged.
// An error inside a transaction block rolls back at once what the innermost savepoint, or
// else the transaction, has done, and leaves the session waiting for ROLLBACK (or
// ROLLBACK TO); an error at COMMIT ends the block. A session may end inside a
// transaction; where the log does not say when, the transaction is rolled back at the end
// of the log, as the snapshot that it holds may have stayed that long.
//
// # How statements become operations
//
// Every statement that reads or writes takes a snapshot, as package trace says.
// Reads and writes name the table and, if the statement has one table and its
// WHERE is a conjunction with an equality between a column and a literal, that
// column and value; otherwise the whole table. Of several such columns, id is
// preferred, then names that end in id or key, then those that are not boolean,
// each in alphabetical order. An INSERT shows no equality: it writes "the table".
// SELECT FOR UPDATE and its kin draw an xid, as on the server, and count as writes.
//
// A single-row autocommit write is an INSERT of one VALUES row outside any
// block, without ON CONFLICT and without a subquery. An UPDATE or DELETE is
// not, even by equality on a literal: it reads first, through a snapshot, and
// the log does not tell how many rows it found.
//
// What is not understood, or replaced by something near, is counted by kind in
// the [Report].
package pglog
