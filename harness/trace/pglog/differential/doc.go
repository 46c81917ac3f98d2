// Package differential is empty, and stays because its path is released. The tests against a
// PostgreSQL server are in the module internal/integration.
package differential
