// Package xidlab is a laboratory for MVCC snapshot managers. Package core
// defines the contract, variants contains the managers, harness contains the
// code that tests and measures them, and cmd/xbench is the command.
package xidlab
