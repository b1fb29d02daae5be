package input

import (
	"math/big"
	"regexp"
	"strings"
	"time"
)

const (
	day          = 24 * time.Hour
	wantDuration = "a duration such as 30s, 15m, 6h or 7d"
)

var (
	durationTerm = regexp.MustCompile(`^(` + decimal + `)\s*(\pL+)\s*`)
	isoDuration  = regexp.MustCompile(`(?i)^P((?:[\d.]+[WD])*)(?:T((?:[\d.]+[HMS])+))?$`)
)

// Duration reads 1h30m, 1.5h, 7d, "7 days" or ISO 8601's PT6H. The result may be negative. Only 0
// needs no unit, because Kafka counts in milliseconds and Prometheus in seconds.
func Duration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if n, ok := exact(text); ok {
		if n.Sign() == 0 {
			return 0, nil
		}
		return 0, lacksUnit(text, "s")
	}
	sum, err := nanoseconds(text)
	if err != nil {
		return 0, err
	}
	n, ok := truncate(sum)
	if !ok {
		return 0, invalid(text, "is too long", "at most 292y")
	}
	return time.Duration(n), nil
}

// PositiveDuration reads a [Duration] of at least a millisecond, the resolution of Kafka's clocks.
func PositiveDuration(text string) (time.Duration, error) {
	d, err := Duration(text)
	if err == nil && d < time.Millisecond {
		return 0, invalid(text, "is less than 1ms", "a positive duration such as 30s, 6h or 7d")
	}
	return d, err
}

// Outage is [PositiveDuration], but suggests days for a number without a unit.
func Outage(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if n, ok := exact(text); ok && n.Sign() > 0 {
		return 0, lacksUnit(text, "d")
	}
	return PositiveDuration(text)
}

func lacksUnit(number, likelyUnit string) error {
	return invalid(number, "has no unit", "a duration such as "+number+likelyUnit+" (units: ms, s, m, h, d, w)")
}

// NonNegativeDuration reads a [Duration] of 0 or more.
func NonNegativeDuration(text string) (time.Duration, error) {
	d, err := Duration(text)
	if err == nil && d < 0 {
		return 0, invalid(text, "is negative", wantDuration)
	}
	return d, err
}

// Millis reads a Kafka config whose name ends in ".ms": a number of milliseconds, or a [Duration].
func Millis(text string) (int64, error) {
	text = strings.TrimSpace(text)
	if numberPattern.MatchString(text) {
		return Int(text)
	}
	sum, err := nanoseconds(text)
	if err != nil {
		return 0, err
	}
	n, ok := truncate(sum.Quo(sum, big.NewRat(int64(time.Millisecond), 1)))
	if !ok || !sum.IsInt() {
		return 0, invalid(text, "is not a 64-bit number of whole milliseconds", wantDuration)
	}
	return n, nil
}

// nanoseconds sums the terms of a duration.
func nanoseconds(text string) (*big.Rat, error) {
	rest, negative := strings.CutPrefix(text, "-")
	if !negative {
		rest = strings.TrimPrefix(rest, "+")
	}
	if iso := isoDuration.FindStringSubmatch(rest); iso != nil {
		rest = strings.ToLower(iso[1] + iso[2])
	}
	sum := new(big.Rat)
	for more := true; more; more = rest != "" {
		term := durationTerm.FindStringSubmatch(rest)
		if term == nil {
			return nil, invalid(text, "is not a duration", wantDuration)
		}
		if term[2] == "M" {
			return nil, invalid(text, "may mean minutes or months", wantDuration)
		}
		unit := timeUnit(term[2])
		n, ok := exact(term[1])
		if !ok || unit == 0 {
			return nil, invalid(text, "has an unknown unit", wantDuration)
		}
		sum.Add(sum, n.Mul(n, big.NewRat(int64(unit), 1)))
		rest = rest[len(term[0]):]
	}
	if negative {
		sum.Neg(sum)
	}
	return sum, nil
}

// timeUnit returns the length of a unit, or 0 if it is unknown.
func timeUnit(name string) time.Duration {
	switch strings.ToLower(name) {
	case "ns":
		return time.Nanosecond
	case "us", "µs", "μs":
		return time.Microsecond
	case "ms", "msec", "millis", "millisecond", "milliseconds":
		return time.Millisecond
	case "s", "sec", "secs", "second", "seconds":
		return time.Second
	case "m", "min", "mins", "minute", "minutes":
		return time.Minute
	case "h", "hr", "hrs", "hour", "hours":
		return time.Hour
	case "d", "day", "days":
		return day
	case "w", "week", "weeks":
		return 7 * day
	case "y", "year", "years":
		return 365 * day // as in Prometheus
	}
	return 0
}
