package isolation

import (
	"strings"
)

// An Order says which transactions must be serialized in the order in which
// they ran.
type Order uint8

const (
	AnyOrder      Order = iota // no constraint
	SessionOrder               // the transactions of each process (Daudjee and Salem 2004)
	RealTimeOrder              // any two transactions that do not overlap in time

	numOrders
)

var orderPrefixes = [numOrders]string{"", "strong-session-", "strict-"}

// A Model is an isolation level in its plain, strong-session or strict form.
type Model struct {
	Level Level
	Order Order
}

// String returns a name such as "strong-session-serializable".
func (m Model) String() string { return orderPrefixes[m.Order] + m.Level.String() }

// Models returns all models, ordered so that none implies a later one.
func Models() (all []Model) {
	for _, l := range Levels {
		for o := range numOrders {
			all = append(all, Model{l, o})
		}
	}
	return all
}

// levelAliases are Elle's other names for the levels, in lower case.
var levelAliases = map[string]Level{
	"pl-2": ReadCommitted, "pl-2.99": RepeatableRead, "pl-si": SnapshotIsolation,
	"pl-3": Serializable, "conflict-serializable": Serializable,
}

// ParseModel returns the model with the given name. It accepts the names of
// [Model.String] and of Elle, such as strong-snapshot-isolation or PL-3. It ignores
// case and a leading colon.
func ParseModel(name string) (m Model, ok bool) {
	name = strings.ToLower(strings.TrimPrefix(name, ":"))
	if name == "pl-ss" {
		return Model{Serializable, RealTimeOrder}, true
	}
	for _, form := range []struct {
		prefix string
		order  Order
	}{{"strong-session-", SessionOrder}, {"strong-", RealTimeOrder}, {"strict-", RealTimeOrder}} {
		if rest, found := strings.CutPrefix(name, form.prefix); found {
			name, m.Order = rest, form.order
			break
		}
	}
	for _, l := range Levels {
		if name == l.String() {
			return Model{l, m.Order}, true
		}
	}
	m.Level, ok = levelAliases[name]
	return m, ok
}

// implies reports whether every history that keeps m keeps other.
func (m Model) implies(other Model) bool {
	return m.Order >= other.Order && (m.Level == other.Level || m.Level == Serializable || other.Level == ReadCommitted)
}

// forbids reports whether m forbids the anomaly.
func (m Model) forbids(a *Anomaly) bool {
	if a.RealTime && m.Order < RealTimeOrder {
		return false
	}
	return m.Level.Forbids(a, m.Order != AnyOrder)
}

// dependencies returns the kinds of edges that can be in a cycle that l forbids.
func (l Level) dependencies() kindSet {
	set := kinds(WriteWrite, WriteRead, RealTime, ProcessOrder, follows)
	if l != ReadCommitted {
		set |= kinds(ReadWrite)
	}
	if l == SnapshotIsolation || l == Serializable {
		set |= kinds(PredicateRead)
	}
	return set
}
