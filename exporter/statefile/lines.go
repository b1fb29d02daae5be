package statefile

import (
	"bufio"
	"bytes"
)

// maxHeader limits the first line, so that a large file of another kind is not read into memory.
const maxHeader = 1 << 20

// lineSplitter finds the non-empty lines of a file. NUL bytes end a line too: a crash leaves them in blocks that were
// not written.
type lineSplitter struct {
	searched     int // the bytes of the present line that are known to have no separator
	isPastHeader bool
}

// split is a bufio.SplitFunc.
func (s *lineSplitter) split(data []byte, atEOF bool) (advance int, token []byte, err error) {
	const separators = "\r\n\x00"
	rest := bytes.TrimLeft(data, separators)
	skipped, length := len(data)-len(rest), len(rest)
	n := bytes.IndexAny(rest[s.searched:], separators)
	if n >= 0 {
		length = s.searched + n
	}
	if !s.isPastHeader && length > maxHeader {
		return 0, nil, bufio.ErrTooLong
	}
	if isComplete := n >= 0 || atEOF && length > 0; !isComplete {
		s.searched = length
		return skipped, nil, nil
	}
	s.searched, s.isPastHeader = 0, true
	return skipped + length, rest[:length], nil
}
