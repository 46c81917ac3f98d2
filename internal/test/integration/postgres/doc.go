// Package postgres has only tests. They run random clients on a private PostgreSQL
// server, import its logs, and compare the traces with the server's own counters and locks.
package postgres
