// Package script has the random scripts that provoke races in a manager, and records what threads do to it.
//
// The conformance suite and xbench check run the same scripts. [All] returns them, a [Recording] runs threads on one
// manager, and [Judge] gives their calls to the history checker. Read script.go first.
package script

import (
	"maps"
	"math/rand/v2"
	"slices"

	"xidlab/core"
	"xidlab/harness/check/internal/recorder"
)

// A Script is designed to expose bugs, not to measure speed. Its workers run a few kinds of operation in random order
// on the same few transactions, and ignore the results.
type Script struct {
	Name, Summary string
	roles         []role // worker i has the i'th, and so on around
}

// A role is how often a worker does what.
type role map[string]int

// actions are what a role may name, and the capability that it needs.
var actions = map[string]struct {
	do    action
	needs func(core.Manager) bool // nil: none
}{
	"begin":         {begin, nil},
	"commit":        {commit, nil},
	"rollback":      {rollback, nil},
	"steal":         {steal, nil},
	"write":         {write, nil},
	"abort":         {abort, nil},
	"guess":         {guess, nil},
	"snapshot":      {snapshot, nil},
	"reread":        {reread, nil},
	"status":        {status, nil},
	"oldest-active": {oldestActive, nil},
	"peek":          {peek, nil},
	"misuse":        {misuse, nil},
	"allocate":      {allocate, offers[core.CommittedAllocator]},
	"group":         {group, offers[core.GroupCommitter]},
	"misuse-group":  {misuseGroup, offers[core.GroupCommitter]},
	"retain":        {retain, offers[core.Retainer]},
	"retain-older":  {retainOlder, offers[core.Retainer]},
	"release":       {release, offers[core.Retainer]},
	"required":      {required, offers[core.Retainer]},
	"pin":           {pinSome, offers[core.Pinner]},
	"unpin":         {unpinSome, offers[core.Pinner]},
	"pinned":        {pinned, offers[core.Pinner]},
	"prune":         {prune, offers[core.Pruner]},
	"observe":       {observe, offers[core.Recoverer]},
	"replay":        {observeNext, offers[core.Recoverer]},
	"excluded":      {excluded, offers[core.Checkpointer]},
	"projection":    {projection, offers[core.Checkpointer]},
	"finish-pair":   {finishPair, nil},
	"key":           {key, offers[core.KeyReserver]},
	"misuse-range":  {misuseRange, both[core.Pinner, core.Recoverer]},

	"session-begin":   {sessionBegin, nil},
	"session-finish":  {sessionFinish, nil},
	"session-end":     {sessionEnd, nil},
	"session-horizon": {sessionHorizon, nil},
	"session-retain":  {sessionRetain, nil},
	"session-release": {sessionRelease, nil},
	"session-write":   {sessionWrite, nil},
	"session-read":    {sessionRead, nil},
	"session-vacuum":  {sessionVacuum, nil},
	"session-close":   {sessionClose, nil},
	"session-group":   {sessionGroup, offers[core.GroupCommitter]},
	"session-share":   {sessionShare, offers[core.Retainer]},
}

func offers[C any](m core.Manager) bool  { _, ok := m.(C); return ok }
func both[C, D any](m core.Manager) bool { return offers[C](m) && offers[D](m) }

// roomy are the actions that may open transactions beyond a worker's own few, or leave some open.
var roomy = []string{"steal", "guess", "finish-pair", "session-begin", "session-write", "session-group", "session-close"}

// The scripts that also run on a [core.SessionsOnly].
const (
	SessionsOnly   = "stress/sessions-only"
	SessionsVacuum = "stress/sessions-vacuum"
)

// PlainCalls reports whether the script makes calls outside sessions.
func (s *Script) PlainCalls() bool { return s.Name != SessionsOnly && s.Name != SessionsVacuum }

// A worker of any other script keeps at most Room transactions open. With fewer actions, LeastRoom is enough.
const (
	Room      = mostOpen + 4 // with a pair, a whole transaction and the session's
	LeastRoom = 4
)

