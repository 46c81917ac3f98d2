//go:build !sim && (!amd64 || race)

package atomic

// StorePlain is an atomic store in this build; plain_amd64.go has the contract.
func StorePlain(a *Uint64, v uint64) { a.Store(v) }
