package coretest

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

// polled hides the Wait of a manager, so that core.Wait falls back on polling.
type polled struct {
	core.Manager
	core.GroupCommitter
	core.Serializer
}

func TestFallbackOfWait(t *testing.T) {
	for _, c := range waiting {
		synctest.Test(t, func(t *testing.T) {
			found := record(c.name, c, func() core.Manager {
				m := rwmutex.New()
				return polled{m, m, m}
			})
			if len(found.failures) > 0 || found.lacks != "" {
				t.Errorf("%s: %+v", c.name, found)
			}
		})
	}
}

type wrongWaiter struct {
	*rwmutex.Manager
	wait func(ctx context.Context, m *rwmutex.Manager, x core.Xid) error
}

func (m wrongWaiter) Wait(ctx context.Context, x core.Xid) error { return m.wait(ctx, m.Manager, x) }

func TestWaitingFindsWrongWaiters(t *testing.T) {
	for _, wrong := range []struct {
		want string
		wait func(ctx context.Context, m *rwmutex.Manager, x core.Xid) error
	}{
		{"must return, but has not", func(ctx context.Context, m *rwmutex.Manager, x core.Xid) error {
			_ = ctx.Done()
			return m.Wait(context.WithoutCancel(ctx), x)
		}},
		{"returned context canceled, want <nil>", func(ctx context.Context, m *rwmutex.Manager, x core.Xid) error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return m.Wait(ctx, x)
		}},
		{"although the transaction is active", func(context.Context, *rwmutex.Manager, core.Xid) error { return nil }},
	} {
		synctest.Test(t, func(t *testing.T) {
			var texts []string
			for _, c := range waiting {
				m := rwmutex.New()
				for _, f := range record(c.name, c, func() core.Manager { return wrongWaiter{m, wrong.wait} }).failures {
					texts = append(texts, f.Text)
				}
				for x, ok := m.OldestActive(); ok; x, ok = m.OldestActive() { // This ends the waiters that are left.
					if err := m.Rollback(x); err != nil {
						t.Fatal(err)
					}
				}
			}
			if all := strings.Join(texts, "\n"); !strings.Contains(all, wrong.want) {
				t.Errorf("no failure says %q:\n%s", wrong.want, all)
			}
		})
	}
}
