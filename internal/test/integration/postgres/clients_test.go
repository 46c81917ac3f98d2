//go:build unix

package postgres

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

var databases = []string{"shop", "crm"}

const schema = `
create table acct (id int primary key, n int not null);
insert into acct select i, 0 from generate_series(1, 6) i;
create table ev (id int);
create table probe (id int);
create table late (id int unique deferrable initially deferred);
insert into late values (1);
create function pay() returns void language sql as 'insert into ev values (0)';
create procedure batch(commits int, fail bool) language plpgsql as $$ begin
	for i in 1..commits loop insert into ev values (i); commit; end loop;
	if fail then insert into acct values (1, 1); end if;
end $$`

// A workload interleaves random clients from one goroutine, so a seed repeats it. A client
// that would wait for a lock gets an error.
type workload struct {
	t       *testing.T
	cluster *cluster
	admin   *pgconn.PgConn
	rand    *rand.Rand
	// hidden allows what a log shows only through its transaction ids and command tags.
	hidden bool

	connections int
	omitted     int               // commits that a trace leaves out: lone SET, PREPARE and COMMIT or ROLLBACK PREPARED
	probes      map[string]string // the server's isolation level, by the key that the probe read
	prepared    map[string][]int  // gids by database
	serial      int
	errors      map[string]int // by SQLSTATE
}

type client struct {
	*workload
	conn       *pgconn.PgConn
	database   string
	savepoints int // open ones, named by their depth
	// A serialization failure may come before or after a savepoint's xid, which no log shows.
	serializable bool
}

func (w *workload) run(steps int) {
	clients := make([]*client, 5)
	for i := range clients {
		clients[i] = &client{workload: w, database: databases[i%len(databases)]}
		clients[i].connect()
	}
	for range steps {
		switch c := clients[w.rand.IntN(len(clients))]; c.conn.TxStatus() {
		case 'I':
			c.idle()
		case 'T':
			c.inTransaction()
		default:
			c.inFailed()
		}
	}
	for _, c := range clients {
		if c.conn.TxStatus() != 'I' {
			c.send("rollback")
		}
	}
	for _, c := range clients {
		for len(w.prepared[c.database]) > 0 {
			c.decide()
		}
		must(w.t, c.conn.Close(w.t.Context()))
	}
}

func (w *workload) pick(choices ...string) string { return choices[w.rand.IntN(len(choices))] }
func (w *workload) row() string                   { return strconv.Itoa(1 + w.rand.IntN(6)) }

func (w *workload) level() string {
	if w.hidden && w.rand.IntN(3) == 0 {
		return "serializable"
	}
	return w.pick("read committed", "repeatable read")
}

func (c *client) connect() {
	c.conn = c.cluster.connect(c.t, c.database, "-c lock_timeout=1")
	c.connections++
	c.savepoints = 0
	c.lone("prepare r(int) as select n from acct where id = $1; prepare w(int) as update acct set n = n + 1 where id = $1")
	c.send("begin") // a log of durations shows no virtual id before the first block
	c.send("commit")
}

// ok reports whether the server accepted a request.
func (c *client) ok(err error) bool {
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) {
		c.errors[refusal.Code]++
		return false
	}
	must(c.t, err)
	return true
}

// simple uses the simple protocol, and send either protocol.
func (c *client) simple(sql string) bool { return c.ok(c.conn.Exec(c.t.Context(), sql).Close()) }

func (c *client) send(sql string) bool {
	if strings.Contains(sql, ";") || c.rand.IntN(3) > 0 {
		return c.simple(sql)
	}
	return c.ok(c.conn.ExecParams(c.t.Context(), sql, nil, nil, nil, nil).Read().Err)
}

func (c *client) lone(sql string) {
	if !c.send(sql) {
		c.t.Fatalf("the server refused %s", sql)
	}
	c.omitted++
}

func (c *client) probe() {
	c.serial++
	id := strconv.Itoa(c.serial)
	results, err := c.conn.Exec(c.t.Context(), "select current_setting('transaction_isolation'), count(*) from probe where id = "+id).ReadAll()
	if c.ok(err) {
		level := string(results[0].Rows[0][0])
		c.probes["id"+id], c.serializable = level, level == "serializable"
	}
}

func (c *client) query() {
	switch c.rand.IntN(14) {
	case 0:
		c.send(c.pick("insert into acct values (1, 1)", "insert into acct values (9, null)", "select 1/0", "selec 1",
			"update nowhere set n = 1", "insert into late values (1)", "rollback to nowhere"))
	case 1:
		value := c.pick(c.row(), c.row(), c.row(), "no number")
		c.ok(c.conn.ExecParams(c.t.Context(), "update acct set n = n + 1 where id = $1", [][]byte{[]byte(value)}, nil, nil, nil).Read().Err)
	case 2:
		c.simple(c.pick("execute r(", "execute w(") + c.row() + ")")
	case 3:
		c.send(c.pick("insert into ev values (1)", "insert into ev\n\tvalues (1), (2) -- \"é\", \\", "insert into ev values (1); insert into ev values (2)"))
	case 4:
		c.simple(c.pick("insert into ev values (1); select 'é' from nowhere", "select nothing; insert into ev values (1)", "insert into ev values (1); selec"))
	case 5:
		// Under a savepoint, no log shows that a row was locked already and needs no xid.
		if c.savepoints == 0 {
			c.send("select n from acct where id = " + c.row() + " for update")
		}
	case 12, 13:
		c.send(c.pick("notify c", "notify c, 'x'; select 1", "select pg_notify('c', 'x')", "select pg_current_xact_id()", "select lo_create(0)",
			"select pg_logical_emit_message(true, 'p', 'x')", "select pg_logical_emit_message(false, 'p', 'x')"))
	case 6, 7, 8:
		c.send("update acct set n = n + 1 where id = " + c.row())
	default:
		c.send("select n from acct where id = " + c.row())
	}
}

