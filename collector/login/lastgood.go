package login

import "sync"

// lastGood wraps the reader of a file that may be missing or incomplete while it is rotated. After one
// successful read, a failed one returns the previous value. The result is safe for concurrent use.
func lastGood[T any](read func() (T, error)) func() (T, error) {
	var (
		mu   sync.Mutex
		last *T
	)
	return func() (T, error) {
		mu.Lock()
		defer mu.Unlock()
		value, err := read()
		switch {
		case err == nil:
			last = &value
		case last == nil:
			return value, err
		}
		return *last, nil
	}
}
