package epoch

// Clock names a source of commit sequence numbers (CSNs).
type Clock int

const (
	// Logical is a counter in shared memory. It works on every machine.
	Logical Clock = iota

	// Hardware is the processor's time stamp counter, with which snapshots and commits
	// write no shared cache line. A reading costs more than an uncontended Logical clock.
	//
	// It needs linux/amd64, and counters that pass a check. The first manager of a process
	// runs the check, which takes milliseconds on an idle machine and gives up after about
	// three seconds. If it fails, managers use the Logical clock: see [Manager.Fallback].
	//
	// The counters must stay as they were checked. Do not choose Hardware if the machine
	// may be suspended or migrated, or the process moved to other CPUs. A manager that
	// notices a counter going backwards panics, but it cannot notice every such step.
	Hardware
)

func (c Clock) String() string { return [...]string{"logical", "hardware"}[c] }

// Clock returns the clock in use, which never changes.
func (m *Manager) Clock() Clock {
	if m.clock.isHardware {
		return Hardware
	}
	return Logical
}

// Fallback returns why the Logical clock is in use although [Options.Clock] asked for
// Hardware. It returns nil if the manager has the clock that was asked for.
func (m *Manager) Fallback() error { return m.fallback }

// useHardware switches a new manager to the hardware clock, given the result of tsc.Check.
func (m *Manager) useHardware(skew uint64, err error) {
	if m.fallback = err; err != nil {
		return
	}
	m.clock.isHardware = true
	m.clock.hardware.init(skew)
	m.placement, m.guards.placement = byProcessor, byProcessor
}

// A clock is the commit clock of a manager: one of two implementations. The methods of
// logicalClock state the contracts.
//
// The fast paths must not make a call for the logical clock. A method that calls the
// hardware clock directly exceeds the compiler's inlining budget, but a call of a parameter
// counts little, and is inlined in turn once its target is known. So the methods pass both
// implementations to a selector. TestFastPathsAreInlined checks the result.
type clock struct {
	logical    logicalClock
	hardware   hardwareClock
	isHardware bool
}

func (c *clock) capture() uint64 { return c.either((*logicalClock).capture, (*hardwareClock).capture) }
func (c *clock) draw() uint64    { return c.either((*logicalClock).draw, (*hardwareClock).draw) }
func (c *clock) now() uint64     { return c.either((*logicalClock).now, (*hardwareClock).draw) }
func (c *clock) present() uint64 { return c.either((*logicalClock).present, (*hardwareClock).capture) }
func (c *clock) fence() uint64   { return c.either((*logicalClock).fence, (*hardwareClock).capture) }

func (c *clock) either(logical func(*logicalClock) uint64, hardware func(*hardwareClock) uint64) uint64 {
	if c.isHardware {
		return hardware(&c.hardware)
	}
	return logical(&c.logical)
}

func (c *clock) drawAbove(w word) uint64 {
	return c.eitherAbove(w, (*logicalClock).drawAbove, (*hardwareClock).drawAbove)
}

func (c *clock) eitherAbove(w word, logical func(*logicalClock, word) uint64, hardware func(*hardwareClock, word) uint64) uint64 {
	if c.isHardware {
		return hardware(&c.hardware, w)
	}
	return logical(&c.logical, w)
}