func (c *client) setDefault() string {
	return c.pick("set default_transaction_isolation = '"+c.level()+"'", "reset default_transaction_isolation",
		"set session characteristics as transaction read write, isolation level "+c.level())
}

func (c *client) idle() {
	switch n := c.rand.IntN(20); {
	case n < 8:
		c.savepoints = 0
		c.send(c.pick("begin", "begin", "start transaction read write, isolation level "+c.level(), "begin; set transaction not deferrable, isolation level "+c.level()))
		switch n := c.rand.IntN(8); {
		case n == 0:
			c.send("selec 1")
		case n == 1 && c.hidden:
			c.send(c.pick("update acct set n = 0 where id = 404", "select pay()"))
		}
		c.probe()
	case n == 8:
		c.lone(c.setDefault())
	case n == 9:
		c.simple(c.setDefault() + "; select nothing")
		c.probe()
	case n == 10 && len(c.prepared[c.database]) > 0:
		c.decide()
	case n == 11 && c.hidden:
		last := c.pick("select 1/0", "select 1", "delete from nowhere")
		c.simple(c.pick("begin; insert into ev values (1); commit; begin; insert into ev values (2); ", "insert into ev values (1); commit; ") + last + "; commit")
	case n == 12 && c.hidden:
		c.simple(fmt.Sprintf("call batch(%d, %s)", c.rand.IntN(3), c.pick("true", "false")))
		c.simple("begin") // shows the next virtual id in every kind of log
		c.savepoints = 0
		c.probe()
	case n == 13 && c.hidden:
		var pipeline pgconn.Batch
		for range 3 {
			pipeline.ExecParams(c.pick("insert into ev values (1)", "insert into ev values (2)", "select 1", "insert into acct values (1, 1)", "selec"), nil, nil, nil, nil)
		}
		c.ok(c.conn.ExecBatch(c.t.Context(), &pipeline).Close())
	default:
		c.query()
	}
}

func (c *client) decide() {
	gids := c.prepared[c.database]
	c.lone(fmt.Sprintf("%s prepared 'g%d'", c.pick("commit", "rollback"), gids[0]))
	c.prepared[c.database] = gids[1:]
}

func (c *client) inTransaction() {
	switch n := c.rand.IntN(30); {
	case n < 3 && !c.serializable:
		c.savepoints++
		c.send(fmt.Sprintf("savepoint s%d", c.savepoints))
	case n < 6 && c.savepoints > 0:
		c.toSavepoint(c.pick("release", "rollback to"))
	case n < 11:
		c.end()
	case n == 11:
		c.send(c.pick(c.setDefault(), "set local default_transaction_isolation = 'repeatable read'"))
	case n == 12 && len(c.prepared[c.database]) < 3:
		if c.serial++; c.send(fmt.Sprintf("prepare transaction 'g%d'", c.serial)) {
			c.prepared[c.database] = append(c.prepared[c.database], c.serial)
		}
	case n == 13:
		c.lose()
	default:
		c.query()
	}
}

func (c *client) inFailed() {
	switch n := c.rand.IntN(8); {
	case n == 0:
		c.send(c.pick("select 1", "select 1; rollback", "selec"))
	case n < 6 && c.savepoints > 0:
		c.toSavepoint("rollback to")
	default:
		c.end()
	}
}

func (c *client) toSavepoint(verb string) {
	c.savepoints = 1 + c.rand.IntN(c.savepoints)
	c.send(fmt.Sprintf("%s s%d", verb, c.savepoints))
	if verb == "release" {
		c.savepoints--
	}
}

func (c *client) end() {
	c.savepoints = 0
	c.send(c.pick("commit", "commit", "end", "rollback", "commit and chain", "rollback and chain"))
	if c.conn.TxStatus() == 'T' {
		c.probe()
	}
}

// lose ends the session inside its transaction.
func (c *client) lose() {
	backend := fmt.Sprintf("from pg_stat_activity where pid = %d", c.conn.PID())
	if c.rand.IntN(2) == 0 {
		numbers(c.t, c.admin, "select count(pg_terminate_backend(pid)) "+backend)
	} else {
		must(c.t, c.conn.Conn().Close())
	}
	await(c.t, func() bool { return numbers(c.t, c.admin, "select count(*) "+backend)[0] == 0 })
	c.conn.Conn().Close()
	c.connect()
}
