package host

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestQuota(t *testing.T) {
	const v1, v2 = " rw - cgroup cgroup rw,cpuacct,cpu", " rw - cgroup2 cgroup2 rw"
	for _, c := range []struct {
		name, groups, mounts string
		quotas               map[string]string // by folder
		want                 float64
		known                bool
	}{
		{"a namespace", "0::/", "/ /cg" + v2, map[string]string{"cg": "200"}, 2, true},
		{"an ancestor", "0::/a/b", "/ /cg" + v2, map[string]string{"cg": "300", "cg/a": "150", "cg/a/b": "max"}, 1.5, true},
		{"no limit", "4:cpu,cpuacct:/", "/ /cg" + v1, map[string]string{"cg": "-1"}, 0, true},
		{"controllers in another order", "3:cpuacct,cpu:/a", "/ /cpu,cpuacct" + v1, map[string]string{"cpu,cpuacct/a": "50"}, 0.5, true},
		{"a container", "4:cpu:/docker/x", "/docker/x /cg" + v1, map[string]string{"cg": "200", ".": "100"}, 2, true},
		{"below a container", "4:cpu:/docker/x/job", "/docker/x /cg" + v1, map[string]string{"cg": "-1", "cg/job": "200"}, 2, true},
		{"another container", "4:cpu:/docker/xy", "/docker/x /cg" + v1, map[string]string{"cg": "200", "cg/y": "200"}, 0, false},
		{"another controller", "5:cpuset:/a\n4:cpu:/b\n0::/a", "/ /cg" + v1 + "\n/ /set rw - cgroup cgroup rw,cpuset",
			map[string]string{"cg/a": "100", "set/b": "100", "cg/b": "300"}, 3, true},
		{"no mount", "0::/", "/ /cg rw - tmpfs tmpfs rw", map[string]string{"cg": "200"}, 0, false},
	} {
		files := map[string]string{
			"proc/self/cgroup":    c.groups,
			"proc/self/mountinfo": "30 25 0:26 " + strings.ReplaceAll(c.mounts, "\n", "\n31 25 0:27 "),
		}
		for dir, quota := range c.quotas {
			if dir = strings.TrimPrefix(dir+"/", "./"); strings.HasSuffix(c.mounts, v2) {
				files[dir+"cpu.max"] = quota + " 100"
			} else {
				files[dir+"cpu.cfs_quota_us"], files[dir+"cpu.cfs_period_us"] = quota, "100"
			}
		}
		root := fstest.MapFS{}
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		if got, known := cgroupQuota(root); got != c.want || known != c.known {
			t.Errorf("%s: the quota is %v, %v; want %v, %v", c.name, got, known, c.want, c.known)
		}
	}
}
