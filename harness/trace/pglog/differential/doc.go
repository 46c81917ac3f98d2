// Package differential is empty, and is kept because its import path has been released. The tests
// against a PostgreSQL server are in the module internal/test/integration.
package differential