// All returns one script for each group of related guarantees, and one that mixes all operations.
//
// Scripts that guess xids do not call AllocateCommitted, because the contract
// does not define its result if another thread rolls back its xid before it
// returns.
func All() []*Script {
	writer := role{"begin": 4, "commit": 4}
	reader := role{"snapshot": 6, "reread": 1, "status": 1, "oldest-active": 1}
	return []*Script{
		{"stress/snapshots", "readers look up transactions that writers are committing", []role{writer, reader}},
		{"stress/finishes", "workers commit, abort and query each other's transactions, including ones about to begin", []role{
			{"begin": 4, "commit": 2, "rollback": 2, "steal": 4, "guess": 2, "status": 2, "snapshot": 1},
		}},
		{"stress/statements", "each worker writes, and refreshes its own snapshot", []role{
			{"begin": 3, "commit": 3, "snapshot": 4, "allocate": 2},
		}},
		{"stress/groups", "transactions commit with their savepoints while readers take snapshots", []role{{"group": 4, "begin": 1, "misuse-group": 1}, reader}},
		{"stress/autocommit", "AllocateCommitted runs alongside ordinary transactions and readers", []role{{"allocate": 6, "begin": 2, "commit": 2}, reader}},
		{"stress/guards", "guards are taken and released alongside writers and OldestRequired", []role{
			{"retain": 4, "release": 5, "retain-older": 3, "snapshot": 2, "reread": 1, "session-retain": 1, "session-share": 1, "session-release": 1},
			{"write": 4, "required": 3, "projection": 1},
		}},
		{"stress/horizons", "OldestActive runs alongside short and long transactions", []role{
			{"begin": 2, "commit": 3, "write": 2, "allocate": 1},
			{"oldest-active": 4, "required": 2, "snapshot": 1, "peek": 1, "begin": 1, "commit": 2},
		}},
		{"stress/prunes", "rollbacks and prunes run alongside guards, pins and readers", []role{
			{"abort": 6, "prune": 3, "status": 2, "pin": 1, "unpin": 2, "snapshot": 1},
			{"retain": 3, "release": 4, "status": 2, "prune": 1, "abort": 1, "reread": 1, "retain-older": 1},
		}},
		{"stress/pins", "pins and horizon queries run alongside writers", []role{
			{"pin": 4, "unpin": 4, "pinned": 2, "required": 2},
			{"begin": 2, "commit": 3, "write": 4, "required": 2, "pin": 1, "unpin": 2},
		}},
		{"stress/checkpoints", "checkpoints run alongside all kinds of commits and aborts", []role{
			{"begin": 3, "commit": 3, "rollback": 2, "write": 2, "allocate": 1, "retain": 1, "release": 2, "prune": 1},
			{"excluded": 3, "projection": 3, "required": 1, "snapshot": 1},
		}},
		{"stress/observes", "commits of xids above and below PeekNext are replayed while transactions begin and readers take snapshots", []role{
			{"begin": 4, "commit": 3, "rollback": 1, "observe": 1, "status": 3},
			{"observe": 4, "snapshot": 3, "peek": 1, "status": 1, "allocate": 1},
		}},
		{"stress/replay", "commits are replayed beside readers of xids, and no transaction begins", []role{
			{"replay": 4, "snapshot": 1, "required": 1},
			{"snapshot": 4, "reread": 1, "status": 2, "retain": 1, "release": 2},
		}},
		{"stress/keys", "unique-key checks run while the creator and deleter commit or abort", []role{{"finish-pair": 2, "write": 1}, {"key": 1}}},
		{"stress/sessions", "sessions begin, retain, finish and close while plain calls finish their transactions and ask for horizons", []role{
			{"session-write": 4, "session-begin": 3, "session-finish": 2, "session-retain": 3, "session-release": 2, "session-close": 2, "session-group": 1, "session-share": 1, "release": 1, "required": 1},
			{"session-write": 3, "session-close": 1, "write": 2, "steal": 2, "snapshot": 2, "status": 2, "required": 4, "oldest-active": 1, "prune": 1},
		}},
		{SessionsOnly, "sessions write, read, close and ask for horizons, without any plain call", []role{
			{"session-write": 8, "session-begin": 2, "session-end": 3, "session-horizon": 1},
			{"session-write": 2, "session-retain": 4, "session-release": 3, "session-begin": 1, "session-end": 1, "session-horizon": 2},
			{"session-write": 6, "session-retain": 2, "session-release": 1, "session-close": 1},
		}},
		{SessionsVacuum, "one session commits and asks for the horizon while the others take and release guards", []role{
			{"session-vacuum": 1}, {"session-read": 1}, {"session-read": 1},
		}},
		{"stress/everything", "every worker runs a mix of all operations", []role{{
			"begin": 8, "commit": 6, "rollback": 3, "steal": 1, "write": 2, "abort": 1, "allocate": 2, "group": 1, "snapshot": 5, "reread": 1, "retain": 2, "retain-older": 1, "release": 2,
			"status": 2, "oldest-active": 1, "peek": 1, "required": 2, "pin": 1, "unpin": 1, "pinned": 1, "prune": 1, "observe": 1, "excluded": 1, "projection": 1,
			"finish-pair": 1, "key": 2, "misuse": 1, "misuse-group": 1, "misuse-range": 1,
			"session-write": 2, "session-begin": 1, "session-finish": 1, "session-retain": 1, "session-release": 1, "session-close": 1,
		}}},
	}
}

// Named returns the script with that name, or nil.
func Named(name string) *Script {
	all := All()
	if i := slices.IndexFunc(all, func(s *Script) bool { return s.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

// Workers returns the workers of the script, which make their calls through those of a recorder.
func (s *Script) Workers(calls []*recorder.Worker, seed uint64) []*Worker {
	all := newWorkers(calls, seed)
	s.cast(all, calls[0].Recorded())
	return all
}

func newWorkers(calls []*recorder.Worker, seed uint64) (all []*Worker) {
	shared := new(board)
	for i, c := range calls {
		all = append(all, &Worker{Worker: c, Rand: rand.New(rand.NewPCG(seed, uint64(i))), board: shared})
	}
	return all
}

// cast gives the workers their roles, without the actions for which a manager like m has no capability or no room.
func (s *Script) cast(all []*Worker, m core.Manager) {
	only, _ := core.AsSessionsOnly(all[0].Recorded())
	room := core.MaxOpen(m)
	tight := s.PlainCalls() && room/len(all) < Room
	for i, w := range all {
		w.only, w.oneWriter, w.role = only.Design, room == 1, s.roles[i%len(s.roles)].of(m, tight)
		if w.mostOpen = mostOpen; tight {
			w.mostOpen = LeastRoom - 1
		}
	}
}

// Idle reports whether the manager lacks a capability for every action of the worker.
func (w *Worker) Idle() bool { return len(w.role) == 0 }

// of returns the actions of a worker on m, each as often as it weighs, always in
// the same order, so that a seed repeats what a worker does.
func (r role) of(m core.Manager, tight bool) (list []action) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		a, ok := actions[name]
		if !ok {
			panic("script: no action " + name)
		}
		if a.needs != nil && !a.needs(m) || tight && slices.Contains(roomy, name) {
			continue
		}
		for range r[name] {
			list = append(list, a.do)
		}
	}
	return list
}
