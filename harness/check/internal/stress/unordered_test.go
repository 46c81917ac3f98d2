package stress

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/spectest"
	"xidlab/internal/test/testsize"
)

// A blocks manager hands out xids from blocks that it sets aside, in turn, and
// gives up what is left of one now and then: it is not ordered. All else is the
// specification's.
type blocks struct {
	*spec.Manager
	blocks [4]block
	turns  int
	leaks  bool // what was set aside before a snapshot and committed later is included
	quiet  bool // InProgress does not name what was set aside
}

type block struct{ next, end core.Xid }

func (b *blocks) Ordered() bool { return false }

// draw returns an xid that was set aside.
func (b *blocks) draw() core.Xid {
	b.turns++
	k := &b.blocks[b.turns%len(b.blocks)]
	if k.next == k.end || b.turns%50 == 0 {
		for ; k.next < k.end; k.next++ {
			b.GiveUp(k.next)
		}
		k.next = b.Manager.PeekNext()
		k.end = k.next + 8
		b.Reserve(k.end)
	}
	k.next++
	return k.next - 1
}

func (b *blocks) Begin() core.Xid {
	x := b.draw()
	b.BeginAs(x)
	return x
}

func (b *blocks) AllocateCommitted() core.Xid {
	x := b.draw()
	b.AllocateCommittedAs(x)
	return x
}

func (b *blocks) ObserveCommitted(x core.Xid) error {
	err := b.Manager.ObserveCommitted(x)
	for i := range b.blocks {
		for k := &b.blocks[i]; err == nil && k.next < min(k.end, x+1); k.next++ {
			b.GiveUp(k.next)
		}
	}
	return err
}

func (b *blocks) Snapshot(self core.Xid) core.Snapshot {
	return b.wrap(b.Manager.Snapshot(self))
}

func (b *blocks) Retain(self core.Xid) core.Guard {
	g := b.Manager.Retain(self)
	g.Snapshot = b.wrap(g.Snapshot)
	return g
}

func (b *blocks) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	v, _, _, _, _ := s.Parts()
	g, err := b.Manager.RetainSnapshot(v.(*blocksView).s)
	if err != nil {
		return core.Guard{}, err
	}
	g.Snapshot = s
	return g, nil
}

// wrap returns a snapshot that knows what is set aside now.
func (b *blocks) wrap(s core.Snapshot) core.Snapshot {
	v := &blocksView{b: b, s: s}
	for _, k := range b.blocks {
		for x := k.next; x < k.end; x++ {
			v.aside = append(v.aside, x)
		}
	}
	_, owner, _, high, _ := s.Parts()
	return core.NewSnapshot(v, owner, 1, high, 0)
}

type blocksView struct {
	b     *blocks
	s     core.Snapshot
	aside core.XidSet
}

func (v *blocksView) Lookup(x core.Xid, _ uint64) (bool, error) {
	if v.b.leaks && slices.Contains(v.aside, x) && v.b.Manager.Status(x) == core.Committed {
		return true, nil
	}
	return v.s.WithOwner(core.None).Lookup(x)
}

func (v *blocksView) RolledBack(x core.Xid, _ uint64) (bool, error) {
	in, err := v.s.WithOwner(x).Lookup(x)
	return !in, err
}

func (v *blocksView) InProgress(core.Xid, core.Xid, uint64) (core.XidSet, error) {
	set, err := v.s.InProgress()
	if v.b.quiet {
		return set, err
	}
	return core.NewXidSet(append(slices.Clone(v.aside), set...)...), err
}

// OldestRequired is no higher than what may still be handed out: a horizon that had passed
// that would have to move back.
func (b *blocks) OldestRequired() (core.Xid, bool) {
	h := b.Required()
	for _, k := range b.blocks {
		if k.next < k.end {
			h = min(h, k.next)
		}
	}
	b.OldestRequiredAs(h, h < b.Manager.PeekNext())
	return h, h < b.Manager.PeekNext()
}

func (b *blocks) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	next, excluded := b.Manager.CheckpointExcluded()
	cutoff, _ := b.OldestRequired()
	return next, excluded, cutoff
}

// A lagging manager declares that its horizon is not exact. That of blocks stops at an unused xid.
type lagging struct{ spectest.Full }

func (lagging) HorizonLags() bool { return true }

// TestUnordered: a manager that is not ordered, and right, raises no alarm; one whose
// blocks leak into older snapshots is found.
func TestUnordered(t *testing.T) {
	const specSteps = 200 // each operation of the specification reads its whole history
	t.Run("sound", func(t *testing.T) {
		cfg := interleaved(func() core.Manager { return lagging{spectest.Lock(&blocks{Manager: spec.New()})} }, scripts()...)
		cfg.Steps = 10
		runSound(t, cfg)
		runSound(t, parallel(cfg, testsize.Pick(2, 40)))
	})
	t.Run("leaks", func(t *testing.T) {
		requireProof(t, specSteps, func() core.Manager { return lagging{spectest.Lock(&blocks{Manager: spec.New(), leaks: true})} }, "Snapshot", "Retain")
	})
	t.Run("quiet", func(t *testing.T) {
		requireProof(t, specSteps, func() core.Manager { return lagging{spectest.Lock(&blocks{Manager: spec.New(), quiet: true})} }, "Snapshot", "Retain")
	})
}
