package alerts

import (
	"strconv"
	"strings"
	"time"
)

// minWindow is the shortest range at any scale. A range must span several scrapes, and tests scrape
// every second or two.
const minWindow = 10 * time.Second

// timeScale multiplies every duration of the rules.
type timeScale float64

// scaled returns a duration at this scale.
func (s timeScale) scaled(d time.Duration) time.Duration {
	return time.Duration(float64(d) * float64(s)).Round(time.Millisecond)
}

// window scales a duration that must span several scrapes.
func (s timeScale) window(d time.Duration) time.Duration {
	return max(minWindow, s.scaled(d))
}

// promDuration formats d in Prometheus' syntax. Unlike its model.Duration, it writes a day as 24h,
// as the flags do. It rounds to the largest unit of which d has ten.
func promDuration(d time.Duration) string {
	for _, unit := range []time.Duration{time.Hour, time.Minute, time.Second} {
		if d >= 10*unit {
			d = d.Round(unit)
			break
		}
	}
	var out strings.Builder
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{time.Hour, "h"}, {time.Minute, "m"}, {time.Second, "s"}, {time.Millisecond, "ms"}} {
		if n := d / unit.length; n > 0 {
			out.WriteString(strconv.FormatInt(int64(n), 10) + unit.name)
			d %= unit.length
		}
	}
	if out.Len() == 0 {
		return "0s"
	}
	return out.String()
}

// promSeconds formats d as a PromQL number, without an exponent.
func promSeconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }

// promRange formats d as the range of a selector.
func promRange(d time.Duration) string { return "[" + promDuration(d) + "]" }
