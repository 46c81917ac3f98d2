// Package isolation checks transaction histories. It finds the anomalies by which isolation
// levels are defined (Adya 1999; Adya, Liskov, O'Neil 2000) in a recorded [History], and says
// which levels forbid them.
//
// Like Elle (Kingsbury, Alvaro, VLDB 2020), it infers each key's version order from the reads,
// builds the dependency graph of the transactions, and looks for cycles. There are no false
// positives, and each anomaly is small enough to check by hand. If the history leaves the
// version order open, the checker searches for one. [Verdict.Judge] reports whether a level is
// kept, violated or undecided.
//
// # Histories
//
// A key is a list, to which transactions append and which they read whole, or a register,
// which they write, read and delete. A list read gives the exact version order: a read of [1 2
// 3] orders all three appends. A register's version order is known where transactions read
// before they wrote, or where the history records which version a write replaced ([Op].Over).
//
// Registers may belong to scopes. A scan reads all keys of a scope. It is a predicate read, so
// it also depends on the keys that were absent.
//
// Versions have nonzero numbers that are unique per key. Version 0 is the initial state: an
// empty list or an unwritten register.
//
// # Anomalies and levels
//
// T2 depends on T1 if it overwrote a version that T1 wrote (ww), read one that T1 wrote (wr), or overwrote one that T1
// read (rw). docs/verification.md lists the cycles, and calls an rw edge a missed write. A history without invalid
// reads meets snapshot isolation exactly if every cycle has two rw edges in a row (Cerone, Gotsman 2016). If a history
// has G-single cycles, the output may omit some of its long forks. Every level also forbids these anomalies:
//
//   - A garbage read returns a value that nobody wrote, and duplicate elements are one element that is read twice.
//   - An incompatible order means that no order of the versions explains the reads.
//   - An internal anomaly is a transaction that misses its own write.
//
// A cycle through a scan is marked "predicate", and repeatable read allows it. A cycle that needs the order of one
// client's transactions is marked "process order", and only the strong-session and strict levels forbid it. One that
// needs real time is forbidden only by the strict levels. Neither form of read committed forbids reading an outdated
// version.
//
// The levels may also be named PL-2, PL-2.99, PL-SI, PL-3, conflict-serializable, PL-SS and strong-LEVEL. On the store,
// a manager must meet the strict form of each level, with and without CSN hints.
//
// Writes that nobody has read can leave the order of versions open. The search for one is NP-complete, so it has a step
// limit.
//
// # The text form
//
// The text form is easy to read and to write by hand:
//
//	xidlab isolation 1
//	title write skew on call
//	level snapshot-isolation        of the transactions that follow; serializable if not given
//
//	# A comment.
//	T1 process 1 at 0 40: read alice 1, read bob 2, write alice 11 over 1
//	T2 process 2 at 5 35 aborted:
//	    append log 3, list log [1 2 3],
//	    scan shift/night {alice=1 bob=gone 9}, delete shift/night/carol 12
//
// A transaction starts with its name. Optional attributes follow: "process" and a number
// (default 0); "at" and the invocation and completion times ("-" if it never completed;
// default 0 0, unknown); its level; and committed (the default), aborted or unknown. Then come
// ":" and its operations. An indented line continues the previous line.
//
//	append KEY VERSION              list KEY [VERSION …]
//	write KEY VERSION [over VERSION]
//	delete KEY VERSION [over VERSION]
//	read KEY VERSION                read KEY initial                read KEY gone VERSION
//	scan SCOPE {NAME=VERSION … NAME=gone VERSION …} [rest initial]
//
// A version is a number; "initial" is version 0. A key is NAME or SCOPE/NAME, split at the
// last "/". A name with characters other than letters, digits and _.-:$@+*!? is quoted as in
// Go, and so is a transaction named level or title.
//
// # Jepsen's histories
//
// Histories of list-append and of registers are read, as EDN or JSON:
//
//	{:type :ok, :f :txn, :value [[:append 34 5] [:r 34 [2 1 5]]], :process 2, :time 7}
//	{"type": "ok", "f": "txn", "value": [["w", "x", 0], ["r", "y", null]], "process": 3, "time": 8}
//
// A transaction of type :info may have committed, and one of type :fail has not. The nemesis is ignored.
// Invocations and completions are paired by :process, and must list the same operations. They are ordered by :time,
// then by :index, then by their position; a field counts only if every transaction has it. A time is a number
// or an RFC 3339 string. A read of 0 that nobody wrote is the register's initial version. Other fields are ignored.
//
// A strict level is undecided if the order of operations cannot be real time, for example because an :index repeats.
// Any level is undecided if a client's operation is no transaction, or after 100 million steps plus 2,000 for each operation.
package isolation
