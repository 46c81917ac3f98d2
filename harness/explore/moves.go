package explore

// A Move is one step of a thread in a Report: a call, a return or a memory
// access.
type Move struct {
	Thread int
	Op     int // an index into Report.Ops, or -1 if the move belongs to no operation
	Kind   MoveKind

	// For a memory access: the operation, such as "Load() = 5", the variable, and the
	// source position.
	What, On, Where string
}

// A MoveKind is the kind of a Move.
type MoveKind int

const (
	Calls MoveKind = iota
	Accesses
	Returns
)

// Moves returns the threads' memory accesses, calls and returns in execution order.
// A call or return that never happened has no move; its operation appears only in
// Ops.
func (r *Report) Moves() (moves []Move) {
	for _, row := range r.rows() {
		m := Move{Thread: row.thread, Op: row.op}
		switch row.kind {
		case rowCall:
			m.Kind = Calls
		case rowAccess:
			m.Kind = Accesses
			m.What, m.On, m.Where = describe(&r.Events[row.event])
		case rowReturn:
			m.Kind = Returns
		default:
			continue
		}
		moves = append(moves, m)
	}
	return moves
}
