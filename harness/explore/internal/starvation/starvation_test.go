package starvation

//ci:skip-package race

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/catalog"
	"xidlab/internal/sched"
	"xidlab/sim/sync"
)

// TestOperationsAreComplete compares the list with all interface methods of core, and all its
// functions and methods that take a manager, a snapshot or a guard. A session's methods
// are listed apart from the manager's methods of the same name.
func TestOperationsAreComplete(t *testing.T) {
	listed := []string{
		"Ordered", "Collapses", "HorizonLags", "MaxOpen", "Bound", "Parts", "WithOwner", "NewGuard", "Manager", // no shared state
		"AsSessionsOnly", "sessionsOnly", "Sequences", "SequencerOf", "Lists", "GuardListerOf", // likewise
		"IsActive", "IsAborted", "IsPinned", "Vacuum", // at most two calls of Status or PinCount
		"Horizon", "Close", // of a SessionManager, which has no plain calls to check
		"RolledBack", "VisiblePrefix", // called by Visible and VisibleBatch
		"Live", // Err calls it.
	}
	for _, op := range catalog.Operations {
		listed = append(listed, op.Name)
	}
	var declared []string
	takesState := func(fields *ast.FieldList) bool {
		return fields != nil && slices.ContainsFunc(fields.List, func(f *ast.Field) bool {
			return slices.Contains([]string{"Manager", "Pinner", "Snapshot", "Guard"}, types.ExprString(f.Type))
		})
	}
	files, err := filepath.Glob("../../../../core/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		prefixes := map[ast.Expr]string{}
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.TypeSpec:
				if node.Name.Name == "Session" {
					prefixes[node.Type] = "Session."
				}
			case *ast.InterfaceType:
				for _, method := range node.Methods.List {
					for _, name := range method.Names {
						declared = append(declared, prefixes[node]+name.Name)
					}
				}
			case *ast.FuncDecl:
				if node.Name.IsExported() && (takesState(node.Recv) || takesState(node.Type.Params)) {
					declared = append(declared, node.Name.Name)
				}
			}
		}
	}
	for _, name := range declared {
		if !slices.Contains(listed, name) {
			t.Errorf("core declares %s: add it to operations", name)
		}
	}
	for _, name := range listed {
		if !slices.Contains(declared, name) {
			t.Errorf("core does not declare %s", name)
		}
	}
}

// An optimist has no capabilities. Its OldestActive takes a step for each xid, and starts
// again if a transaction has begun meanwhile.
type optimist struct {
	core.Manager
	begins sched.Uint64
}

func newOptimist() core.Manager { return &optimist{Manager: spec.New()} }

func (m *optimist) Begin() core.Xid {
	m.begins.Add(1)
	return m.Manager.Begin()
}

func (m *optimist) OldestActive() (core.Xid, bool) {
	for {
		n := m.begins.Load()
		for range n {
			m.begins.Load()
		}
		if m.begins.Load() == n {
			return m.Manager.OldestActive()
		}
	}
}

func TestRetriedWalkStarves(t *testing.T) {
	for _, op := range Operations(newOptimist()) {
		if r, err := Check(newOptimist, op, Limit); err != nil || r.Starved != (op == "OldestActive") {
			t.Errorf("%v, %v", r, err)
		}
	}
}

type refuser struct{ core.Manager }

func (refuser) Commit(core.Xid) error { return core.ErrNotActive }

func TestVacuousChecksFail(t *testing.T) {
	if _, err := Check(func() core.Manager { return spec.New() }, "Begin", Limit); !errors.Is(err, ErrInvisible) {
		t.Errorf("a manager without steps: %v", err)
	}
	if _, err := Check(func() core.Manager { return refuser{newOptimist()} }, "Commit", Limit); !errors.Is(err, core.ErrNotActive) {
		t.Errorf("a manager that refuses: %v", err)
	}
	if _, err := Check(newOptimist, "Pin", Limit); err == nil {
		t.Error("an unsupported operation passes")
	}
}

// A careless manager misuses its lock in Rollback.
type careless struct {
	core.Manager
	mu     sync.Mutex
	misuse func(*sync.Mutex)
}

func (m *careless) Rollback(x core.Xid) error {
	m.misuse(&m.mu)
	return m.Manager.Rollback(x)
}

func TestFailuresAreErrors(t *testing.T) {
	for want, misuse := range map[string]func(*sync.Mutex){
		"deadlock":              func(mu *sync.Mutex) { mu.Lock() },
		"unlock of an unlocked": func(mu *sync.Mutex) { mu.Unlock() },
		"no verdict":            func(*sync.Mutex) { new(sync.WaitGroup).Go(nil) },
	} {
		open := func() core.Manager { return &careless{Manager: newOptimist(), misuse: misuse} }
		if r, err := Check(open, "PeekNext", Limit); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, %v; want %s", r, err, want)
		}
	}
}
