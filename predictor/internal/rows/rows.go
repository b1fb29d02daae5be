// Package rows packs the numeric fields of a struct into a short row of bytes. The caller lists the fields in one
// function, which serves for both writing and reading, so the two cannot disagree. The format is not stable, so rows
// must stay in memory.
package rows

import (
	"encoding/binary"
	"math"
	"math/bits"

	"kafka-retention-exporter/model"
)

// Coder either appends rows to a buffer or reads one row from it. Each number is stored as a length byte, followed by
// that many bytes of a little-endian, zigzag-encoded integer.
type Coder struct {
	data    []byte
	reading bool
	next    int           // next is the index in data of the next value to read.
	base    model.Instant // Instants are stored as their difference from base, which needs fewer bytes.
}

const (
	unknown = 0xff // This length byte marks an unknown value. No bytes follow it.
	forever = 0xfe // This length byte stands for math.MaxInt64, which is common. No bytes follow it.
	padding = 8    // This many bytes follow the last row, so that any value can be loaded as one 64-bit word.
)

// Writer returns a Coder that encodes fields and appends them to a new buffer of the given capacity in bytes. Instants
// are stored as their difference from base, so a base near them saves bytes.
func Writer(capacity int, base model.Instant) Coder {
	return Coder{data: make([]byte, 0, capacity), base: base}
}

// Reader returns a Coder that decodes the row at the start of data into the fields passed to it. base must be the
// instant that Writer was given.
func Reader(data []byte, base model.Instant) Coder {
	return Coder{data: data, reading: true, base: base}
}

// Len returns the number of bytes written.
func (c *Coder) Len() uint32 { return uint32(len(c.data)) }

// Bytes returns the rows written so far, without the padding that Reader needs.
func (c *Coder) Bytes() []byte { return c.data }

// Truncate drops all but the first n bytes.
func (c *Coder) Truncate(n uint32) { c.data = c.data[:n] }

// Finish returns the written rows, followed by the padding that Reader needs.
func (c *Coder) Finish() []byte { return append(c.data, make([]byte, padding)...) }

// write appends v to data as its difference from base, or appends the marker for an unknown value.
func write(data []byte, v, base int64, known bool) []byte {
	switch {
	case !known:
		return append(data, unknown)
	case v == math.MaxInt64:
		return append(data, forever)
	}
	delta := v - base
	zigzag := uint64(delta<<1) ^ uint64(delta>>63)
	length := (bits.Len64(zigzag) + 7) / 8
	// All eight bytes are appended, and the high zero bytes are cut off again.
	return binary.LittleEndian.AppendUint64(append(data, byte(length)), zigzag)[:len(data)+1+length]
}

// read decodes the value that begins at data[i], adds base to it, and returns it with the index of the next value. The
// caller must have checked that data[i] is not the marker for an unknown value.
func read(data []byte, i int, base int64) (v int64, next int) {
	length := data[i]
	if length == forever {
		return math.MaxInt64, i + 1
	}
	zigzag := binary.LittleEndian.Uint64(data[i+1:]) & (1<<(8*length) - 1)
	delta := int64(zigzag>>1) ^ -int64(zigzag&1)
	return base + delta, i + 1 + int(length)
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint8
}

// Int writes or reads an integer field.
func Int[T integer](c *Coder, field *T) {
	if !c.reading {
		c.data = write(c.data, int64(*field), 0, true)
		return
	}
	v, next := read(c.data, c.next, 0)
	*field = T(v)
	c.next = next
}

// Maybe writes or reads integer fields that may be unknown.
func Maybe[T integer](c *Coder, fields ...*model.Maybe[T]) { codeFrom(c, 0, fields) }

// Instants writes or reads instants that may be unknown.
func (c *Coder) Instants(fields ...*model.Maybe[model.Instant]) { codeFrom(c, int64(c.base), fields) }

// codeFrom writes or reads fields as their differences from base. It works on local copies of the Coder's buffer and
// position, so that the compiler can keep them in registers.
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

// Floats writes or reads floating-point fields that may be unknown. It does not round them.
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

// Omits lets a row leave out some fields that are usually zero. A writer stores areZero, and a reader ignores it. Both report
// whether the fields are left out.
func (c *Coder) Omits(areZero bool) bool {
	c.Flags(&areZero)
	return areZero
}

// Flags writes or reads up to eight booleans as the bits of one byte.
func (c *Coder) Flags(fields ...*bool) {
	if c.reading {
		set := c.data[c.next]
		c.next++
		for i, field := range fields {
			*field = set>>i&1 != 0
		}
		return
	}
	var set byte
	for i, field := range fields {
		if *field {
			set |= 1 << i
		}
	}
	c.data = append(c.data, set)
}

// WithRoom returns the buffer capacity for rows that took size bytes in the last report. It leaves some room to grow.
func WithRoom(size int) int { return size + size/16 }
