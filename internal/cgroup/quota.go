// Package cgroup reads the CPU quota of this process.
package cgroup

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// Quota returns the tightest limit of this process's cgroup and its ancestors, in CPUs, or 0 if there is none.
// It reads versions 1 and 2 below the root of the file system. Unlike it, the Go runtime ignores the ancestors.
func Quota(root fs.FS) (tightest float64, known bool) {
	text := func(name string) string {
		b, _ := fs.ReadFile(root, name) // a missing file sets no limit
		return strings.TrimSpace(string(b))
	}
	limit := func(quota, period string) {
		q, err1 := strconv.ParseFloat(quota, 64)
		p, err2 := strconv.ParseFloat(period, 64)
		if err1 == nil && err2 == nil && q > 0 && p > 0 && (tightest == 0 || q/p < tightest) {
			tightest = q / p
		}
	}
	for line := range strings.Lines(text("proc/self/cgroup")) {
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) != 3 {
			continue
		}
		for group := path.Clean("/" + parts[2]); ; group = path.Dir(group) {
			if parts[1] == "" {
				for _, mount := range []string{"sys/fs/cgroup", "sys/fs/cgroup/unified"} {
					if f := strings.Fields(text(path.Join(mount, group, "cpu.max"))); len(f) == 2 {
						known = true
						limit(f[0], f[1]) // "max 100000" is no limit
					}
				}
			} else if strings.Contains(","+parts[1]+",", ",cpu,") {
				dir := path.Join("sys/fs/cgroup", parts[1], group)
				if q := text(path.Join(dir, "cpu.cfs_quota_us")); q != "" {
					known = true
					limit(q, text(path.Join(dir, "cpu.cfs_period_us"))) // -1 is no limit
				}
			}
			if group == "/" {
				break
			}
		}
	}
	return tightest, known
}
