package stack

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"
)

// A Goroutine is one entry of the runtime's stack dump.
type Goroutine struct {
	Stack
	id, parent int
	state      string // such as "chan receive"
	creator    Frame  // the go statement
}

var (
	dumpHeader = regexp.MustCompile(`^goroutine (\d+) [^[]*\[([^\],]*)`)
	dumpFrame  = regexp.MustCompile(`(?m)^(created by )?(\S+?)(?:\([^()]*\)| in goroutine (\d+))?\n\t(.+):(\d+)`)
)

// Parse returns the goroutines of a dump or of a crash report, in its order.
func Parse(dump string) (all []Goroutine) {
	for entry := range strings.SplitSeq(dump, "\n\n") {
		header := dumpHeader.FindStringSubmatch(strings.TrimSpace(entry))
		if header == nil {
			continue
		}
		g := Goroutine{state: header[2]}
		g.id, _ = strconv.Atoi(header[1])
		for _, m := range dumpFrame.FindAllStringSubmatch(entry, -1) {
			f := Frame{Function: m[2], File: m[4]}
			if f.Line, _ = strconv.Atoi(m[5]); m[1] == "" {
				g.Stack = append(g.Stack, f)
			} else {
				g.creator = f
				g.parent, _ = strconv.Atoi(m[3])
			}
		}
		all = append(all, g)
	}
	return all
}

// goroutines returns all goroutines of the process, the caller first.
func goroutines() []Goroutine {
	for size := 1 << 16; ; size *= 4 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, true); n < size {
			return Parse(string(buf[:n]))
		}
	}
}

// waits reports whether g waits for another goroutine or for a timer's channel.
func (g *Goroutine) waits() bool {
	kind, _, _ := strings.Cut(strings.ReplaceAll(g.state, ".", " "), " ")
	return kind == "chan" || kind == "select" || kind == "sync" || kind == "semacquire"
}
