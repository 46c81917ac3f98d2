package hook

import (
	"encoding/binary"
	"hash"
	"hash/fnv"
	"math/rand/v2"
	"slices"

	"xidlab/sim/internal/order"
)

// A Seed replaces maphash.Seed. The standard functions differ between processes even for one
// seed, so all of them are replaced.
type Seed struct{ value uint64 }

// MakeSeed replaces maphash.MakeSeed. It always returns the same seed.
func MakeSeed() Seed { return Seed{1} }

// HashBytes replaces maphash.Bytes.
func HashBytes(seed Seed, b []byte) uint64 {
	h := fnv.New64a()
	h.Write(b)
	return rand.NewPCG(seed.value, h.Sum64()).Uint64() // FNV alone leaves the high bits alike
}

// HashString replaces maphash.String.
func HashString(seed Seed, s string) uint64 { return HashBytes(seed, []byte(s)) }

// HashComparable replaces maphash.Comparable.
func HashComparable[T comparable](seed Seed, v T) uint64 {
	var h Hash
	WriteComparable(&h, v)
	return HashBytes(seed, h.data)
}

// WriteComparable replaces maphash.WriteComparable.
func WriteComparable[T comparable](h *Hash, v T) { order.Write(h, v) }

// A Hasher replaces maphash.Hasher, whose method takes the standard Hash.
type Hasher[T any] interface {
	Hash(*Hash, T)
	Equal(x, y T) bool
}

// A ComparableHasher replaces maphash.ComparableHasher.
type ComparableHasher[T comparable] struct{}

func (ComparableHasher[T]) Hash(h *Hash, v T) { WriteComparable(h, v) }
func (ComparableHasher[T]) Equal(x, y T) bool { return x == y }

// A Hash replaces maphash.Hash.
type Hash struct{ data []byte }

const hashSite = "a maphash.Hash"

func (h *Hash) Write(b []byte) (int, error) {
	Write(h, hashSite).data = append(h.data, b...)
	return len(b), nil
}

func (h *Hash) WriteByte(b byte) error {
	_, err := h.Write([]byte{b})
	return err
}

func (h *Hash) Clone() (hash.Cloner, error) {
	return &Hash{slices.Clone(Read(h, hashSite).data)}, nil
}

func (h *Hash) WriteString(s string) (int, error) { return h.Write([]byte(s)) }
func (h *Hash) Reset()                            { Write(h, hashSite).data = nil }
func (h *Hash) SetSeed(Seed)                      { h.Reset() }
func (h *Hash) Seed() Seed                        { return MakeSeed() }
func (h *Hash) Sum64() uint64                     { return HashBytes(h.Seed(), Read(h, hashSite).data) }
func (h *Hash) Sum(b []byte) []byte               { return binary.LittleEndian.AppendUint64(b, h.Sum64()) }
func (h *Hash) Size() int                         { return 8 }
func (h *Hash) BlockSize() int                    { return 128 }
