package sched

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// Made gives the new channel v a name for reports. size is its name among the [Sizes], or "".
func Made(v reflect.Value, name, size string) {
	if !Controlled() {
		if instrumented && initializing() {
			indivisible.Lock()
			defer indivisible.Unlock()
			if initialization.channels == nil {
				initialization.channels = map[unsafe.Pointer]string{}
			}
			initialization.channels[v.UnsafePointer()] = name
		}
		return
	}
	c := Shadow[channel](v.UnsafePointer())
	c.known, c.unused = true, v.Cap()
	if c.name, c.size = name, size; !controlled.detailed {
		return
	}
	if controlled.made == nil {
		controlled.made = map[string]int{}
	}
	if controlled.made[name]++; controlled.made[name] > 1 {
		c.name = fmt.Sprintf("%s #%d", name, controlled.made[name])
	}
}

// names returns the name of the channel that has completed w, or else those of all its channels.
func (w *waiter) names() string {
	if w.done && w.channels[w.chosen] != nil {
		return w.channels[w.chosen].name
	}
	var names []string
	for _, c := range w.channels {
		if c != nil && !slices.Contains(names, c.name) {
			names = append(names, c.name)
		}
	}
	if len(names) == 0 {
		return "a nil channel"
	}
	return strings.Join(names, " or ")
}

// noteObject names what the last step was made on, if x is not nil and is for a report.
func (x *Execution) noteObject(name string) {
	if x != nil && x.detailed {
		x.details[len(x.details)-1].object = name
	}
}

// Blocks marks the current thread's last step, for reports, as a look at a condition that does not hold yet.
func Blocks() {
	if x := running.Load(); x != nil && x.detailed {
		x.details[len(x.details)-1].text += " blocks on"
	}
}

// String says what w waits for, as in "waits to lock m.mu #1, which B holds".
func (w Waiting) String() string {
	verb := "to lock"
	switch w.For {
	case "send":
		verb = "to send to"
	case "receive":
		verb = "to receive from"
	case "select":
		verb = "in a select on"
	case kindNames[await]:
		verb = "for a change of"
	case kindNames[rlock]:
		verb = "to read-lock"
	case kindNames[acquire]:
		verb = "for the readers of"
	}
	s := "waits " + verb + " " + w.Object
	if w.Holder >= 0 {
		s += fmt.Sprintf(", which %c holds", 'A'+w.Holder)
	}
	return s
}

// Sentence is [Waiting.String] with the thread and its line.
func (w Waiting) Sentence() string {
	s := fmt.Sprintf("%c %v", 'A'+w.Thread, w)
	if w.where != "" {
		s += ", in " + w.where
	}
	return s
}
