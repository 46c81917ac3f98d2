// Package browser is empty, and is kept because its import path has been released. The report's
// browser tests are in the module internal/test/integration.
package browser
