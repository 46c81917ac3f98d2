// Package store is the key-value store of a small server, built on epoch. It is meant to be read and copied. It has
// snapshot isolation, timeouts, a vacuum, a commit log with checkpoints, and standbys. All rows stay in memory.
//
// Each file has one job. These files use the manager:
//
//	rows.go        row versions, their visibility, and the test for a write conflict
//	txn.go         transactions that wait for a writer, and that any goroutine can roll back
//	commit.go      group commit, which makes writes durable and then visible
//	vacuum.go      the three steps of a vacuum
//	reader.go      readers that scan, share a snapshot, and learn that they were ended
//	history.go     reads as of a recent time
//	holders.go     the list of those who hold back the vacuum
//	checkpoint.go  checkpoints beside writers
//	store.go       the restart, which restores the allocator's bound
//	standby.go     a standby that applies the log beside readers
//
// These files keep the log:
//
//	format.go      the layout of the file
//	load.go        reading it
//	tear.go        telling the effect of a crash from damage
//	log.go         appending to it
//	replace.go     replacing it by a shorter one
//	folder.go      finding and locking it, with file_unix.go and file_other.go
//	ship.go        sending it to a standby
package store
