package explore

import (
	"fmt"
	"strings"

	"xidlab/internal/follow"
)

// A ladder is an operation, alone and beside more and more rounds of what gets
// in its way, done by another thread: if its own accesses grow from rung to rung
// they have no bound.
type ladder struct {
	measures follow.Op
	setup    string
	own      string // one operation
	round    string // # is the number of the round
}

// rungs is how many rounds the highest rung of a ladder has.
const rungs = 3

// The serializable operations have none, as they wait for each other in every
// variant.
var ladders = []ladder{
	{follow.Begin, "", "Begin", "Begin"},
	{follow.AllocateCommitted, "", "AllocateCommitted", "s#=Snapshot Includes(s#, 1)"},
	{follow.Commit, "x=Begin", "Commit(x)", "s#=Snapshot Includes(s#, x)"},
	{follow.Rollback, "x=Begin", "Rollback(x)", "s#=Snapshot Includes(s#, x)"},
	{follow.CommitGroup, "x=Begin y=Begin", "CommitGroup(x, y)", "s#=Snapshot Includes(s#, x)"},
	{follow.Snapshot, "", "Snapshot", "Begin"},
	{follow.Includes, olderSnapshots, "Includes(s, x)", "Includes(s#, x)"},
	{follow.Scan, olderSnapshots, "Scan(s, x)", "Includes(s#, x)"},
	{follow.InProgress, olderSnapshots, "InProgress(s)", "Includes(s#, x)"},
	{follow.Status, "x=Begin", "Status(x)", "y#=Begin Commit(y#) s#=Snapshot Includes(s#, x)"},
	{follow.OldestActive, "x=Begin", "OldestActive", "y#=Begin Commit(y#) s#=Snapshot Includes(s#, x)"},
	{follow.PeekNext, "", "PeekNext", "Begin"},
	{follow.Retain, "", "Retain", "Begin"},
	{follow.Release, "g=Retain", "Release(g)", "OldestRequired"},
	{follow.RetainSnapshot, "s=Snapshot", "RetainSnapshot(s)", "OldestRequired"},
	{follow.OldestRequired, "x=Begin x1=Begin x2=Begin x3=Begin Begin Rollback(x) Rollback(x1) Rollback(x2) Rollback(x3)", "OldestRequired", "Pin(x#) OldestRequired Unpin(x#)"},
	{follow.Pin, "", "Pin(1)", "OldestRequired"},
	{follow.Unpin, "Pin(1)", "Unpin(1)", "OldestRequired"},
	{follow.PinCount, "", "PinCount(1)", "Pin(1)"},
	{follow.OldestPinned, "", "OldestPinned", "Pin(1)"},
	{follow.PruneAborted, "x=Begin Rollback(x)", "PruneAborted", "s#=Snapshot Includes(s#, x)"},
	{follow.ObserveCommitted, "", "ObserveCommitted(9)", "Begin"},
	{follow.CheckpointExcluded, "", "CheckpointExcluded", "Begin"},
	{follow.CheckpointProjection, "", "CheckpointProjection", "Begin"},
	{follow.ReservesUniqueKey, "x=Begin y=Begin", "ReservesUniqueKey(x, y)", "z#=Begin Commit(z#) s#=Snapshot Includes(s#, y)"},
}

// olderSnapshots get in the way of a younger one, s, each a little more than the
// one before.
const olderSnapshots = "x=Begin s1=Snapshot a=Begin Commit(a) s2=Snapshot b=Begin Commit(b) s3=Snapshot c=Begin Commit(c) s=Snapshot"

// writerRound interferes with a loop that retries after any change to the manager.
const writerRound = "w#=Begin Commit(w#)"

// besideWriter ends the name of a program whose rounds are writerRound.
const besideWriter = "-writers"

// Ladders returns the programs with which [Progress] measures step bounds. A ladder
// is a series of programs that run one operation against zero to three rounds of
// interference from another thread. If an operation's usual interference commits no
// transaction, the operation gets a second ladder whose interference does commit.
func Ladders() (programs []Program) {
	for _, l := range ladders {
		programs = append(programs, l.programs("")...)
		if !strings.Contains(l.round, "Commit(") {
			l.round = writerRound
			programs = append(programs, l.programs(besideWriter)...)
		}
	}
	return programs
}

func (l ladder) programs(suffix string) (programs []Program) {
	name := l.measures.String()
	var rounds []string
	for rung := range rungs + 1 {
		p := Program{
			Name: fmt.Sprintf("%s+%d%s", name, rung, suffix), Text: l.setup + "; " + l.own,
			About:    fmt.Sprintf("counts the memory accesses of %s while another thread runs %d rounds of conflicting calls", name, rung),
			Measures: name, Rounds: rung,
		}
		if rung > 0 {
			rounds = append(rounds, strings.ReplaceAll(l.round, "#", fmt.Sprint(rung)))
			p.Text += " || " + strings.Join(rounds, " ")
		}
		programs = append(programs, p)
	}
	return programs
}
