package logwrap

import (
	"hash/maphash"

	"xidlab/internal/spill"
)

// A collector takes the events of a file, in the file's order.
type collector struct {
	Input
	log    *Log
	events *spill.Queue[Event]
	n      int

	deliveries *spill.Sorter[delivery]
	seeds      [2]maphash.Seed
}

// A delivery is an event with an id. Services deliver an event at least once.
type delivery struct {
	id    [2]int64 // a hash
	event int      // its number
}

func deliveryFields(c *spill.Coder, d *delivery) {
	spill.Number(c, &d.id[0])
	spill.Number(c, &d.id[1])
	spill.Number(c, &d.event)
}

func newCollector(in Input) *collector {
	return &collector{
		Input: in, log: &Log{}, events: spill.NewQueue(in.Store, eventFields),
		deliveries: spill.NewSorter(in.Store, deliveryFields), seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
	}
}

func (c *collector) add(e Event) error {
	c.events.Add(e)
	c.n++
	return c.Store.Err()
}

// identify gives an id to the event that is added next.
func (c *collector) identify(id string) {
	d := delivery{event: c.n}
	for i, seed := range c.seeds {
		d.id[i] = int64(maphash.String(seed, id))
	}
	c.deliveries.Add(spill.Key{d.id[0], d.id[1]}, d)
}

// repeats returns the deliveries that have the id of an earlier one, in the file's order.
func (c *collector) repeats() *spill.Sorter[delivery] {
	repeats := spill.NewSorter(c.Store, deliveryFields)
	before, _ := c.deliveries.Next()
	for d := range c.deliveries.Drain() {
		if d.id == before.id {
			repeats.Add(spill.Key{int64(d.event)}, d)
		}
		before = d
	}
	return repeats
}
