package input

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
)

// Limit is the largest accepted size of a file or response, in bytes.
type Limit int64

// Units of a Limit.
const (
	KiB Limit = 1 << 10
	MiB Limit = 1 << 20
)

// MaxSettings limits files of settings. Parsed YAML can take 200 times the size of its text.
const MaxSettings = 1 * MiB

// ErrTooLarge is wrapped by the error for input above its Limit.
var ErrTooLarge = errors.New("too large")

// String returns the limit with its unit.
func (l Limit) String() string {
	switch {
	case l%MiB == 0:
		return fmt.Sprintf("%d MiB", l/MiB)
	case l%KiB == 0:
		return fmt.Sprintf("%d KiB", l/KiB)
	}
	return fmt.Sprintf("%d bytes", int64(l))
}

// Check returns an error that wraps [ErrTooLarge] if size exceeds the limit.
func (l Limit) Check(size int64) error {
	if size > int64(l) {
		return fmt.Errorf("%w: the limit is %s", ErrTooLarge, l)
	}
	return nil
}

// ReadAll reads r to its end, but never more than one byte past limit.
func ReadAll(r io.Reader, limit Limit) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if err == nil {
		err = limit.Check(int64(len(data)))
	}
	if err != nil {
		return nil, err
	}
	return data, nil
}

// ReadFile returns the bytes of a file or pipe unchanged. Errors name the path.
func ReadFile(path string, limit Limit) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	if info, err := file.Stat(); err != nil {
		return nil, err
	} else if info.IsDir() {
		return nil, fmt.Errorf("%s: is a directory; want a file", path)
	} else if err := limit.Check(info.Size()); err != nil {
		return nil, withPath(path, err)
	}
	data, err := ReadAll(file, limit)
	return data, withPath(path, err)
}

// ReadTextFile returns a file's [Text]. Errors name the path.
func ReadTextFile(path string, limit Limit) ([]byte, error) {
	data, err := ReadFile(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := Text(data)
	return text, withPath(path, err)
}

// ReadLooseTextFile is [ReadTextFile] for formats without a defined encoding. It follows a byte order mark,
// but keeps line ends and the bytes of text without a mark, such as Latin-1.
func ReadLooseTextFile(path string, limit Limit) ([]byte, error) {
	data, err := ReadFile(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := looseText(data)
	return text, withPath(path, err)
}

// ReadText returns the [Text] that r yields.
func ReadText(r io.Reader, limit Limit) ([]byte, error) {
	data, err := ReadAll(r, limit)
	if err != nil {
		return nil, err
	}
	return Text(data)
}

// ReadBody returns the [Text] of a response. The caller closes the body.
func ReadBody(response *http.Response, limit Limit) ([]byte, error) {
	if err := limit.Check(response.ContentLength); err != nil {
		return nil, err
	}
	return ReadText(response.Body, limit)
}

func withPath(path string, err error) error {
	if _, named := errors.AsType[*fs.PathError](err); named || err == nil {
		return err
	}
	return fmt.Errorf("%s: %w", path, err)
}
