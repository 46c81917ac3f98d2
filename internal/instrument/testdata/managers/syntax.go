package managers

import (
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"unsafe"
)

type node[T any] struct {
	next  atomic.Pointer[node[T]]
	value T
}

func (n *node[T]) offset() uintptr { return unsafe.Offsetof(n.value) }
func (n *node[T]) isNil() bool     { return n == nil }

type truth bool

func one() int { return 1 }

// syntax has constructs that a rewrite could break.
func syntax() {
	s := &struct {
		mask  uint64
		yes   truth
		array *[2]int
		node  *node[int]
		errs  []error
		text  []byte
		keys  map[pair]int
		k, v  int
	}{keys: map[pair]int{{1, 2}: 3}}
	s.mask = 1 << one()
	s.yes = one() == 1
	s.v, s.yes = s.keys[pair{one(), 2}]
	s.mask +=
		uint64(one())
	assert(s.mask == 3 && s.v == 3 && bool(s.yes) && s.
		node.isNil() && s.node.offset() > 0)
	for s.k = range *s.array {
	}
	s.errs = append(s.errs, nil, errors.New("x"))
	s.errs = append(s.errs, nil...)
	s.text = append(s.text, "ab"...)
	copy(s.text, "c")
	s.text[0], s.text[1] = s.text[1], s.text[0]
outer:
	for _, err := range s.errs {
		switch err := err.(type) {
		case nil:
			continue outer
		default:
			s.text = fmt.Append(s.text, err)
		}
	}
	_, _, line, _ := runtime.Caller(0)
	assert(string(s.text) == "bcx" && s.k == 1 && line == 58)
}

// evaluationOrder assigns to a slice that a call in the same statement replaces.
func evaluationOrder() {
	s := []int{0}
	grow := func() int { s = append(s[:len(s):len(s)], 0); return len(s) }
	both := func() (int, bool) { return grow(), true }
	s[len(s)-1] = grow()
	s[one()] = grow()
	assert(s[0] == 2 && s[1] == 3)
	s[0], s[1] = grow(), grow()
	assert(s[0] == 4 && s[1] == 5)
	ok := new(bool)
	if s[0], *ok = both(); *ok {
		*ok = s == nil && grow() > 0
	}
	assert(s[0] == 6 && len(s) == 6)
}
