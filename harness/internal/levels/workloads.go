package levels

import (
	"fmt"
	"math/rand/v2"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/mvcc"
)

// A Workload generates random transactions.
type Workload struct {
	Name, About string

	keys   int           // of each kind, unless the caller says otherwise
	period int           // lists: how many attempts until others take their place; 0: never
	uses   []kind        // of keys
	least  int           // keys that it takes
	skew   float64       // of registers: the exponent of a Zipf
	draw   func(d *draw) // the next transaction

	savepoints int // the most in one transaction
}

// Workloads lists the workloads used to check an isolation level.
var Workloads = []Workload{
	{Name: "lists", About: "transactions append to lists and read them", keys: 16, period: 200, uses: []kind{list}, draw: func(d *draw) {
		for range 2 + d.rng.IntN(4) {
			d.either(d.read, d.write)(list)
		}
	}},
	{Name: "registers", About: "transactions read, write and delete registers", keys: 16, uses: []kind{register}, draw: func(d *draw) {
		for range 2 + d.rng.IntN(4) {
			d.either(d.read, d.read, d.write, d.write, d.delete)(register)
		}
	}},
	{Name: "scopes", About: "transactions scan vault scopes, and read, insert, update and delete their entries", keys: 16, uses: []kind{entry}, draw: func(d *draw) {
		for range 1 + d.rng.IntN(4) {
			d.either(d.scan, d.scan, d.read, d.write, d.delete)(entry)
		}
	}},
	{Name: "names", About: "transactions compete to give their entries unique names, and scan the entries", keys: 12, uses: []kind{named}, draw: func(d *draw) {
		for range 1 + d.rng.IntN(3) {
			d.either(d.write, d.write, d.delete, d.scan)(named)
		}
	}},
	{Name: "savepoints", About: "transactions mix all operations with savepoints and partial rollbacks", savepoints: 6, keys: 16, period: 200, uses: []kind{list, register, entry, named}, draw: func(d *draw) {
		depth := 0
		for range 4 + d.rng.IntN(6) {
			switch n := d.rng.IntN(8); {
			case n == 0 && depth < 3:
				d.add(save, 0)
				depth++
			case n == 1 && depth > 0:
				d.add(release, 0)
				depth--
			case n == 2 && depth > 0:
				d.add(back, 0)
				depth--
			default:
				d.anything()
			}
		}
	}},
}

// Rows returns the workload used to measure serialization failures. Each
// transaction reads and then writes the given numbers of distinct rows. Rows are
// chosen uniformly or, with a skew, row i with probability proportional to
// 1/i^skew.
func Rows(reads, writes int, skew float64) Workload {
	w := Workload{Name: "rows", About: fmt.Sprintf("transactions read %d rows and write %d", reads, writes), keys: 1000, least: reads + writes, uses: []kind{register}, skew: skew}
	if skew != 0 {
		w.Name = fmt.Sprintf("rows, Zipf %g", skew)
	}
	w.draw = func(d *draw) {
		d.always = true
		for i, row := range d.run.rows.Distinct(d.rng, reads+writes) {
			what := read
			if i >= reads {
				what = write
			}
			d.add(what, uint32(d.run.kinds[register][0])+row)
		}
	}
	return w
}

// A kind is a kind of keys.
type kind int

const (
	list     kind = iota
	register      // a row
	entry         // of a vault scope
	named         // of a scope whose entries have unique names
	kinds         // how many there are
)

// tenants is how many scopes the entries are spread over; the first belongs to no
// tenant.
const tenants = 2

// lay makes the keys of a run, and names them for the history.
func (r *run) lay(cfg Config) {
	r.names = map[mvcc.Key]uint32{}
	add := func(k mvcc.Key, name string, scope uint32) {
		r.names[k] = uint32(len(r.keys))
		r.keys = append(r.keys, k)
		r.hist.Keys = append(r.hist.Keys, isolation.Key{Name: name, Scope: scope})
	}
	for _, k := range cfg.Workload.uses {
		first, scope, n := len(r.keys), len(r.scopes)+1, cfg.Keys
		if k == list && cfg.Workload.period > 0 {
			n *= 1 + cfg.Txns/cfg.Workload.period
		}
		for i := range n {
			switch k {
			case list:
				add(mvcc.Row(core.RowKey{Collection: "lists", ID: uint64(i)}), fmt.Sprint("list", i), 0)
			case register:
				add(mvcc.Row(core.RowKey{Collection: "rows", ID: uint64(i)}), fmt.Sprint("row", i), 0)
			case entry, named:
				v := core.VaultKey{Collection: "entries", Tenant: fmt.Sprint("tenant", i%tenants), Key: fmt.Sprint("key", i)}
				if i%tenants == 0 {
					v.Tenant, v.NoTenant = "", true
				}
				if k == named {
					v.Collection = "named"
				}
				if i < tenants {
					r.scopes = append(r.scopes, mvcc.Vault(v).Scope())
					r.hist.Scopes = append(r.hist.Scopes, v.Collection+v.Tenant)
				}
				add(mvcc.Vault(v), v.Key, uint32(scope+i%tenants))
			}
		}
		r.kinds[k] = [2]int{first, n}
		if k == register {
			r.rows = NewZipf(n, cfg.Workload.skew)
		}
	}
}

// A what is the kind of operation that a step of a transaction performs.
type what uint8

const (
	read what = iota
	write
	remove
	scan
	save
	release
	back
)

// An op is a step of a transaction, on a key, or of a scan on a scope.
type op struct {
	what what
	key  uint32
}

// A plan is a transaction to come.
type plan struct {
	ops      []op
	rollback bool // at the end
}

// draw draws a plan.
type draw struct {
	run     *keySpace
	rng     *rand.Rand
	attempt int // of all
	plan    plan
	always  bool // it commits
}

func (w *worker) draw(attempt int) plan {
	d := &draw{run: &w.run.keySpace, rng: w.rng, attempt: attempt}
	d.run.cfg.Workload.draw(d)
	d.plan.rollback = !d.always && d.rng.IntN(10) == 0
	return d.plan
}

func (d *draw) add(what what, key uint32) { d.plan.ops = append(d.plan.ops, op{what, key}) }

// key draws a key of a kind.
func (d *draw) key(k kind) uint32 {
	first, n := d.run.kinds[k][0], d.run.kinds[k][1]
	if p := d.run.cfg.Workload.period; k == list && p > 0 {
		n = d.run.cfg.Keys
		first += min(d.attempt, d.run.cfg.Txns) / p * n
	}
	return uint32(first + d.rng.IntN(n))
}

func (d *draw) read(k kind)   { d.add(read, d.key(k)) }
func (d *draw) write(k kind)  { d.add(write, d.key(k)) }
func (d *draw) delete(k kind) { d.add(remove, d.key(k)) }

func (d *draw) scan(k kind) {
	d.add(scan, d.run.hist.Keys[d.key(k)].Scope-1)
}

func (d *draw) either(of ...func(kind)) func(kind) { return of[d.rng.IntN(len(of))] }

func (d *draw) anything() {
	switch k := kind(d.rng.IntN(int(kinds))); k {
	case list:
		d.either(d.read, d.write)(k)
	case register:
		d.either(d.read, d.read, d.write, d.write, d.delete)(k)
	default:
		d.either(d.scan, d.read, d.write, d.write, d.delete)(k)
	}
}
