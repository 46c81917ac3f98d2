package report

import (
	"fmt"
	"path/filepath"
	"strings"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// machine describes the machine and the result files.
func (m *model) machine() *section {
	s := &section{ID: "machine", Title: "Machine and result files"}
	e := leadingRun(m.files).origin().Env
	procs := e.GOMAXPROCS
	if len(m.runs) > 0 {
		procs = m.runs[0].Procs()
	}
	t := &dataTable{Caption: "Machine " + code(e.Fingerprint()) + ". The measurements hold for this machine only."}
	t.column("Property", "Value")
	for _, p := range [][2]string{
		{"processor", e.CPU}, {"CPUs online; allowed", e.Online + "; " + e.Allowed}, {"SMT", e.SMT}, {"NUMA nodes", fmt.Sprint(e.Nodes)},
		{"caches", e.Caches}, {"hypervisor", e.Hypervisor}, {"frequency governor", e.Governor}, {"turbo", e.Turbo}, {"CPU quota", e.Quota},
		{"kernel", e.OS + "/" + e.Arch + " " + e.Kernel}, {"mitigations", e.Mitigations}, {"Go", e.Go + ", GOMAXPROCS " + fmt.Sprint(procs)},
		{"clock", e.Clock + " (kernel: " + e.ClockSource + ")"},
	} {
		cell := tableCell{Text: literal(p[1])}
		if p[1] == "unknown" || p[1] == "-1" || p[1] == "0" && p[0] == "NUMA nodes" {
			cell = tableCell{richText("unknown"), doubtful}
		}
		t.Rows = append(t.Rows, tableRow{Cells: append(plain(richText(p[0])), cell)})
	}
	if e.Hypervisor != "none" {
		t.Notes = append(t.Notes, "On a virtual machine, other guests can use caches and memory bandwidth without being detected.")
	}
	t.Command = &shellCommand{Text: "xbench env -check", Makes: "Check the machine"}
	s.add(t, m.listFiles(e))
	return s
}

func (m *model) listFiles(machine evidence.Env) *dataTable {
	t := &dataTable{Caption: "Result files, newest first. `xbench plot -kind corun` shows the external load on each case."}
	t.column("File", "Command", "Started", "xbench", "Unreliable cases")
	for _, f := range m.files {
		name, origin, unreliable := code(filepath.Base(f.Path)), f.origin(), richText("–")
		if len(m.runs) > 0 && f.Run == m.runs[0] {
			t.Notes = append(t.Notes, name+" is the source of the recommendation.")
		}
		if origin.Partial {
			t.Notes = append(t.Notes, name+" is incomplete.")
		}
		if other := origin.Env.Fingerprint(); other != machine.Fingerprint() {
			t.Notes = append(t.Notes, name+" is from another machine, "+code(other)+".")
		}
		if f.Run != nil {
			unreliable = unreliableCases(f.Run)
			for _, w := range result.Warnings(f.Run) {
				t.Notes = append(t.Notes, name+": "+literal(strings.ReplaceAll(w, "\n", " ")))
			}
		}
		t.Rows = append(t.Rows, tableRow{Cells: plain(name, code(f.line()), richText(moment(origin.Started)), literal(origin.Xbench), unreliable)})
	}
	return t
}

func unreliableCases(r *measured.Run) richText {
	rows, n := r.Measured(), 0
	for _, row := range rows {
		if r.Unreliable(row) {
			n++
		}
	}
	return whole(n) + " of " + whole(len(rows))
}
