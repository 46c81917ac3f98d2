// Package ssi implements serializable snapshot isolation (Cahill, Roehm, Fekete 2008;
// Ports, Grittner 2012) for all managers. A [Tracker] records what transactions read
// and write, and decides which of them may commit. docs/contract.md has what a
// caller must know.
//
// # The rule
//
// R -> W is an rw-conflict: R read a key that W wrote, both have committed, and neither
// is visible to the other's snapshot. Fekete et al. (2005) showed that every dependency
// cycle under snapshot isolation contains a dangerous structure Tin -> Tpivot -> Tout,
// where Tout is the first of the cycle to commit; Tin may be Tout. A commit fails
// exactly if it would complete such a structure.
//
// Tout commits first, so the last to commit is either the pivot or Tin:
//
//   - The pivot's Tout is the earliest committed transaction that wrote a key that
//     the pivot read and is invisible to the pivot's snapshot. The pivot fails if a
//     reader Tin of one of its writes committed no earlier than Tout. A read-only Tin
//     counts only if its snapshot includes Tout.
//   - Tin fails if it read a key whose writer is invisible to Tin's snapshot and had
//     a Tout of its own when it committed. A read-only Tin fails only if its snapshot
//     includes that Tout.
//
// For a committed transaction the tracker therefore needs only its commit sequence
// number (CSN), the CSN of its earliest Tout and, if it is read-only, the CSN of its
// snapshot.
//
// # Private read sets
//
// A transaction's reads are private until it commits, so a pivot may commit while Tin
// is still active. If Tin then tries to commit, it finds the pivot and its Tout, and
// fails, whether it recorded the read before or after the pivot's commit. Failing the
// pivot as soon as an active transaction has read one of its writes would cause more
// failures.
//
// # Locks
//
// A commit locks the partitions of all its keys and predicates, in a fixed order. So a commit of very many keys delays
// all others. Each write is recorded under its key and under its collection, so a predicate read also conflicts with an
// insert. A reader and a writer must touch the same record to detect their conflict, so better locks would not make two
// threads faster. rwmutex keeps the records under its one lock instead.
//
// # Bounded memory
//
// An open transaction needs the records of all later commits. A lock partition keeps at most
// [Options.Most] of them, and merges older ones into summaries that assume the worst.
// A transaction that outlives its records may therefore fail without a real conflict.
// The summaries keep collections and tenants apart, up to a limit, so work in others causes no such failure.
// Beyond that limit, they still keep apart those that the oldest open transactions have read.
//
// With the default sizes, a long writing transaction can fail without a real conflict in these cases:
//
//   - It uses keys of a collection and tenant that others write, and those have made about 260,000 reads and writes.
//   - It uses a predicate on them, and 1024 others have committed there.
//   - It has a tenant of its own in a busy collection, and over Most/2 tenants and tables of its partition are busy.
//   - It has a collection of its own, and over Most/4 collections of its partition are busy too.
//
// A transaction's first read in a tenant or table gives that a separate summary, so let a long job read early. There is
// room for Most/2 of these, and the oldest transactions get them. Commits are slower while they must summarize. Some
// then also list what the open transactions have read, and can wait for any other serializable call.
//
// With all partitions full, the records of keys take 32 MiB, or 512 KiB for each CPU on a machine with over 64. In
// rwmutex, Most is 262,144, and all records can take 96 MiB. Records refer to the caller's strings, so copy a key that
// is a slice of a large buffer. xbench run -explain shows the sizes in its counters.
//
// The first serializable call allocates about 80 KiB, or more on over 16 CPUs. A record takes 128 bytes, and each
// collection that is written has records of its own, in blocks of up to 128 KiB. A full partition also keeps up to 1.5
// times Most summaries, of 40 to 100 bytes each. After a burst, the tracker keeps up to 256 KiB on a small machine,
// and about 2 MiB on 256 CPUs.
//
// # Equal CSNs
//
// CSNs come from the manager: a commit is visible exactly to the snapshots whose CSN is
// at least its own. Commits with no snapshot between them may share a CSN. If they have
// a key in common, their order is still known, because the later one finds the records
// of the earlier. Tin and Tout may have no key in common, so an equal CSN counts as
// "Tin is later". That is safe, but may be a false positive.
//
// # Read-only transactions
//
// A read-only transaction can be in a cycle only if it saw a write of another member,
// which committed before its snapshot. Tout commits first, so it also committed before
// that snapshot.
package ssi
