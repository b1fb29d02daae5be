// Package rows stores the numbers of a struct in few bytes. One function that lists the fields both writes and
// reads them, so the two cannot disagree. Rows stay in memory: the format is not stable.
package rows

import (
	"encoding/binary"
	"math"
	"math/bits"

	"kafka-retention-exporter/model"
)

// Coder appends rows or reads one. A value is a byte with its length, then that many bytes.
type Coder struct {
	data    []byte
	reading bool
	next    int           // the read position
	base    model.Instant // instants are stored as the difference
}

const (
	unknown = 0xff // in place of a length
	forever = 0xfe // likewise: math.MaxInt64, which is common
	padding = 8    // bytes after the last row, so that a value is read as one word
)

// Writer returns a Coder that appends the fields that it is given.
func Writer(capacity int, base model.Instant) Coder {
	return Coder{data: make([]byte, 0, capacity), base: base}
}

// Reader returns a Coder that sets the fields that it is given from the row at the start of data.
func Reader(data []byte, base model.Instant) Coder {
	return Coder{data: data, reading: true, base: base}
}

// Len returns the number of bytes written.
func (c *Coder) Len() uint32 { return uint32(len(c.data)) }

// Bytes returns what was written.
func (c *Coder) Bytes() []byte { return c.data }

// Truncate drops all but the first n bytes.
func (c *Coder) Truncate(n uint32) { c.data = c.data[:n] }

// Finish returns the rows in the form that Reader needs.
func (c *Coder) Finish() []byte { return append(c.data, make([]byte, padding)...) }

func (c *Coder) write(v, base int64, known bool) {
	switch {
	case !known:
		c.data = append(c.data, unknown)
	case v == math.MaxInt64:
		c.data = append(c.data, forever)
	default:
		d := v - base
		zigzag := uint64(d<<1) ^ uint64(d>>63)
		n := (bits.Len64(zigzag) + 7) / 8
		end := len(c.data) + 1 + n
		c.data = binary.LittleEndian.AppendUint64(append(c.data, byte(n)), zigzag)[:end]
	}
}

func (c *Coder) read(base int64) (v int64, known bool) {
	n := c.data[c.next]
	c.next++
	if n >= forever {
		return math.MaxInt64, n == forever
	}
	zigzag := binary.LittleEndian.Uint64(c.data[c.next:]) & (1<<(8*n) - 1)
	c.next += int(n)
	return base + (int64(zigzag>>1) ^ -int64(zigzag&1)), true
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint8
}

// Int codes a number.
func Int[T integer](c *Coder, field *T) {
	if !c.reading {
		c.write(int64(*field), 0, true)
		return
	}
	v, _ := c.read(0)
	*field = T(v)
}

// Maybe codes numbers that may be unknown.
func Maybe[T integer](c *Coder, fields ...*model.Maybe[T]) { codeFrom(c, 0, fields) }

// Instants codes times that may be unknown.
func (c *Coder) Instants(fields ...*model.Maybe[model.Instant]) { codeFrom(c, int64(c.base), fields) }

func codeFrom[T integer](c *Coder, base int64, fields []*model.Maybe[T]) {
	for _, field := range fields {
		if c.reading {
			v, known := c.read(base)
			*field = model.MaybeOf(T(v), known)
		} else {
			v, known := field.Get()
			c.write(int64(v), base, known)
		}
	}
}

// Floats codes numbers that may be unknown, without rounding.
func (c *Coder) Floats(fields ...*model.Maybe[float64]) {
	for _, field := range fields {
		if c.reading {
			v, known := c.read(0)
			*field = model.MaybeOf(math.Float64frombits(uint64(v)), known)
		} else {
			v, known := field.Get()
			c.write(int64(math.Float64bits(v)), 0, known)
		}
	}
}

// Flags codes up to 63 booleans.
func (c *Coder) Flags(fields ...*bool) {
	var set int64
	for i, field := range fields {
		if *field {
			set |= 1 << i
		}
	}
	Int(c, &set)
	for i, field := range fields {
		*field = set&(1<<i) != 0
	}
}
