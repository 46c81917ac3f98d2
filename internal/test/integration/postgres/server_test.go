//go:build unix

package postgres

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"xidlab/internal/test/testfile"
)

var binaries = flag.String("postgres", "", "the `DIR` with initdb and pg_ctl of PostgreSQL 15 or later; without it the tests are skipped")

// A cluster is a data directory whose server listens only on a socket beside it.
type cluster struct {
	dir   string
	owner *syscall.Credential // the server refuses to run as root
}

func newCluster(t *testing.T) *cluster {
	if *binaries == "" {
		t.Skip("needs a PostgreSQL server: give -args -postgres DIR, as .ci/run does")
	}
	dir, err := os.MkdirTemp("", "xidlab-pg") // t.TempDir is too long for a socket
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	c := &cluster{dir: dir}
	if os.Geteuid() == 0 {
		u, err := user.Lookup("nobody")
		must(t, err)
		uid, _ := strconv.Atoi(u.Uid)
		gid, _ := strconv.Atoi(u.Gid)
		must(t, os.Chown(dir, uid, gid))
		c.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	}
	c.run(t, "initdb", "--no-sync", "--auth=trust", "--username=app", "--locale=C", "--encoding=UTF8")
	return c
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (c *cluster) run(t *testing.T, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(filepath.Join(*binaries, program), args...)
	cmd.Dir, cmd.Env = c.dir, []string{"PGDATA=" + filepath.Join(c.dir, "data"), "PATH=" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: c.owner}
	if out, err := cmd.CombinedOutput(); err != nil {
		log, _ := os.ReadFile(filepath.Join(c.dir, "start.log"))
		t.Fatalf("%s: %v\n%s%s", program, err, out, log)
	}
}

// serve runs the server while use runs. It returns the name of its logs, without the extension.
func (c *cluster) serve(t *testing.T, settings []string, use func(admin *pgconn.PgConn)) (logs string) {
	must(t, os.RemoveAll(filepath.Join(c.dir, "data", "log")))
	testfile.Write(t, filepath.Join(c.dir, "data", "postgresql.auto.conf"), strings.Join(append([]string{
		"listen_addresses = ''", "unix_socket_directories = '" + c.dir + "'", "port = 5432",
		"fsync = off", "autovacuum = off", "max_prepared_transactions = 20",
		"logging_collector = on", "log_destination = 'stderr,csvlog,jsonlog'", "log_filename = 'server.log'", "log_rotation_size = 0", "log_rotation_age = 0",
	}, settings...), "\n")+"\n")
	c.run(t, "pg_ctl", "start", "--wait", "--timeout=600", "--log=start.log")
	logs = filepath.Join(c.dir, "data", "log", "server")
	defer func() {
		c.run(t, "pg_ctl", "stop", "--wait", "--timeout=600", "--mode=fast")
		// The collector outlives the postmaster, and writes the jsonlog last.
		await(t, func() bool { return strings.Contains(testfile.Read(t, logs+".json"), "database system is shut down") })
	}()
	admin := c.connect(t, "postgres", "-c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off")
	defer admin.Close(context.Background())
	use(admin)
	return logs
}

func (c *cluster) connect(t *testing.T, database, options string) *pgconn.PgConn {
	config, err := pgconn.ParseConfig("user=app port=5432 host=" + c.dir + " dbname=" + database)
	must(t, err)
	config.RuntimeParams = map[string]string{"options": options}
	conn, err := pgconn.ConnectConfig(t.Context(), config)
	must(t, err)
	return conn
}

// await polls for an event in another process.
func await(t *testing.T, happened func() bool) {
	for !happened() {
		must(t, t.Context().Err())
		time.Sleep(time.Millisecond)
	}
}

// numbers returns the first row of a query.
func numbers(t *testing.T, conn *pgconn.PgConn, sql string) (row []int) {
	t.Helper()
	results, err := conn.Exec(t.Context(), sql).ReadAll()
	must(t, err)
	for _, value := range results[0].Rows[0] {
		n, err := strconv.Atoi(string(value))
		must(t, err)
		row = append(row, n)
	}
	return row
}

type counts struct{ commits, rollbacks, xids int }

// measure returns what the server counts in the clients' databases while use runs.
func measure(t *testing.T, admin *pgconn.PgConn, use func()) counts {
	read := func() []int {
		// A backend reports its counts before it leaves this view.
		await(t, func() bool {
			return numbers(t, admin, "select count(*) from pg_stat_activity where datname in ('shop', 'crm')")[0] == 0
		})
		return numbers(t, admin, "select sum(xact_commit), sum(xact_rollback), txid_current() from pg_stat_database where datname in ('shop', 'crm')")
	}
	before := read()
	use()
	after := read()
	return counts{after[0] - before[0], after[1] - before[1], after[2] - before[2] - 1}
}
