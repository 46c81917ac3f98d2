//go:build !linux

package host

import "io/fs"

// cgroupQuota knows no limit on this system.
func cgroupQuota(fs.FS) (tightest float64, known bool) { return 0, false }
