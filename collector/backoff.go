package collector

import "time"

// backoff is a pause that doubles with each consecutive failure. The zero value does not pause.
type backoff struct {
	failures int
	until    time.Time
}

// failed returns the back-off after one more failure.
func (b backoff) failed(first, longest time.Duration) backoff {
	const maxDoublings = 16 // prevents overflow
	return backoff{b.failures + 1, time.Now().Add(min(first<<min(b.failures, maxDoublings), longest))}
}

func (b backoff) active() bool { return time.Now().Before(b.until) }
