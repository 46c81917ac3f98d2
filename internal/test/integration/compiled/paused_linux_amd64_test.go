package compiled

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/variants"
)

func TestMain(m *testing.M) {
	id, err := strconv.Atoi(os.Getenv(tracedEnv))
	if err != nil {
		os.Exit(m.Run())
	}
	if err := trace(id); err != nil {
		fmt.Fprintln(os.Stderr, "tracer:", err)
		os.Exit(1)
	}
}

// traced fixes the number of Ps for [execution.beside]. It turns the Go GC off, which would wait for a paused thread.
var traced = sync.OnceValues(func() (*thread, error) {
	runtime.GOMAXPROCS(2)
	debug.SetGCPercent(-1)
	return startThread()
})

// A subject is a manager, or a store on one, with its programs.
type subject struct {
	name     string
	open     func() core.Manager
	within   string // the call pauses only in functions with this prefix
	programs []program
}

func subjects() (all []subject) {
	for _, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		v = v.Resolve(variants.CheckHardwareClock)
		handles := []handle{bySession, byPlain}
		if _, only := core.AsSessionsOnly(v.Small()); only {
			handles = handles[:1]
		}
		all = append(all,
			subject{v.Name + "/shipped", v.New, "", programs(handles, steady)},
			subject{v.Name + "/small", v.Small, "", programs(handles, first, overtaking, oldest)})
		if v.Family == "" { // the store makes the same writes on all variants of one family
			open := func() core.Manager { return onStore(v.Roomy()) }
			onRows := append(programs(handles[:1], steady, overtaking), program{overtaking, bySession, vacuumCall})
			all = append(all, subject{v.Name + "/store", open, "xidlab/harness/mvcc.", onRows})
		}
	}
	return all
}

func programs(handles []handle, states ...state) (all []program) {
	for _, s := range states {
		for _, h := range handles {
			for _, c := range calls {
				all = append(all, program{s, h, c})
			}
		}
	}
	return all
}

// A search counts what the executions of a subject have covered.
type search struct {
	omit             []uint64 // see request
	pauses, missed   int      // a stop is missed if its call takes another path each time
	answered, waited int      // see outcome
	executions       int
}

// A violation is a wrong answer in one execution.
type violation struct {
	program program
	paused  *instruction // nil without a pause
	after   bool
	err     error
}

func (v *violation) String() string {
	if v.paused == nil {
		return fmt.Sprintf("%v, without a pause: %v", v.program, v.err)
	}
	when := map[bool]string{false: "before", true: "after"}[v.after]
	return fmt.Sprintf("%v: %v\nThe call was paused %s %v", v.program, v.err, when, v.paused)
}

// run pauses the call of p at each of its stops in turn. It returns the first violation, or nil.
func (s *search) run(t *testing.T, of subject, p program) *violation {
	code, err := ownText()
	if err != nil {
		t.Fatal(err)
	}
	listing := s.execute(t, of, p, stop{})
	if listing.violation != nil {
		return &violation{program: p, err: listing.violation}
	}
	if len(listing.Stops) == 0 {
		t.Errorf("%v writes no memory, so it cannot be paused", p)
	}
	for _, at := range listing.Stops {
		write := code.at(at.Write)
		if !strings.HasPrefix(write.function(), of.within) {
			continue
		}
		o := s.execute(t, of, p, at)
		for try := 1; try < 4 && !o.Paused && o.violation == nil; try++ { // the path can depend on the CPU or the P
			o = s.execute(t, of, p, at)
		}
		switch {
		case o.violation != nil && o.Paused:
			return &violation{p, &write, at.After, o.violation}
		case o.violation != nil:
			return &violation{program: p, err: o.violation}
		case o.Paused:
			s.pauses, s.answered, s.waited = s.pauses+1, s.answered+o.answered, s.waited+o.waited
		default:
			s.missed++
		}
	}
	return nil
}

func (s *search) execute(t *testing.T, of subject, p program, at stop) outcome {
	thread, err := traced()
	if err != nil {
		t.Fatal(err)
	}
	if s.executions++; s.executions%16 == 0 {
		runtime.GC() // nothing is paused now
	}
	o, err := thread.execute(of.open, p, request{at, s.omit})
	if err != nil {
		t.Fatal("the tracer has failed:", err)
	}
	return o
}

func TestPaused(t *testing.T) {
	for _, of := range subjects() {
		t.Run(of.name, func(t *testing.T) {
			var s search
			for _, p := range of.programs {
				if v := s.run(t, of, p); v != nil {
					t.Fatal(v)
				}
			}
			t.Logf("%d pauses, %d stops missed; %d steps of other clients ended during a pause, and %d waited",
				s.pauses, s.missed, s.answered, s.waited)
			if s.answered == 0 || s.missed > s.pauses {
				t.Error("most stops were missed, or nothing ran during a pause")
			}
		})
	}
}
