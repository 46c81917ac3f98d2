package host

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/sys/mountinfo"
)

// cgroupQuota returns the tightest limit of this process's cgroup and its ancestors, in CPUs, or 0 if there is none.
// It reads versions 1 and 2 below the root of the file system. Unlike it, the Go runtime ignores the ancestors.
func cgroupQuota(root fs.FS) (tightest float64, known bool) {
	text := func(name string) string {
		b, _ := fs.ReadFile(root, name) // a missing file sets no limit
		return strings.TrimSpace(string(b))
	}
	limit := func(quota, period string) { // the quotas "max" and -1 are no limit
		known = known || quota != ""
		q, err1 := strconv.ParseFloat(quota, 64)
		p, err2 := strconv.ParseFloat(period, 64)
		if err1 == nil && err2 == nil && q > 0 && p > 0 && (tightest == 0 || q/p < tightest) {
			tightest = q / p
		}
	}
	mounts, _ := mountinfo.GetMountsFromReader(strings.NewReader(text("proc/self/mountinfo")), // an error leaves it unknown
		mountinfo.FSTypeFilter("cgroup", "cgroup2"))
	hasCPU := func(list string) bool { return slices.Contains(strings.Split(list, ","), "cpu") }
	for line := range strings.Lines(text("proc/self/cgroup")) {
		_, line, _ = strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(line, ":")
		for _, m := range mounts {
			below, shown := strings.CutPrefix(group+"/", strings.TrimSuffix(path.Clean(m.Root), "/")+"/")
			if !shown || !(controllers == "" && m.FSType == "cgroup2" || hasCPU(controllers) && hasCPU(m.VFSOptions)) {
				continue
			}
			for at := path.Clean("/" + below); ; at = path.Dir(at) {
				dir := path.Join(".", m.Mountpoint, at)
				quota, period, _ := strings.Cut(text(path.Join(dir, "cpu.max")), " ")
				limit(quota, period)
				limit(text(path.Join(dir, "cpu.cfs_quota_us")), text(path.Join(dir, "cpu.cfs_period_us")))
				if at == "/" {
					break
				}
			}
		}
	}
	return tightest, known
}
