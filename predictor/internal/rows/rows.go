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

func write(data []byte, v, base int64, known bool) []byte {
	switch {
	case !known:
		return append(data, unknown)
	case v == math.MaxInt64:
		return append(data, forever)
	}
	d := v - base
	zigzag := uint64(d<<1) ^ uint64(d>>63)
	n := (bits.Len64(zigzag) + 7) / 8
	return binary.LittleEndian.AppendUint64(append(data, byte(n)), zigzag)[:len(data)+1+n]
}

// read returns the value at data[i], which must be known, and the position of the next.
func read(data []byte, i int, base int64) (v int64, next int) {
	n := data[i]
	if n == forever {
		return math.MaxInt64, i + 1
	}
	zigzag := binary.LittleEndian.Uint64(data[i+1:]) & (1<<(8*n) - 1)
	return base + (int64(zigzag>>1) ^ -int64(zigzag&1)), i + 1 + int(n)
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint8
}

// Int codes a number.
func Int[T integer](c *Coder, field *T) {
	if !c.reading {
		c.data = write(c.data, int64(*field), 0, true)
		return
	}
	v, next := read(c.data, c.next, 0)
	*field, c.next = T(v), next
}

// Maybe codes numbers that may be unknown.
func Maybe[T integer](c *Coder, fields ...*model.Maybe[T]) { codeFrom(c, 0, fields) }

// Instants codes times that may be unknown.
func (c *Coder) Instants(fields ...*model.Maybe[model.Instant]) { codeFrom(c, int64(c.base), fields) }

// codeFrom works on local copies of the Coder's fields, which keeps them in registers.
func codeFrom[T integer](c *Coder, base int64, fields []*model.Maybe[T]) {
	data, i := c.data, c.next
	if !c.reading {
		for _, field := range fields {
			v, known := field.Get()
			data = write(data, int64(v), base, known)
		}
		c.data = data
		return
	}
	for _, field := range fields {
		if data[i] == unknown {
			*field = model.Maybe[T]{}
			i++
			continue
		}
		var v int64
		v, i = read(data, i, base)
		*field = model.Known(T(v))
	}
	c.next = i
}

// Floats codes numbers that may be unknown, without rounding.
func (c *Coder) Floats(fields ...*model.Maybe[float64]) {
	for _, field := range fields {
		switch v, known := field.Get(); {
		case !c.reading:
			c.data = write(c.data, int64(math.Float64bits(v)), 0, known)
		case c.data[c.next] == unknown:
			*field = model.Maybe[float64]{}
			c.next++
		default:
			var word int64
			word, c.next = read(c.data, c.next, 0)
			*field = model.Known(math.Float64frombits(uint64(word)))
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
