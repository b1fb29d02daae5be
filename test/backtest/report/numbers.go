package report

import (
	"math"
	"strconv"
	"strings"

	"kafka-retention-exporter/test/backtest/score"
)

// none marks an unknown figure.
const none = "-"

// format writes a value with its unit.
type format func(float64) string

// percent formats a fraction, with more decimals near 0% and 100%.
func percent(v float64) string {
	p := 100 * v
	switch a := math.Abs(p); {
	case v >= infinite:
		return "unlimited"
	case p == 0 || p == 100:
		return trim(p, 0) + " %"
	case a >= 101:
		return trim(p, 0) + " %"
	case a >= 99:
		return trim(p, 2) + " %"
	case a >= 10:
		return trim(p, 1) + " %"
	case a >= 0.1:
		return trim(p, 2) + " %"
	}
	return strconv.FormatFloat(p, 'g', 2, 64) + " %"
}

// infinite is the fraction from which percent prints "unlimited".
const infinite = 1e6

// relative formats a relative error as a percentage. The scorer caps errors at 9.99, which prints as "never".
func relative(v float64) string {
	if v > 9.98 {
		return "never"
	}
	return percent(v)
}

// hours formats a fraction of the retention as hours, as if the retention were one day.
func hours(v float64) string { return trim(24*v, 2) + " h" }

// checks formats a number of retention check intervals as seconds, at Kafka's default interval of 300 s.
func checks(v float64) string { return trim(300*v, 0) + " s" }

func number(v float64) string { return trim(v, 3) }

// micros writes milliseconds as microseconds.
func micros(v float64) string { return trim(1000*v, 1) + " µs" }

// trim formats a value with at most that many decimals, and without trailing zeros.
func trim(v float64, digits int) string {
	s := strconv.FormatFloat(v, 'f', digits, 64)
	if strings.Contains(s, ".") {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}
	if s == "-0" {
		return "0"
	}
	return s
}

// value formats a figure without confidence limits.
func (f format) value(x score.Figure) string {
	if !x.Known() {
		return none
	}
	return f(x.Value)
}

// limits formats a figure with confidence limits.
func (f format) limits(x score.Figure) string {
	if !x.Known() {
		return none
	}
	low, high := f(x.Low), f(x.High)
	// Print the unit once.
	if l, unit, ok := strings.Cut(low, " "); ok && strings.HasSuffix(high, " "+unit) {
		low = l
	}
	return f(x.Value) + " (" + low + " to " + high + ")"
}
