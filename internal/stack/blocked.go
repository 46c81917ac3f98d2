package stack

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"xidlab/internal/format"
)

const (
	lookEvery  = time.Second
	stillLooks = 5 // without any progress, after which the calls count as blocked
)

// Await waits until done delivers a value or is closed, and then returns "". It also does so when ctx ends.
//
// Otherwise it describes the manager's calls that have not returned, and the manager's goroutines. That
// happens after about six seconds if all of them are blocked, and else after timeout. The calls
// must be made by descendants of the calling goroutine. If advances is not nil, Await asks it every second
// and at the timeout, which starts again whenever it reports true.
func Await(ctx context.Context, done <-chan struct{}, timeout time.Duration, advances func() bool) string {
	late, look := time.NewTimer(timeout), time.NewTicker(lookEvery)
	defer late.Stop()
	defer look.Stop()
	var w watcher
	defer w.stop()
	for {
		select {
		case <-done:
			return ""
		case <-ctx.Done():
			return ""
		case <-look.C:
			if advances != nil && advances() {
				late.Reset(timeout)
			}
			if v := newView(); w.blocked(v) {
				return "deadlock: a call is blocked, and no goroutine of the manager can run" + v.abandon()
			}
		case <-late.C:
			if advances != nil && advances() {
				late.Reset(timeout)
				continue
			}
			return fmt.Sprintf("no result after %v: a call is blocked or in an endless loop", timeout.Round(time.Second)) + newView().abandon()
		}
	}
}

// A view holds the goroutines that are in a manager's code at one instant.
type view struct {
	calls      []Goroutine // that a checker has started
	background []Goroutine // that a manager has started
}

// abandoned holds the ids of the goroutines that a report has named. They may stay blocked for ever.
var abandoned sync.Map

func newView() (v view) {
	all, parents := goroutines(), map[int]int{}
	for _, g := range all {
		parents[g.id] = g.parent
	}
	for _, g := range all[1:] {
		_, reported := abandoned.Load(g.id)
		closing := slices.ContainsFunc(g.Stack, func(f Frame) bool { return f.In("internal/lifecycle") }) // Close may block or poll for ever
		if reported || closing || len(g.Own()) == 0 {
			continue
		}
		ancestor := g.parent
		for ancestor != 0 && ancestor != all[0].id {
			ancestor = parents[ancestor]
		}
		switch {
		case !g.isCall():
			v.background = append(v.background, g)
		case ancestor != 0:
			v.calls = append(v.calls, g)
		}
	}
	return v
}

// isCall reports whether a checker or a test is among the callers.
func (s Stack) isCall() bool {
	return slices.ContainsFunc(s, func(f Frame) bool { return f.Driver() || f.Function == "testing.tRunner" })
}

// A watcher decides from a series of views whether calls are blocked.
//
// A view alone cannot tell: a goroutine that waits for a short timer looks the same in each. So the watcher
// turns the runtime's block profile on, which counts each wait when it ends.
type watcher struct {
	profiling bool
	wakeups   int64
	still     int
}

// profilers counts the watchers that need the block profile.
var profilers struct {
	sync.Mutex
	n int
}

func (w *watcher) profile(on bool) {
	profilers.Lock()
	defer profilers.Unlock()
	switch {
	case on == w.profiling:
		return
	case on:
		profilers.n++
	default:
		profilers.n--
	}
	w.profiling = on
	runtime.SetBlockProfileRate(min(profilers.n, 1))
}

func (w *watcher) stop() { w.profile(false) }

func (w *watcher) blocked(v view) bool {
	if len(v.calls) == 0 || slices.ContainsFunc(slices.Concat(v.calls, v.background), func(g Goroutine) bool { return !g.waits() }) {
		w.still = 0
		return false
	}
	first := !w.profiling
	w.profile(true)
	if n := wakeups(slices.Concat(v.calls, v.background)); first || n != w.wakeups {
		w.wakeups, w.still = n, 0
	} else {
		w.still++
	}
	return w.still >= stillLooks
}

// wakeups returns how many waits have ended at the lines where the goroutines wait now.
func wakeups(waiting []Goroutine) (sum int64) {
	lines := map[Frame]bool{}
	for _, g := range waiting {
		f := g.Own()[0]
		lines[Frame{File: f.File, Line: f.Line}] = true
	}
	var records []runtime.BlockProfileRecord
	n, ok := runtime.BlockProfile(nil)
	for ; !ok; n, ok = runtime.BlockProfile(records) {
		records = make([]runtime.BlockProfileRecord, 2*n)
	}
	for _, r := range records[:n] {
		if own := stackOf(r.Stack()).Own(); len(own) > 0 && lines[Frame{File: own[0].File, Line: own[0].Line}] {
			sum += r.Count
		}
	}
	return sum
}

// mostGroups is how many different stacks a report has of the calls, and how many of the other goroutines.
const mostGroups = 3

// abandon describes the goroutines of v, and keeps them out of later views.
func (v view) abandon() string {
	for _, g := range slices.Concat(v.calls, v.background) {
		abandoned.Store(g.id, true)
	}
	return groups(v.calls, func(g *Goroutine, n int) string {
		own := g.Own()
		name := own[len(own)-1].Function
		return format.Plural(n, "call") + " of " + name[strings.LastIndexByte(name, '.')+1:]
	}) + groups(v.background, func(g *Goroutine, n int) string {
		if g.creator.standard() {
			return format.Plural(n, "goroutine") + " of the manager"
		}
		return format.Plural(n, "goroutine") + " started by " + g.creator.String()
	})
}

// groups describes each different stack once.
func groups(all []Goroutine, title func(g *Goroutine, n int) string) (text string) {
	var firsts []Goroutine
	counts := map[string]int{}
	key := func(g *Goroutine) string { return " [" + g.state + "]" + g.Own().Lines() }
	for _, g := range all {
		if counts[key(&g)]++; counts[key(&g)] == 1 {
			firsts = append(firsts, g)
		}
	}
	for _, g := range firsts[:min(len(firsts), mostGroups)] {
		text += "\n" + title(&g, counts[key(&g)]) + key(&g)
	}
	if more := len(firsts) - mostGroups; more > 0 {
		text += "\nand " + format.Plural(more, "other stack")
	}
	return text
}
