package httpcache

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"sync"

	"github.com/klauspost/compress/flate"
)

// gzipHeader has no file name and no time (RFC 1952).
const gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff"

// prefix is the start of a body, which each response can end differently. It is an unfinished gzip stream: a second
// gzip member would be simpler, but some clients read only the first. The plain text is not kept, because it can be
// larger than all other data of the exporter.
type prefix struct {
	data []byte
	sum  checksum
}

// checksum is the content of a gzip trailer.
type checksum struct {
	crc  uint32
	size int64
}

func (c *checksum) Write(p []byte) (int, error) {
	c.crc = crc32.Update(c.crc, crc32.IEEETable, p)
	c.size += int64(len(p))
	return len(p), nil
}

// compressors use BestSpeed: metrics are so repetitive that higher levels gain little.
var compressors = sync.Pool{New: func() any {
	zw, _ := flate.NewWriter(nil, flate.BestSpeed) // fails only for an invalid level
	return zw
}}

func newPrefix(capacity int, render func(io.Writer) error) (*prefix, error) {
	buf := bytes.NewBuffer(append(make([]byte, 0, capacity), gzipHeader...))
	zw, _ := compressors.Get().(*flate.Writer)
	zw.Reset(buf)
	defer func() {
		*buf = bytes.Buffer{} // zw still refers to it
		compressors.Put(zw)
	}()
	p := &prefix{}
	if err := render(io.MultiWriter(zw, &p.sum)); err != nil {
		return nil, err
	}
	err := zw.Flush() // ends on a byte boundary, without a final block
	p.data = buf.Bytes()
	return p, err
}

func (p *prefix) gzipped() io.Reader { return bytes.NewReader(p.data) }

func (p *prefix) plain() io.Reader {
	return io.LimitReader(flate.NewReader(bytes.NewReader(p.data[len(gzipHeader):])), p.sum.size)
}

// ending returns the bytes to send after p.data, so that the body ends with tail.
func (p *prefix) ending(tail []byte) []byte {
	var buf bytes.Buffer
	sum := p.sum
	_, _ = sum.Write(tail)
	_ = flate.StatelessDeflate(&buf, tail, true, nil) // writes to a buffer cannot fail
	return binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(buf.Bytes(), sum.crc), uint32(sum.size))
}
