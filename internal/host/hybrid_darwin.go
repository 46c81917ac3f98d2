package host

import (
	"golang.org/x/sys/unix"
)

func fastCPUs() int {
	if levels, err := unix.SysctlUint32("hw.nperflevels"); err != nil || levels < 2 {
		return 0
	}
	n, _ := unix.SysctlUint32("hw.perflevel0.logicalcpu") // 0 after an error
	return int(n)
}
