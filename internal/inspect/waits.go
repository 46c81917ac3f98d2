package inspect

import (
	"fmt"
	"slices"
	"time"

	"xidlab/core"
	"xidlab/internal/lifecycle"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// mostCommitWait keeps each check of the conformance suite within its timeout.
const mostCommitWait = 15 * time.Millisecond

// CommitWait returns how long one commit takes on a user's variant that has a duration among its parameters. It is 0
// for other variants. It refuses a wait with which the checks and samples would take far too long.
func CommitWait(v variants.Variant, now func() time.Time) (time.Duration, error) {
	isDuration := func(key string) bool {
		_, value := parameter.Cut(v.Name, key)
		d, err := time.ParseDuration(value)
		return err == nil && d > 0
	}
	if !slices.ContainsFunc(parameter.Keys(v.Name), isDuration) {
		return 0, nil
	}
	fastest, wait := make(chan time.Duration, 1), time.Hour
	go func() {
		defer close(fastest)
		defer func() { _ = recover() }() // the checks report a panic
		fastest <- lifecycle.Ask(v.New, func(m core.Manager) time.Duration { return fastestCommit(m, now) })
	}()
	select {
	case wait = <-fastest:
	case <-time.After(3 * time.Second):
	}
	if wait > mostCommitWait {
		return 0, fmt.Errorf("variant %q: a commit takes over %v, so thousands of them would overrun the time by far; "+
			"shorten the wait", v.Name, mostCommitWait)
	}
	return wait, nil
}

func fastestCommit(m core.Manager, now func() time.Time) time.Duration {
	s, fastest := core.Open(m), time.Hour
	for range 5 {
		began := now()
		_, _ = s.Begin() // the checks report an error
		_ = s.Commit()
		fastest = min(fastest, now().Sub(began))
	}
	s.Close()
	return fastest
}
