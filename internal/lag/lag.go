// Package lag counts the transactions that a horizon has not passed. A difference of xids is no such count, because
// xids may have gaps, or carry a slot number in their low bits.
package lag

import "xidlab/core"

// A Meter remembers how many transactions had ended when the xids reached certain values. Between two such readings, it
// assumes evenly spaced xids. For example, after the readings (xid 1000, 10 transactions) and (xid 3000, 30), a horizon
// of 2001 has passed 20 transactions. The zero value is ready for one goroutine, and never allocates.
type Meter struct {
	readings [64]reading // the horizon has passed only the first
	last     int
}

type reading struct {
	newest       core.Xid
	transactions int64
}

// Read returns how many of the transactions so far the horizon has not passed. newest is the xid of the latest one.
func (m *Meter) Read(horizon, newest core.Xid, transactions int64) int64 {
	now := reading{max(newest, m.readings[m.last].newest), transactions}
	m.last = min(m.last+1, len(m.readings)-1) // during a long stall, each reading replaces the previous one
	m.readings[m.last] = now
	passed := 0
	for passed < m.last && m.readings[passed+1].newest < horizon {
		passed++
	}
	if passed > 0 {
		m.last = copy(m.readings[:], m.readings[passed:m.last+1]) - 1
	}
	from, to := m.readings[0], m.readings[1]
	if m.last > 0 && horizon > from.newest {
		share := float64(horizon-1-from.newest) * float64(to.transactions-from.transactions)
		from.transactions += min(int64(share/float64(to.newest-from.newest)), to.transactions-from.transactions)
	}
	return transactions - from.transactions
}
