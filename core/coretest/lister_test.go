package coretest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// A wrongList is the specification with an edited list.
type wrongList struct {
	*spec.Manager
	edit func(m *wrongList, csns []uint64, from uint64) ([]uint64, uint64)
	kept []uint64
}

func (m *wrongList) Sequences(outer core.Sequencer) bool { return outer == m }
func (m *wrongList) Lists(outer core.GuardLister) bool   { return outer == m }

func (m *wrongList) GuardCSNs() ([]uint64, uint64) {
	csns, from := m.Manager.GuardCSNs()
	return m.edit(m, csns, from)
}

func TestWrongListsFail(t *testing.T) {
	for want, edit := range map[string]func(*wrongList, []uint64, uint64) ([]uint64, uint64){
		"neither listed nor": func(_ *wrongList, csns []uint64, from uint64) ([]uint64, uint64) { return csns, from + 2 },
		"must have reached":  func(m *wrongList, _ []uint64, _ uint64) ([]uint64, uint64) { return nil, m.OldestCSN() },
		"no live guard includes": func(m *wrongList, csns []uint64, from uint64) ([]uint64, uint64) {
			m.kept = slices.Concat(m.kept, csns)
			return m.kept, from
		},
		"return a new slice": func(m *wrongList, csns []uint64, from uint64) ([]uint64, uint64) {
			clear(m.kept)
			m.kept = csns
			return csns, from
		},
	} {
		open := func() core.Manager { return &wrongList{Manager: spec.New(), edit: edit} }
		got := fmt.Sprint(record("list", listing[0], open))
		if !strings.Contains(got, want) {
			t.Errorf("got the failure %q, want %q", got, want)
		}
	}
}
