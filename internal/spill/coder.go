package spill

import "encoding/binary"

// A Coder either writes the fields of a value or reads them. One function that passes each field to
// [Number], [Coder.Flags] or [Coder.Text] therefore describes both directions.
type Coder struct {
	data    []byte
	reading bool
}

// Encode appends the fields of v to data.
func Encode[T any](c *Coder, data []byte, v *T, fields func(*Coder, *T)) []byte {
	*c = Coder{data: data}
	fields(c, v)
	return c.data
}

// Decode sets the fields of v from what [Encode] wrote.
func Decode[T any](c *Coder, data []byte, v *T, fields func(*Coder, *T)) {
	*c = Coder{data: data, reading: true}
	fields(c, v)
}

// Reading reports whether the fields are being set.
func (c *Coder) Reading() bool { return c.reading }

// Number codes an integer.
func Number[N ~int | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64](c *Coder, n *N) {
	if !c.reading {
		c.data = binary.AppendVarint(c.data, int64(*n))
		return
	}
	value, size := binary.Varint(c.data)
	*n, c.data = N(value), c.data[size:]
}

// Flags codes up to 64 booleans.
func (c *Coder) Flags(flags ...*bool) {
	var bits uint64
	for i, f := range flags {
		if *f {
			bits |= 1 << i
		}
	}
	Number(c, &bits)
	for i, f := range flags {
		*f = bits>>i&1 != 0
	}
}

// Text codes a string.
func (c *Coder) Text(s *string) {
	n := len(*s)
	if Number(c, &n); c.reading {
		*s, c.data = string(c.data[:n]), c.data[n:]
	} else {
		c.data = append(c.data, *s...)
	}
}

// A codec converts values of one type. It holds the value, which would otherwise escape to the heap.
type codec[T any] struct {
	fields func(*Coder, *T)
	coder  Coder
	value  T
}

func (c *codec[T]) encode(data []byte, v T) []byte {
	c.value = v
	return Encode(&c.coder, data, &c.value, c.fields)
}

func (c *codec[T]) decode(data []byte, ok bool) (v T, _ bool) {
	if c.value = v; ok {
		Decode(&c.coder, data, &c.value, c.fields)
	}
	return c.value, ok
}
