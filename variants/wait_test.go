package variants

import (
	"testing"
	"testing/synctest"

	"xidlab/core"
)

// onWaiters runs a test on each variant that must wake its waiters.
func onWaiters(t *testing.T, test func(t *testing.T, m core.Manager)) {
	for _, name := range []string{"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered", "epoch-tsc"} {
		m := variant(t, name).New()
		t.Run(name, func(t *testing.T) {
			if _, ok := m.(core.Waiter); !ok {
				t.Fatal("it is no core.Waiter")
			}
			test(t, m)
		})
	}
}

// With the default sizes, a transaction must outlive many segments and windows to become a long one.
func TestLongTransactionsWakeTheirWaiters(t *testing.T) {
	onWaiters(t, func(t *testing.T, m core.Manager) {
		synctest.Test(t, func(t *testing.T) {
			xids := collect(4, m.Begin)
			woken := make(chan core.Xid, len(xids))
			wait := func(x core.Xid) {
				if err := core.Wait(t.Context(), m, x); err != nil {
					t.Error(err)
				}
				woken <- x
			}
			go wait(xids[0])
			go wait(xids[1])
			synctest.Wait()
			for range 100_000 {
				core.AllocateCommitted(m)
			}
			go wait(xids[2])
			go wait(xids[3])
			synctest.Wait()
			for i, x := range xids {
				if err := []func(core.Xid) error{m.Commit, m.Rollback}[i%2](x); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				if len(woken) != 1 || <-woken != x {
					t.Fatalf("the end of transaction %d has not woken exactly its waiter", i)
				}
			}
		})
	})
}

func TestWaitersLeaveCommitsWithoutAllocation(t *testing.T) {
	onWaiters(t, func(t *testing.T, m core.Manager) {
		synctest.Test(t, func(t *testing.T) {
			x := m.Begin()
			go core.Wait(t.Context(), m, x)
			synctest.Wait()
			if n := testing.AllocsPerRun(1000, func() { _ = m.Commit(m.Begin()) }); n != 0 {
				t.Errorf("beside a waiter, another transaction makes %v allocations", n)
			}
		})
	})
}
