package main

import (
	"cmp"
	"strconv"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

var machineVerbs = map[string]verb{
	"machine": {"machine cpu|cpus|kernel|go|... [in=main]", func(e *engine, c *call, _ style) (value, error) {
		if err := c.want("what of the machine"); err != nil {
			return value{}, err
		}
		f, err := e.store.find(cmp.Or(c.opt("in"), "main"))
		if err != nil {
			return value{}, err
		}
		about := aboutMachine(f.Env)
		var there []string
		for _, a := range about {
			if there = append(there, a[0]); a[0] != c.args[0] {
				continue
			}
			if x, err := strconv.ParseFloat(a[1], 64); err == nil {
				return numValue(x, a[1], f.path), nil
			}
			return textValue(a[1], f.path), nil
		}
		return value{}, unknown("property of the machine", c.args[0], there)
	}},
	"contaminated": {"contaminated [in=main]", func(e *engine, c *call, s style) (value, error) {
		return e.shareOf(c, s, func(x measured.Slice) bool { return x.Contaminated() != "" })
	}},
	"apart": {"apart [in=main]", func(e *engine, c *call, s style) (value, error) {
		return e.shareOf(c, s, measured.Slice.Apart)
	}},
	"command": {"command RESULT", func(e *engine, c *call, _ style) (value, error) {
		f, err := e.named(c)
		if err != nil {
			return value{}, err
		}
		return textValue("`"+shown(f.Command)+"`", f.path), nil
	}},
	"date": {"date RESULT", func(e *engine, c *call, _ style) (value, error) {
		f, err := e.named(c)
		if err != nil {
			return value{}, err
		}
		return textValue(f.Started.UTC().Format("2 January 2006"), f.path), nil
	}},
}

func (e *engine) named(c *call) (*file, error) {
	if err := c.want("the name of a result"); err != nil {
		return nil, err
	}
	return e.store.find(c.args[0])
}

// shareOf is the share of a run's slices.
func (e *engine) shareOf(c *call, s style, is func(measured.Slice) bool) (value, error) {
	f, err := e.store.runOf(cmp.Or(c.opt("in"), "main"))
	if err != nil {
		return value{}, err
	}
	if err := c.want(); err != nil && len(c.args) > 0 {
		return value{}, err
	}
	n, all := 0, 0
	for _, r := range f.run.Rows {
		for _, x := range r.Slices {
			if all++; is(x) {
				n++
			}
		}
	}
	share := float64(n) / float64(max(all, 1))
	return numValue(share, s.percent(share), f.path), nil
}

// aboutMachine is what there is to say of a machine, by key.
func aboutMachine(env evidence.Env) [][2]string {
	return [][2]string{
		{"cpu", env.CPU}, {"cpus", strconv.Itoa(env.CPUs())}, {"smt", env.SMT}, {"nodes", strconv.Itoa(env.Nodes)},
		{"caches", env.Caches}, {"governor", env.Governor}, {"turbo", env.Turbo}, {"hypervisor", env.Hypervisor},
		{"quota", env.Quota}, {"os", env.OS}, {"arch", env.Arch}, {"kernel", env.Kernel}, {"mitigations", env.Mitigations},
		{"go", env.Go}, {"gomaxprocs", strconv.Itoa(env.GOMAXPROCS)}, {"clocksource", env.ClockSource}, {"clock", env.Clock},
		{"fingerprint", env.Fingerprint()},
	}
}
