//go:build predict

package live

// Enabled is true in the simulator's build.
const Enabled = true
