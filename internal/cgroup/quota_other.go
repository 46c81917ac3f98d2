//go:build !linux

package cgroup

import "io/fs"

// Quota knows no limit on this system.
func Quota(fs.FS) (tightest float64, known bool) { return 0, false }
