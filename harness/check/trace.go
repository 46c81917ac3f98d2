package check

import (
	"fmt"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
)

// excerptOps is about as many operations of a trace as one short recording replays.
const excerptOps = 30_000

// excerpts is a load that replays one part of a trace, chosen by the seed. Every recording
// starts its load anew. With the whole trace, each would spend its time on preparing all
// operations, and then replay only the first.
type excerpts []workload.Load

func (e excerpts) Name() string { return e[0].Name() }

func (e excerpts) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	part := e[seed%uint64(len(e))]
	if full, ok := part.(*replay.Load); ok && workload.NeedPlainCalls(m) != nil {
		part = full.Reduced()
	}
	return part.Start(m, workers, seed)
}

func readExcerpts(file string) (e excerpts, err error) {
	t, err := trace.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for _, part := range splitTrace(t, excerptOps) {
		load, err := replay.NewLoad(replay.Name(file), part, 0)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		e = append(e, load.WithoutHeapGrowth())
	}
	return e, nil
}

// splitTrace cuts a valid trace into parts of at least about size operations. A transaction
// stays whole, in the part where it begins.
func splitTrace(t *trace.Trace, size int) (traces []*trace.Trace) {
	type part struct {
		*trace.Trace
		firstTx  uint32
		sessions map[uint32]uint32
	}
	var latest *part
	start := func(tx uint32) {
		latest = &part{&trace.Trace{Objects: t.Objects}, tx, map[uint32]uint32{}}
		traces = append(traces, latest.Trace)
	}
	start(0)
	current := make([]*part, len(t.Sessions))
	for i, op := range t.Ops {
		if op.Kind.Opens() {
			if len(latest.Ops) >= size && len(t.Ops)-i >= size {
				start(op.Tx)
			}
			current[op.Session] = latest
		}
		p := current[op.Session]
		if _, ok := p.sessions[op.Session]; !ok {
			p.sessions[op.Session] = uint32(len(p.Sessions))
			p.Sessions = append(p.Sessions, t.Sessions[op.Session])
		}
		op.Session, op.Tx = p.sessions[op.Session], op.Tx-p.firstTx
		p.Ops = append(p.Ops, op)
	}
	return traces
}
