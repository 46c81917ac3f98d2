package isolation

import "fmt"

// An invalidError says which operation makes a history meaningless.
type invalidError struct {
	txn, op int // op -1: the transaction
	what    string
}

// in is the error with the names of the history.
func (e *invalidError) in(h *History) error {
	switch {
	case len(h.Txns) == 0:
		return fmt.Errorf("isolation: %s", e.what)
	case e.op < 0:
		return fmt.Errorf("isolation: transaction %s: %s", h.TxnName(e.txn), e.what)
	}
	return fmt.Errorf("isolation: transaction %s, operation %d: %s", h.TxnName(e.txn), e.op+1, e.what)
}
