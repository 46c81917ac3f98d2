package mvcc

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// A model is a map of the committed rows. It runs in lockstep with a store, and predicts every
// read and the result of every write.
type model struct {
	store   *Store[int]
	clients []*client
	log     []string

	rows        map[int]modelRow
	commits     int
	rowChanged  map[int]int    // the number of the last commit that wrote the row
	nameChanged map[string]int // the same for a unique key
	aborted     map[core.Xid]bool
}

// A modelRow with the value 0 does not exist.
type modelRow struct {
	value int
	name  string
}

type modelWrite struct {
	id             int
	row            modelRow
	freed, claimed string
}

// A client is one transaction, in the store and in the model.
type client struct {
	conn *Conn[int] // or nil, for Store.Begin
	txn  *Txn[int]  // nil between transactions

	snapshot map[int]modelRow
	sees     int // the number of commits in the snapshot
	writes   []modelWrite
	points   []modelPoint
	failed   error
	outside  hint // the outcome, if the transaction was finished through the manager
}

type modelPoint struct {
	Savepoint
	writes int
}

// A modelStep is an action of one client. Any sequence of steps is valid, so a program can be shrunk.
type modelStep struct{ action, client, arg int }

var modelActions = []func(m *model, c *client, arg int){
	(*model).writeShared, (*model).writeOwn, (*model).savepoint, (*model).rollbackTo, (*model).release,
	(*model).commit, (*model).rollback, (*model).finishOutside, (*model).vacuum,
}

// Each client also has as many rows of its own as are shared, so that a transaction can grow without a conflict.
const (
	modelClients, sharedRows = 4, 5
	modelRows                = sharedRows * (1 + modelClients)
)

// modelProgram gives each seed its own mix of actions, and makes some clients much slower than others.
func modelProgram(seed uint64) (program []modelStep) {
	rng := rand.New(rand.NewPCG(seed, 0))
	mix := make([]int, 4+rng.IntN(16)) // writes
	for action := range modelActions {
		mix = append(mix, slices.Repeat([]int{action}, 1+rng.IntN(2)*rng.IntN(5))...)
	}
	for len(program) < 150 {
		client := rng.IntN(1 + rng.IntN(modelClients))
		for range 1 + rng.IntN(8) {
			program = append(program, modelStep{mix[rng.IntN(len(mix))], client, rng.IntN(1 << 20)})
		}
	}
	return program
}

//ci:skip race -- It runs one goroutine at a time.
func TestAgainstModel(t *testing.T) {
	defer testsize.RelaxGC()()
	seeds := testsize.Pick[uint64](45, 4500)
	for i, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		for seed := uint64(i) * seeds; seed < uint64(i+1)*seeds; seed++ {
			program, opt := modelProgram(seed), Options{Stripes: 2, Hints: seed%3 == 0}
			err := runModel(v.Small(), opt, program)
			if err == nil {
				continue
			}
			for at := len(program) - 1; at >= 0; at-- {
				shorter := slices.Delete(slices.Clone(program), at, at+1)
				if still := runModel(v.Small(), opt, shorter); still != nil {
					program, err = shorter, still
				}
			}
			t.Fatalf("%s, seed %d:\n%v", v.Name, seed, err)
		}
	}
}

func runModel(manager core.Manager, opt Options, program []modelStep) (err error) {
	m := &model{store: Open[int](manager, opt), rows: map[int]modelRow{},
		rowChanged: map[int]int{}, nameChanged: map[string]int{}, aborted: map[core.Xid]bool{}}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%s\n%v", strings.Join(m.log, "\n"), p)
		}
	}()
	for range modelClients / 2 {
		m.clients = append(m.clients, &client{conn: m.store.Connect()}, &client{})
	}
	for _, step := range program {
		c := m.clients[step.client]
		if c.txn == nil {
			m.begin(c, step.arg>>10)
		}
		modelActions[step.action](m, c, step.arg)
		reader := m.clients[step.arg>>12%modelClients]
		m.read(reader, step.arg>>14%sharedRows)
		m.read(reader, step.arg>>14%modelRows)
	}
	m.finish()
	return nil
}

func (m *model) say(c *client, what string) {
	m.log = append(m.log, fmt.Sprint("client ", slices.Index(m.clients, c), ": ", what))
}

func wantError(got, want error) {
	if !errors.Is(got, want) {
		panic(fmt.Sprintf("got the error %v, want %v", got, want))
	}
}

func (m *model) begin(c *client, arg int) {
	level, begin := Level(arg%3), m.store.Begin
	if m.store.serial == nil {
		level = min(level, Snapshot)
	}
	if c.conn != nil {
		begin = c.conn.Begin
	}
	m.say(c, "begin at "+level.String())
	txn, err := begin(level)
	wantError(err, nil)
	*c = client{conn: c.conn, txn: txn, snapshot: maps.Clone(m.rows), sees: m.commits}
}

// visible returns the row as c sees it.
func (m *model) visible(c *client, id int) modelRow {
	for _, w := range slices.Backward(c.writes) {
		if w.id == id {
			return w.row
		}
	}
	if c.txn.level == ReadCommitted {
		return m.rows[id]
	}
	return c.snapshot[id]
}

