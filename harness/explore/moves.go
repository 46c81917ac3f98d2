package explore

import "xidlab/internal/evidence"

// Moves returns the threads' memory accesses, calls and returns in execution order.
// A call or return that never happened has no move; its operation appears only in
// Ops.
func (r *Report) Moves() (moves []evidence.Move) {
	for _, row := range r.rows() {
		m := evidence.Move{Thread: row.thread, Call: row.op}
		switch row.kind {
		case rowCall:
			m.Kind = evidence.MoveCall
		case rowAccess:
			m.Kind = evidence.MoveAccess
			m.What, m.On, m.Where = describe(&r.Events[row.event])
		case rowReturn:
			m.Kind = evidence.MoveReturn
		default:
			continue
		}
		moves = append(moves, m)
	}
	return moves
}
