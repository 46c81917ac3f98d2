// Package isolation judges what transactions read and wrote: it finds the
// anomalies by which isolation levels are defined (Adya 1999; Adya, Liskov,
// O'Neil 2000) in a recorded [History], and says which levels forbid them.
//
// It infers, as Elle does (Kingsbury, Alvaro, VLDB 2020), in which order the
// versions of each key were installed, from what was read; then which
// transaction depends on which; and looks for cycles. What it reports happened:
// each anomaly is a few transactions that anybody can check by hand. Where the
// history leaves the order of versions open, it searches for one; [Verdict.Judge]
// says whether a level is kept, violated or undecided.
//
// # Histories
//
// A key is a list, to which transactions append and which they read whole, or a
// register, which they write, read and delete. A list tells the order of its
// versions exactly: whoever read [1 2 3] has read of all three. The order of a
// register's versions is known where transactions read before they wrote, and
// where the history says what a write replaced ([Op].Over), as a store knows
// when it installs a version.
//
// Registers may stand in scopes, sets of keys that are read as a whole by a scan,
// which is a predicate read: it depends also on the keys that were not there.
//
// The versions of a key have numbers, unique among those of that key and
// not 0, which is the version before the first: an empty list, a register that
// nobody has written.
//
// # The text form
//
// For people to read and write:
//
//	xidlab isolation 1
//	title write skew on call
//	level snapshot-isolation        of the transactions that follow; read-committed if not given
//
//	# A comment.
//	T1 process 1 at 0 40: read alice 1, read bob 2, write alice 11 over 1
//	T2 process 2 at 5 35 aborted:
//	    append log 3, list log [1 2 3],
//	    scan shift/night {alice=1 bob=gone 9}, delete shift/night/carol 12
//
// A transaction is its name, then, each if it is not the default: process and
// a number (0); at and two instants, the second of them "-" for never (0 0: not
// known); its level; committed, aborted or unknown (committed); then ":" and
// its operations. Lines that begin with space go on with those of the line before.
//
//	append KEY VERSION              list KEY [VERSION …]
//	write KEY VERSION [over VERSION]
//	delete KEY VERSION [over VERSION]
//	read KEY VERSION                read KEY initial                read KEY gone VERSION
//	scan SCOPE {NAME=VERSION … NAME=gone VERSION …} [rest initial]
//
// A version is a number; "initial" is that before the first. A key is a name, or a
// scope, "/" and a name; what stands before the last "/" is the scope. A name that
// does not consist of letters, digits and any of _.-:$@+*!? is quoted as in Go; so is
// that of a transaction which is called level or title.
package isolation