func (m *model) read(c *client, id int) {
	if c.txn == nil || c.outside != unknown {
		return
	}
	f, err := c.txn.Get(rowKey(id))
	wantError(err, c.failed)
	value, ok, err := c.txn.Value(new(rowKey(id)))
	if wantError(err, c.failed); value != f.Value || ok != f.OK {
		panic(fmt.Sprintf("Value returns %d, %v for row %d, but Get returns %+v", value, ok, id, f))
	}
	if want := m.visible(c, id).value; err == nil && (f.Value != want || f.OK != (want != 0)) {
		m.say(c, fmt.Sprint("get row ", id))
		panic(fmt.Sprintf("got %d, want %d", f.Value, want))
	}
}

func (m *model) writeShared(c *client, arg int) { m.write(c, arg%sharedRows, arg/sharedRows%6) }

// writeOwn sets a savepoint after each of several writes.
func (m *model) writeOwn(c *client, arg int) {
	for i := range 1 + arg%7 {
		m.write(c, (1+slices.Index(m.clients, c))*sharedRows+i%sharedRows, 4)
		m.savepoint(c, 0)
	}
}

// write deletes a row if kind is 0, and otherwise puts it. The kinds 1 to 3 give it a unique key.
func (m *model) write(c *client, id, kind int) {
	if c.outside == committed {
		return
	}
	row := modelRow{value: len(m.log)}
	var err error
	switch {
	case kind == 0:
		m.say(c, fmt.Sprint("delete row ", id))
		row.value = 0
		_, err = c.txn.Delete(rowKey(id))
	case kind <= 3 && m.store.reserver != nil:
		row.name = "-abc"[kind : kind+1]
		m.say(c, fmt.Sprint("put ", row, " in row ", id))
		_, err = c.txn.PutUnique(rowKey(id), row.value, row.name)
	default:
		m.say(c, fmt.Sprint("put ", row.value, " in row ", id))
		_, err = c.txn.Put(rowKey(id), row.value)
	}
	if c.outside == aborted { // the write may fail or not, but must have no effect
		return
	}
	if c.failed == nil {
		c.failed = m.predictWrite(c, id, row)
	}
	wantError(err, c.failed)
}

// predictWrite adds a write to c, and returns its error. One that fails at its unique key still locks its row.
func (m *model) predictWrite(c *client, id int, row modelRow) error {
	byOther := func(match func(modelWrite) bool) bool {
		return slices.ContainsFunc(m.clients, func(o *client) bool { return o != c && slices.ContainsFunc(o.writes, match) })
	}
	unseen := func(commit int) bool { return c.txn.level != ReadCommitted && commit > c.sees }
	if unseen(m.rowChanged[id]) || byOther(func(w modelWrite) bool { return w.id == id }) {
		return ErrConflict
	}
	old := m.visible(c, id)
	if old.value == 0 && row.value == 0 {
		return nil
	}
	c.writes = append(c.writes, modelWrite{id: id, row: row})
	if old.name == row.name {
		return nil
	}
	w := &c.writes[len(c.writes)-1]
	switch w.freed = old.name; {
	case row.name == "":
	case m.taken(c, row.name) || byOther(func(w modelWrite) bool { return w.claimed == row.name }):
		return ErrDuplicate
	case unseen(m.nameChanged[row.name]):
		return ErrConflict
	}
	w.claimed = row.name
	return nil
}

// taken reports whether a row has the unique key after all commits and the writes of c.
func (m *model) taken(c *client, name string) (taken bool) {
	for _, row := range m.rows {
		taken = taken || row.name == name
	}
	for _, w := range c.writes {
		taken = taken && w.freed != name || w.claimed == name
	}
	return taken
}

func (m *model) savepoint(c *client, _ int) {
	if m.store.groups == nil || c.outside != unknown {
		return
	}
	m.say(c, fmt.Sprint("set savepoint ", len(c.points)))
	p, err := c.txn.Savepoint()
	if wantError(err, c.failed); err == nil {
		c.points = append(c.points, modelPoint{p, len(c.writes)})
	}
}

func (m *model) release(c *client, arg int) {
	if len(c.points) == 0 || c.outside != unknown {
		return
	}
	i := arg % len(c.points)
	m.say(c, fmt.Sprint("release savepoint ", i))
	if wantError(c.txn.Release(c.points[i].Savepoint), c.failed); c.failed == nil {
		c.points = c.points[:i]
	}
}

func (m *model) rollbackTo(c *client, arg int) {
	if len(c.points) == 0 {
		return
	}
	i := arg % len(c.points)
	m.say(c, fmt.Sprint("roll back to savepoint ", i))
	p := c.points[i]
	xids := slices.Clone(c.txn.subs[p.subs:])
	if m.rolledBack(c, xids, c.txn.RollbackTo(p.Savepoint)); c.outside == unknown {
		c.writes, c.points, c.failed = c.writes[:p.writes], c.points[:i], nil
	}
}

