//go:build !sim

package managers

type mailbox struct{}
