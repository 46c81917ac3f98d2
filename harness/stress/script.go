package stress

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"xidlab/core"
	"xidlab/harness/record"
	"xidlab/harness/workload"
)

// A Script is a [workload.Load] designed to expose bugs, not to measure speed.
// Its workers run a few kinds of operation in random order on the same few
// transactions, and ignore the results. It runs only on the manager that
// [record.Recorder.Manager] returns.
type Script struct {
	name, summary string
	roles         []role // worker i has the i'th, and so on around
}

// A role is how often a worker does what.
type role map[string]int

// Name implements [workload.Load].
func (s *Script) Name() string { return s.name }

// Summary returns a one-line description.
func (s *Script) Summary() string { return s.summary }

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
	"session-close":   {sessionClose, nil},
	"session-group":   {sessionGroup, offers[core.GroupCommitter]},
	"session-share":   {sessionShare, offers[core.Retainer]},
}

func offers[C any](m core.Manager) bool  { _, ok := m.(C); return ok }
func both[C, D any](m core.Manager) bool { return offers[C](m) && offers[D](m) }

// sessionsOnlyScript is the script that also runs on a [core.SessionsOnly].
const sessionsOnlyScript = "stress/sessions-only"

// Scripts returns one script for each group of related guarantees, and one that
// mixes all operations.
//
// Scripts that guess xids do not call AllocateCommitted, because the contract
// does not define its result if another thread rolls back its xid before it
// returns.
func Scripts() []*Script {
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
		{"stress/replay", "a replica replays commits alongside readers, and no transaction begins", []role{
			{"replay": 4, "snapshot": 1, "required": 1},
			{"snapshot": 4, "reread": 1, "status": 2, "retain": 1, "release": 2},
		}},
		{"stress/keys", "unique-key checks run while the creator and deleter commit or abort", []role{{"finish-pair": 2, "write": 1}, {"key": 1}}},
		{"stress/sessions", "sessions begin, retain, finish and close while plain calls finish their transactions and ask for horizons", []role{
			{"session-write": 4, "session-begin": 3, "session-finish": 2, "session-retain": 3, "session-release": 2, "session-close": 2, "session-group": 1, "session-share": 1, "release": 1, "required": 1},
			{"session-write": 3, "session-close": 1, "write": 2, "steal": 2, "snapshot": 2, "status": 2, "required": 4, "oldest-active": 1, "prune": 1},
		}},
		{sessionsOnlyScript, "sessions write, read, close and ask for horizons, without any plain call", []role{
			{"session-write": 8, "session-begin": 2, "session-end": 3, "session-horizon": 1},
			{"session-write": 2, "session-retain": 4, "session-release": 3, "session-begin": 1, "session-end": 1, "session-horizon": 2},
			{"session-write": 6, "session-retain": 2, "session-release": 1, "session-close": 1},
		}},
		{"stress/everything", "every worker runs a mix of all operations", []role{{
			"begin": 8, "commit": 6, "rollback": 3, "steal": 1, "write": 2, "abort": 1, "allocate": 2, "group": 1, "snapshot": 5, "reread": 1, "retain": 2, "retain-older": 1, "release": 2,
			"status": 2, "oldest-active": 1, "peek": 1, "required": 2, "pin": 1, "unpin": 1, "pinned": 1, "prune": 1, "observe": 1, "excluded": 1, "projection": 1,
			"finish-pair": 1, "key": 2, "misuse": 1, "misuse-group": 1, "misuse-range": 1,
			"session-write": 2, "session-begin": 1, "session-finish": 1, "session-retain": 1, "session-release": 1, "session-close": 1,
		}}},
	}
}

// Start implements [workload.Load]. It omits operations that need a capability
// that the manager lacks.
func (s *Script) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	open := workers * (mostOpen + 4) // with a pair, a whole transaction and the session's
	oneWriter := workload.NeedOpen(m, 2) != nil
	if s.name == sessionsOnlyScript {
		if open = workers; oneWriter {
			open = 1
		}
	}
	if err := workload.NeedOpen(m, open); err != nil {
		return nil, fmt.Errorf("workload %s: %w", s.name, err)
	}
	if err := workload.NeedPlainCalls(m); err != nil && s.name != sessionsOnlyScript {
		return nil, fmt.Errorf("workload %s: %w", s.name, err)
	}
	r := &scriptRun{m: m, board: &board{}}
	for i := range workers {
		w, ok := record.WorkerOf(workload.For(m, i))
		if !ok {
			return nil, fmt.Errorf("workload %s: %w", s.name, errNotRecorded)
		}
		a := &actor{w: w, board: r.board, oneWriter: oneWriter, rng: rand.New(rand.NewPCG(seed, uint64(i)))}
		if only, ok := core.AsSessionsOnly(w.Recorded()); ok {
			a.only = only.Design
		}
		if a.role = s.roles[i%len(s.roles)].of(w.Recorded()); len(a.role) == 0 {
			return nil, fmt.Errorf("workload %s: %w", s.name, workload.ErrUnsupported)
		}
		r.actors = append(r.actors, a)
	}
	return r, nil
}

// errNotRecorded: nobody would judge the answers.
var errNotRecorded = errors.New("it runs only on the manager of a record.Recorder")

// of returns the actions of a worker on m, each as often as it weighs, always in
// the same order, so that a seed repeats what a worker does.
func (r role) of(m core.Manager) (list []action) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		a, ok := actions[name]
		if !ok {
			panic("stress: no action " + name)
		}
		if a.needs != nil && !a.needs(m) {
			continue
		}
		for range r[name] {
			list = append(list, a.do)
		}
	}
	return list
}

// A scriptRun is a script on one manager.
type scriptRun struct {
	m      core.Manager
	board  *board
	actors []*actor
}

// Worker implements [workload.Run].
func (r *scriptRun) Worker(i int) workload.Worker { return r.actors[i] }

// Finish implements [workload.Run]: it ends what the workers have left open. It then checks the
// horizon, because the history checker accepts one that is too low, such as that of a leaked guard.
func (r *scriptRun) Finish() ([]workload.Metric, error) {
	for _, a := range r.actors {
		a.finish()
	}
	retainer, ok := workload.Capability[core.Retainer](r.m)
	if !ok {
		return nil, nil
	}
	if _, active := r.m.OldestActive(); active { // a refused group leaves its members active
		return nil, nil
	}
	if err := workload.CheckHorizon(r.m, retainer, core.None); err != nil {
		return nil, fmt.Errorf("after every guard was released and every session closed: %w", err)
	}
	return nil, nil
}
