package isolation

import "fmt"

// An invalidError says which operation makes a history meaningless.
type invalidError struct {
	txn, op int // op -1: the transaction
	what    string
}

// Validate returns an error if h is malformed: an index is out of range, a version
// of a key is written twice, or a key is used as both a list and a register.
func (h *History) Validate() error {
	_, wrong := newIndex(h)
	if wrong == nil {
		return nil
	}
	return wrong.in(h)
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
