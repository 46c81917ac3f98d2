// Package workloads is the catalogue of the workloads that the commands of xbench take by name.
package workloads

import (
	"cmp"
	"slices"

	"xidlab/harness/check"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/patterns"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace/replay"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// The workloads that commands treat specially.
const (
	BuiltinTrace  = replay.Builtin
	Guarded       = "session-guarded" // it takes the parameters work and active
	Every         = "all"             // stands for the defaults of a command, and for every microbenchmark in run
	OldRows       = "old-rows"        // its setup is a million transactions
	Patterns      = "patterns"        // stands for all usage patterns, which [All] leaves out
	StalledVacuum = "stalled-vacuum"  // a benchmark of package gate/workloads

	SessionRollback = "session-rollback" // another one
)

// A Command takes workloads by name.
type Command string

const (
	Run     Command = "run"
	Check   Command = "check"
	Gate    Command = "gate"
	Predict Command = "predict"
)

// An Entry is one workload.
type Entry struct {
	Name, Summary string
	Load          workload.Load // nil for BuiltinTrace, which depends on -pace, and for those of the gate alone
	Kind          measured.Kind
	*group
}

// A group has what some entries share.
type group struct {
	Heading string // in xbench list
	usual   bool   // check uses it unless the user names workloads
	only    Command
	// refusals has the cause and the remedy for each command that cannot use the workloads. If only is set, its
	// text is that for all other commands.
	refusals map[Command]string
}

const notGated = "is not among the gate's benchmarks: " +
	"measure it with xbench run at both commits, and use xbench compare"

var (
	defaults = &group{Heading: "WORKLOADS", usual: true}
	store    = &group{Heading: defaults.Heading, refusals: map[Command]string{
		Check: "runs on the store: xbench run checks its sums, and check -isolation checks the store if you leave out -workload",
		Predict: "starts goroutines, which predict cannot simulate: measure it with xbench run, " +
			"or predict " + Guarded + "/work=20us with your transaction's time",
	}}
	operations = &group{Heading: "SINGLE OPERATIONS, measured by xbench run -costs, by -workload all or when named"}
	levels     = &group{refusals: map[Command]string{Gate: notGated},
		Heading: "ON AN MVCC STORE, run only when named; -workload ssi (serializable snapshot isolation) selects all"}
	usage = &group{refusals: map[Command]string{
		Check:   "only times usage patterns: measure it with xbench run, or leave out -workload to check the usual workloads",
		Gate:    notGated,
		Predict: "only times usage patterns, which predict cannot simulate: measure it with xbench run",
	}}
	scripts = &group{Heading: "ONLY FOR xbench check", usual: true, only: Check,
		refusals: map[Command]string{Check: "makes random calls for the history checker: give it to xbench check"}}
	gateOnly = &group{Heading: "ONLY FOR xbench gate", only: Gate,
		refusals: map[Command]string{Gate: "exists only as a Go benchmark: give it to xbench gate"}}
)

// kinds has those of the single operations that do not make plain calls.
var kinds = map[string]measured.Kind{
	"session-txn": measured.KindSessions, Guarded: measured.KindSessions, "session-horizon": measured.KindHorizon,
}

// IsOperation reports whether the workload is a single operation.
func (e Entry) IsOperation() bool { return e.group == operations }

// All returns the catalogue, in the order of xbench list.
func All() (all []Entry) {
	all = add(all, defaults, workload.All()...)
	all = append(all, Entry{Name: BuiltinTrace, Kind: measured.KindTrace, group: defaults,
		Summary: "replay of a PostgreSQL log: pgbench at several isolation levels, " +
			"with savepoints and a long-running reader"})
	all = add(all, store, oltp.Presets()...)
	all = add(all, operations, workload.Operations()...)
	all = add(all, levels, workload.Stored()...)
	all = add(all, scripts, check.Scripts()...)
	return append(all, Entry{Name: StalledVacuum, Kind: measured.KindCalls, group: gateOnly,
		Summary: "memory that a transaction leaves behind while the vacuum is stalled"},
		Entry{Name: SessionRollback, Kind: measured.KindSessions, group: gateOnly,
			Summary: "aborting transactions through each worker's own session: Begin, Rollback"})
}

type summarized interface {
	workload.Load
	Summary() string
}

func add[L summarized](all []Entry, g *group, loads ...L) []Entry {
	for _, l := range loads {
		all = append(all, Entry{l.Name(), l.Summary(), l, Facts(l).Kind, g})
	}
	return all
}

// Facts describes a workload for the rows of a result.
func Facts(l workload.Load) measured.RowFacts {
	switch l := l.(type) {
	case *oltp.Load:
		return measured.RowFacts{Kind: measured.KindStore, Defaults: parameter.Defaults(l.Parameters())}
	case *patterns.Load:
		return measured.RowFacts{Kind: measured.KindCalls, Pattern: true}
	case *replay.Load:
		return measured.RowFacts{Kind: measured.KindTrace}
	}
	if slices.ContainsFunc(workload.Stored(), func(mix *workload.Mix) bool { return mix.Name() == l.Name() }) {
		return measured.RowFacts{Kind: measured.KindLevels}
	}
	return measured.RowFacts{Kind: cmp.Or(kinds[parameter.Base(l.Name())], measured.KindCalls)}
}

// Refusal says why a command cannot use the workloads, and what to do instead. It is "" if the command can.
func (g *group) Refusal(by Command) string {
	if g.only == by {
		return ""
	}
	return g.refusals[cmp.Or(g.only, by)]
}

// Names returns those of the entries that keep selects.
func Names(keep func(Entry) bool) (names []string) {
	for _, e := range All() {
		if keep(e) {
			names = append(names, e.Name)
		}
	}
	return names
}

// StoreParameters returns the workloads that take the parameters of the store, and those parameters for each.
func StoreParameters() (names []string, specs [][]parameter.Spec) {
	for _, l := range oltp.Presets() {
		names, specs = append(names, parameter.Base(l.Name())), append(specs, l.Parameters())
	}
	return names, specs
}

// NeedsPlainCalls reports whether the gate cannot run e on a variant with only sessions.
func (e Entry) NeedsPlainCalls() bool {
	return e.Kind != measured.KindSessions && e.Kind != measured.KindHorizon && e.Kind != measured.KindStore
}

// ThroughSessions reports whether e is a microbenchmark of run that also runs on a variant with only sessions.
func (e Entry) ThroughSessions() bool {
	return (e.Kind == measured.KindSessions || e.Kind == measured.KindHorizon) && e.Refusal(Run) == ""
}
