package store

import (
	"container/list"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"xidlab/core"
)

// ErrEnded is the reason that a transaction or reader gives after [Holder.End].
var ErrEnded = errors.New("it was ended because it held back the vacuum")

// A Kind says what a [Holder] is.
type Kind string

// These are the kinds of holder.
const (
	KindTxn        Kind = "transaction"
	KindReader     Kind = "reader"
	KindHistory    Kind = "history"    // It is one snapshot of a [History].
	KindCheckpoint Kind = "checkpoint" // It is the snapshot that a checkpoint is writing.
)

// A Holder is a transaction or reader that holds back the vacuum.
type Holder struct {
	// Kind says what the holder is.
	Kind Kind
	// Xid is the xid of a transaction, and [core.None] for the other kinds.
	Xid core.Xid
	// Since is the time of the snapshot. The vacuum keeps the versions that were deleted or replaced after it.
	Since time.Time
	// Context is the context with which the holder began. A server can store the name of its client there.
	Context context.Context

	end func(why error) error
}

// End rolls back the transaction, or ends the reader. Their calls then return an error that wraps [ErrEnded]. End fails
// if the holder has ended already, or is committing.
func (h Holder) End() error { return h.end(ErrEnded) }

// Holders lists the open transactions and readers. The first is the oldest, which holds back the vacuum most.
func (e *engine) Holders() []Holder {
	var all []Holder
	for i := range e.holders {
		all = e.holders[i].appendTo(all)
	}
	slices.SortFunc(all, func(a, b Holder) int { return a.Since.Compare(b.Since) })
	return all
}

// A registry lists the holders, because the manager knows neither who has a snapshot nor since when. Each holder
// enters a random part, so transactions have no lock in common.
type registry [64]part

type part struct {
	mu      sync.Mutex
	holders list.List
	_       [64]byte // It keeps the parts in different cache lines.
}

// An entry is the place of a holder in a registry.
type entry struct {
	part    *part
	element *list.Element
}

func (r *registry) add(h Holder) entry {
	p := &r[rand.N(len(r))]
	p.mu.Lock()
	defer p.mu.Unlock()
	return entry{p, p.holders.PushBack(h)}
}

func (e entry) remove() {
	e.part.mu.Lock()
	defer e.part.mu.Unlock()
	e.part.holders.Remove(e.element)
}

func (p *part) appendTo(all []Holder) []Holder {
	p.mu.Lock()
	defer p.mu.Unlock()
	for element := p.holders.Front(); element != nil; element = element.Next() {
		all = append(all, element.Value.(Holder))
	}
	return all
}
