package human

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
)

// Duration formats d in its two largest units, such as "3h 20m". It rounds down, so that the time
// left is never overstated. A negative duration is "0s".
func Duration(d model.Millis) string {
	if d >= model.UnlimitedAge {
		return "100y or more"
	}
	units := []struct {
		name string
		size model.Millis
	}{{"y", 365 * 86_400_000}, {"d", 86_400_000}, {"h", 3_600_000}, {"m", 60_000}, {"s", 1000}}
	for i, unit := range units {
		if d < unit.size {
			continue
		}
		text := fmt.Sprintf("%d%s", d/unit.size, unit.name)
		if rest := d % unit.size; i+1 < len(units) && rest >= units[i+1].size {
			text += fmt.Sprintf(" %d%s", rest/units[i+1].size, units[i+1].name)
		}
		return text
	}
	if d > 0 {
		return fmt.Sprintf("%dms", d)
	}
	return "0s"
}

// Words writes d in the largest unit that divides it, such as "13 days" or "90 minutes", or else as Duration does.
func Words(d model.Millis) string {
	for _, unit := range []struct {
		name string
		size model.Millis
	}{{"day", 86_400_000}, {"hour", 3_600_000}, {"minute", 60_000}} {
		if d >= unit.size && d%unit.size == 0 {
			return Count(d/unit.size, unit.name)
		}
	}
	return Duration(d)
}

// RoughBytes is Bytes with two significant digits.
func RoughBytes[T ~int64](size T) string {
	unit := math.Pow(1024, math.Floor(math.Log(max(1, float64(size)))/math.Log(1024)))
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(float64(size)/unit, 'g', 2, 64), 64)
	return Bytes(rounded * unit)
}

// Bytes formats a size in binary units, with three significant digits.
func Bytes[T ~int64 | ~float64](size T) string {
	b := float64(size)
	for _, unit := range []string{"bytes", "KiB", "MiB", "GiB", "TiB", "PiB"} {
		switch {
		case b < 999.5:
			return fmt.Sprintf("%.3g %s", b, unit)
		case b < 1024:
			return fmt.Sprintf("%.0f %s", b, unit)
		}
		b /= 1024
	}
	return fmt.Sprintf("%.3g EiB", b)
}

// Int formats n with thousands separators.
func Int[T ~int | ~int64](n T) string {
	text := strconv.FormatInt(int64(n), 10)
	for i := len(text) - 3; i > strings.Count(text, "-"); i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Count returns n with a regular noun, such as "1 group" or "1,200 groups".
func Count[T ~int | ~int64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Int(n) + " " + noun + "s"
}
