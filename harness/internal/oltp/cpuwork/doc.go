// Package cpuwork spends the CPU time of the parameter work. That time is a fixed number of multiplications, and no
// wait for a clock. So a worker that loses its CPU still owes the rest. The process calibrates that number once, and
// all variants then do the same work.
//
// Package workload uses it too. It lies below harness/internal/oltp because the gate of every release that has the store's
// workloads copies that folder into its base commit.
package cpuwork

import "time"

// Most is the highest value of the parameter.
const Most = time.Millisecond
