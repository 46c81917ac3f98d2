package xidtest

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/core/xids"
	"xidlab/internal/inspect"
)

// methods has the signatures of a type's methods, without their receivers.
type methods map[string]reflect.Type

func methodsOf[T any]() methods {
	t, all := reflect.TypeFor[T](), methods{}
	for m := range t.Methods() {
		if all[m.Name] = m.Type; t.Kind() != reflect.Interface {
			all[m.Name] = reflect.Zero(t).Method(m.Index).Type()
		}
	}
	return all
}

// adapt chooses an adapter by the methods of E, as -with does. It makes no engine.
func adapt[E any](newEngine func() E) (func() core.Manager, error) {
	own, have := methodsOf[E](), methodsOf[*E]()
	maps.Copy(have, own)
	has := func(name string) bool { return have[name] != nil }
	interfaces := map[inspect.Kind]methods{
		inspect.Manager: methodsOf[core.Manager](), inspect.Sessions: methodsOf[core.SessionManager](),
	}
	kind, want := "a core.Manager", interfaces[inspect.Manager]
	var wrap func(engine value) core.SessionManager
	switch inspect.Recognize(has, func(k inspect.Kind) bool { return have.differences(interfaces[k]) == nil }) {
	case inspect.Sessions:
		kind, want = "a core.SessionManager", interfaces[inspect.Sessions]
		wrap = func(e value) core.SessionManager { return e.Interface().(core.SessionManager) }
	case inspect.Timestamp:
		kind, want, wrap = "a timestamp.Engine", methodsOf[timestamp.Engine](), withTimestamps
		maps.DeleteFunc(want, func(name string, _ reflect.Type) bool { return name == "Discardable" && !has(name) })
		if start := have["StartRead"]; start != nil && start.NumOut() == 2 {
			reader := cmp.Or(have.argument("EndRead"), start.Out(0))
			want["StartRead"] = signature(nil, types{reader, reflect.TypeFor[uint64]()})
			want["EndRead"], wrap = signature(types{reader}, nil), withHandles
		}
	case inspect.Xids:
		kind, want = "an xids.Engine", have.ofXidEngine()
		wrap = func(e value) core.SessionManager { return withXids(e, want["Snapshot"] != nil) }
	}
	switch remedies := have.differences(want); {
	case remedies != nil:
		return nil, fmt.Errorf("%v is not %s: %s", reflect.TypeFor[E](), kind, strings.Join(remedies, "; "))
	case own.differences(want) != nil:
		return nil, fmt.Errorf("the methods of %v have pointer receivers: return *%[1]v", reflect.TypeFor[E]())
	case wrap == nil:
		return func() core.Manager { return any(newEngine()).(core.Manager) }, nil
	}
	return func() core.Manager { return core.SessionsOnly{Design: wrap(reflect.ValueOf(newEngine()))} }, nil
}

func (have methods) differences(want methods) (remedies []string) {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if method := name + want[name].String()[len("func"):]; have[name] == nil {
			remedies = append(remedies, "add the method "+method)
		} else if have[name] != want[name] {
			remedies = append(remedies, "change the method to "+method)
		}
	}
	return remedies
}

type types = []reflect.Type

func signature(in, out types) reflect.Type { return reflect.FuncOf(in, out, false) }

// argument returns the type of a method's first argument, or nil.
func (have methods) argument(name string) reflect.Type {
	if f := have[name]; f != nil && f.NumIn() > 0 {
		return f.In(0)
	}
	return nil
}

// ofXidEngine returns the methods of the xids.Engine whose transactions Commit takes, and whose snapshots Sees takes.
func (have methods) ofXidEngine() methods {
	xid, boolean := reflect.TypeFor[uint64](), reflect.TypeFor[bool]()
	argument, f := have.argument, signature
	txn := cmp.Or(argument("Commit"), argument("Abort"), xid)
	snapshot := cmp.Or(argument("Release"), argument("Sees"), txn)
	want := methods{"Begin": f(nil, types{txn, xid}), "Commit": f(types{txn}, nil), "Abort": f(types{txn}, nil),
		"Sees": f(types{snapshot, xid}, types{boolean})}
	if taken := f(nil, types{snapshot}); snapshot != txn || have["Snapshot"] == taken || argument("Release") != nil {
		want["Snapshot"], want["Release"] = taken, f(types{snapshot}, nil)
	}
	if have["Horizon"] != nil {
		want["Horizon"] = f(nil, types{xid})
	}
	return want
}

func withTimestamps(engine value) core.SessionManager {
	if e, vacuums := engine.Interface().(timestamp.Engine); vacuums {
		return timestamp.Adapt(e)
	}
	return timestamp.AdaptWithoutVacuum(engine.Interface().(interface {
		StartRead() uint64
		EndRead(uint64)
		Commit(func(uint64))
	}))
}

func withHandles(engine value) core.SessionManager {
	m := engine.MethodByName
	return timestamp.AdaptHandles(&handler{engine.Interface().(committer), m("StartRead"), m("EndRead")})
}

type committer interface{ Commit(func(uint64)) }

// A handler has a type of readers that Go cannot infer from the arguments of [Check].
type handler struct {
	committer
	start, end value
}

func (h *handler) XidtestEngine() value { return reflect.ValueOf(h.committer) }
func (h *handler) EndRead(reader value) { h.end.Call([]value{reader}) }

func (h *handler) StartRead() (reader value, ts uint64) {
	results := h.start.Call(nil)
	return results[0], results[1].Uint()
}

func withXids(engine value, snapshots bool) core.SessionManager {
	m := engine.MethodByName
	r := &reflected{engine.Interface(), m("Begin"), m("Commit"), m("Abort"), m("Sees")}
	var e xids.Engine[value, value] = r
	if snapshots {
		e = &snapshotter{r, m("Snapshot"), m("Release")}
	}
	if _, vacuums := r.engine.(bounder); vacuums {
		return xids.Adapt(e)
	}
	return xids.AdaptWithoutVacuum(e)
}

type value = reflect.Value

type bounder interface{ Horizon() uint64 }

// A reflected engine has types of transactions and snapshots that Go cannot infer from the arguments of [Check].
type reflected struct {
	engine                     any
	begin, commit, abort, sees value
}

// XidtestEngine lets the adapter find the optional methods, and the source lines of all.
func (r *reflected) XidtestEngine() value { return reflect.ValueOf(r.engine) }
func (r *reflected) Horizon() uint64      { return r.engine.(bounder).Horizon() }
func (r *reflected) Commit(txn value)     { r.commit.Call([]value{txn}) }
func (r *reflected) Abort(txn value)      { r.abort.Call([]value{txn}) }

func (r *reflected) Begin() (txn value, xid uint64) {
	results := r.begin.Call(nil)
	return results[0], results[1].Uint()
}

func (r *reflected) Sees(s value, xid uint64) bool {
	return r.sees.Call([]value{s, reflect.ValueOf(xid)})[0].Bool()
}

type snapshotter struct {
	*reflected
	snapshot, release value
}

func (s *snapshotter) Snapshot() value    { return s.snapshot.Call(nil)[0] }
func (s *snapshotter) Release(snap value) { s.release.Call([]value{snap}) }
