package input

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text converts UTF-8, or UTF-16 with a byte order mark, to UTF-8 with LF line ends and no mark. It
// rejects other encodings and binary data. Errors never quote the content.
func Text(data []byte) ([]byte, error) {
	text, err := looseText(data)
	if err != nil {
		return nil, err
	}
	if bytes.Contains(text, []byte("\r")) {
		text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	}
	number := 0
	for line := range bytes.Lines(text) {
		if number++; !utf8.Valid(line) {
			return nil, fmt.Errorf("line %d: the encoding is neither UTF-8 nor UTF-16; save it as UTF-8", number)
		}
	}
	return text, nil
}

// looseText decodes data as its byte order mark says. Without a mark, the bytes stay as they are.
func looseText(data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return nil, err
	}
	if bytes.Contains(text, []byte{0}) {
		return nil, notText(text)
	}
	// A file that already had a mark gets a second one when iconv converts it to UTF-16.
	return bytes.TrimLeft(text, "\ufeff"), nil
}

// notText returns the error for data that holds a NUL byte.
func notText(data []byte) error {
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		return errors.New("the content is gzip-compressed; decompress it")
	case bytes.HasPrefix(data, []byte("PK\x03\x04")):
		return errors.New("the content is a zip archive or a spreadsheet; save it as UTF-8 text")
	}
	return errors.New("the content is binary, UTF-32, or UTF-16 without a byte order mark; save it as UTF-8 text")
}
