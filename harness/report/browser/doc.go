// Package browser is empty, and stays because its path is released. The report's browser tests
// are in the module internal/integration.
package browser
