package scorecardtest

import (
	"cmp"
	"slices"
	"strconv"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// Counts has the thread counts of [Machine] for each number of CPUs.
var Counts = map[int][]int{
	1: {1}, 2: {1, 2}, 4: {1, 2, 3, 4}, 12: {1, 2, 4, 8, 12}, 64: {1, 2, 4, 16, 64}, 192: {1, 4, 16, 64, 192},
}

// laws are invented parameters of the Universal Scalability Law. With 64 threads, the speeds differ about 200-fold.
var laws = []struct {
	variant, models string
	sigma, kappa    float64
}{
	{"rwmutex", "", 0.9, 0.05}, {"sharded", "", 0.4, 0.01}, {"epoch", "", 0.06, 0.0005},
	{"epoch-recycle", "", 0.06, 0.0006}, {"epoch-ordered", "", 0.3, 0.0025}, {"epoch-tsc", "", 0.004, 0.00002},
	{"procarray", "PostgreSQL 14", 0.8, 0.03}, {"readview", "InnoDB 8", 1.2, 0.05},
	{"commitcache", "RocksDB WritePrepared", 0.7, 0.01}, {"osic", "LeanStore OSIC", 0.08, 0.001},
	{"hekaton", "Hekaton", 0.12, 0.001}, {"mine", "", 0.2, 0.002}, {"sharded/shards=4", "", 0.6, 0.01},
}

var families = map[string]string{
	"epoch-recycle": "epoch", "epoch-ordered": "epoch", "epoch-tsc": "epoch", "sharded/shards=4": "sharded",
}

// Machine returns a run in the shape of a default run on one of the machines in [Counts]. The store and the headline
// mode of txn have every count. The other cases have the lowest and the highest.
func Machine(cpus int) *measured.Run {
	r := Run()
	list := "0-" + strconv.Itoa(cpus-1)
	r.Env.CPU, r.Env.Online, r.Env.Allowed, r.Env.GOMAXPROCS = "Synthetic Processor @ 2.90GHz", list, list, cpus
	for _, law := range laws {
		facts := evidence.DesignFacts{Family: cmp.Or(families[law.variant], law.variant)}
		r.Designs = append(r.Designs, evidence.Design{Variant: law.variant, Models: law.models, Facts: facts})
		row := func(workload string, threads, samples int, params ...measured.Param) measured.Row {
			n := float64(min(threads, cpus))
			rate := n / (1 + law.sigma*(n-1) + law.kappa*n*(n-1))
			row := Row(law.variant, workload, threads, 1, rate/float64(threads), params...)
			row.Slices = slices.Repeat(row.Slices, samples)
			return row
		}
		for _, n := range Counts[cpus] {
			for _, workload := range []string{"ycsb-a", "ycsb-b", "tpc-b"} {
				if n < cpus {
					r.Curve = append(r.Curve, row(workload, n, 1))
				} else {
					r.Store = append(r.Store, row(workload, n, 2), row(workload, 256, 2))
				}
			}
			cases, modes := []measured.Row{row("txn", n, 1)}, []string{"ballast"}
			if n == 1 || n == cpus {
				modes = append(modes, "100", "off")
				for _, active := range []string{"0", "16", "256", "4096"} {
					cases = append(cases, row("txn-snapshot", n, 1, measured.Param{Key: "active", Value: active}))
				}
			}
			for _, c := range cases {
				for _, gc := range modes {
					c.GC = gc
					r.Rows = append(r.Rows, c)
				}
			}
		}
	}
	return r
}