func (c *client) xids() []core.Xid {
	if c.txn.xid == core.None {
		return nil
	}
	return append([]core.Xid{c.txn.xid}, c.txn.subs...)
}

func (m *model) rollback(c *client, _ int) {
	m.say(c, "roll back")
	xids := c.xids()
	m.rolledBack(c, xids, c.txn.Rollback())
	c.txn, c.writes = nil, nil
}

// rolledBack checks a rollback through the store. It must set its hints, or later writers would leave the fast path.
func (m *model) rolledBack(c *client, xids []core.Xid, err error) {
	if c.outside != unknown {
		wantError(err, core.ErrNotActive)
		return
	}
	wantError(err, nil)
	for _, x := range xids {
		m.aborted[x] = true
	}
	m.noMark("lacks the hint of its rollback", func(x core.Xid, h hint, _ bool) bool {
		return h != aborted && slices.Contains(xids, x)
	})
}

func (m *model) commit(c *client, _ int) {
	m.say(c, "commit")
	xids, level := c.xids(), c.txn.level
	switch err := c.txn.Commit(); {
	case c.outside != unknown:
		wantError(err, core.ErrNotActive)
	case c.failed != nil:
		wantError(err, c.failed)
		m.rolledBack(c, xids, nil)
	case level == Serializable && errors.Is(err, core.ErrSerialization): // package levels checks these
		m.rolledBack(c, xids, nil)
	default:
		wantError(err, nil)
		m.apply(c)
	}
	c.txn, c.writes = nil, nil
}

func (m *model) apply(c *client) {
	m.commits++
	for _, w := range c.writes {
		m.rows[w.id], m.rowChanged[w.id] = w.row, m.commits
		m.nameChanged[w.freed], m.nameChanged[w.claimed] = m.commits, m.commits
	}
}

// finishOutside commits or aborts the transaction through the manager. The client goes on using it.
func (m *model) finishOutside(c *client, arg int) {
	xids := c.xids()
	if m.store.sessions != nil || xids == nil || c.outside != unknown {
		return
	}
	if arg%2 == 0 && c.failed == nil && c.txn.level != Serializable {
		m.say(c, "commit in the manager")
		wantError(m.store.groups.CommitGroup(xids...), nil)
		m.apply(c)
		c.outside, c.writes = committed, nil
		return
	}
	m.say(c, "roll back in the manager")
	for _, x := range xids {
		wantError(m.store.m.Rollback(x), nil)
		m.aborted[x] = true
	}
	c.outside, c.writes = aborted, nil
}

// vacuum makes up to as many passes as park a chain. Each must leave nothing that it could remove.
func (m *model) vacuum(_ *client, arg int) {
	for range 1 + arg%visitsPerWrite {
		m.log = append(m.log, "vacuum")
		var bound core.Xid
		if m.store.sessions != nil {
			bound = m.store.sessions.Horizon()
		} else {
			bound, _ = m.store.retainer.OldestRequired()
		}
		before := m.store.Versions()
		if removed, after := m.store.Vacuum(), m.store.Versions(); removed != before-after {
			panic(fmt.Sprintf("it reports %d removed versions, but %d of %d are left", removed, after, before))
		}
		m.noMark("is left after the vacuum", func(x core.Xid, _ hint, deleter bool) bool {
			return m.aborted[x] || x == undone || deleter && x < bound
		})
	}
}

// noMark checks that no creator or deleter of a row or a claim is wrong.
func (m *model) noMark(fault string, wrong func(x core.Xid, h hint, deleter bool) bool) {
	sc := m.store.scope(new(rowKey(0)))
	if x := max(findMark(&sc.rows, wrong), findMark(&sc.claims, wrong)); x != core.None {
		panic(fmt.Sprintf("a mark of xid %d %s", x, fault))
	}
}

func findMark[V int | struct{}](t *table[V], match func(x core.Xid, h hint, deleter bool) bool) core.Xid {
	for i := range t.stripes {
		for _, c := range t.stripes[i].data.Read().chains.all() {
			for _, v := range c.versions {
				if match(v.xmin, v.xminHint, false) {
					return v.xmin
				}
				if v.xmax != core.None && match(v.xmax, v.xmaxHint, true) {
					return v.xmax
				}
			}
		}
	}
	return core.None
}

// finish ends all transactions. One vacuum must then leave exactly the rows of the map, and no backlog.
func (m *model) finish() {
	for _, c := range m.clients {
		if c.txn != nil {
			m.rollback(c, 0)
		}
	}
	m.vacuum(nil, 0)
	m.begin(m.clients[0], 0)
	for id := range modelRows {
		m.read(m.clients[0], id)
	}
	maps.DeleteFunc(m.rows, func(_ int, row modelRow) bool { return row.value == 0 })
	if n, left := m.store.Versions(), backlogOf(m.store); n != len(m.rows) || left != (backlogSize{}) {
		panic(fmt.Sprintf("%d versions of %d rows and the backlog %+v are left", n, len(m.rows), left))
	}
}
