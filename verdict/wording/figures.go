package wording

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

const minute = model.Millis(60_000)

// A message names at most this many partitions and group members.
const (
	maxNamedPartitions = 8
	maxNamedMembers    = 2
)

// partitionsText returns a phrase such as "partition 2". The list must not be empty.
func partitionsText(partitions []int32) string {
	numbers := partitionNumbers(partitions)
	if len(numbers) == 1 {
		return "partition " + numbers[0]
	}
	return "partitions " + human.List(numbers, maxNamedPartitions)
}

func partitionNumbers(partitions []int32) []string {
	numbers := make([]string, len(partitions))
	for i, p := range partitions {
		numbers[i] = strconv.Itoa(int(p))
	}
	return numbers
}

// Timestamp formats an instant for a message, in UTC and to the second.
func Timestamp(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04:05 UTC")
}

// minuteOf formats an instant for a message, in UTC and without seconds.
func minuteOf(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04 UTC")
}

// ratesClause returns the end of a sentence about the group, such as "reads 80 of the 100 records written each second."
func ratesClause(r verdict.Rates) string {
	read, written := roundRate(r.Read, 2), roundRate(r.Written, 2)
	if r.CatchUp > 0 { // A low produce rate varies a lot, and would change the message in every poll.
		return fmt.Sprintf("reads %s %s each second, and is catching up, which takes %s.",
			read, singularIfOne(read, "record", "records"), CatchUp(r.CatchUp))
	}
	// The two rates look equal when rounded, so one more digit may show their difference.
	if read == written {
		read, written = roundRate(r.Read, 3), roundRate(r.Written, 3)
	}
	if r.Read < r.Written {
		return fmt.Sprintf("reads %s of the %s %s written each second.", read, written, singularIfOne(written, "record", "records"))
	}
	return fmt.Sprintf("reads %s %s each second while %s %s written, and has a backlog.",
		read, singularIfOne(read, "record", "records"), written, singularIfOne(written, "is", "are"))
}

// CatchUp returns the time to catch up, such as "about 2 hours".
func CatchUp(catchUp model.Millis) string {
	if catchUp < 6*minute { // A shorter time would change the message in almost every poll.
		return "a few minutes"
	}
	return "about " + human.Words(roundEstimate(catchUp))
}

// surgeText describes a surge of the traffic, or returns "" if there is none.
func surgeText(d *verdict.Decision) string {
	surge := d.Evidence.Surge
	if surge.Records == 0 {
		return ""
	}
	rate := roundRate(surge.Records, 2) + " records"
	if surge.Bytes > 0 {
		rate += " (" + human.RoughBytes(model.Saturate[model.Bytes](surge.Bytes)) + ")"
	}
	if readsPartOfSurge(d) {
		return "The traffic has surged to " + rate + " each second, and the group reads " + roundRate(d.Evidence.Rates.Read, 2) + " of them."
	}
	return "The traffic has surged to " + rate + " each second."
}

// readsPartOfSurge reports whether the rate of a surge is also the one that a slow group falls behind.
func readsPartOfSurge(d *verdict.Decision) bool {
	e := &d.Evidence
	written := roundRate(e.Rates.Written, 2)
	fallsBehind := d.Cause == verdict.Slow && e.Rates.CatchUp == 0 && e.Rates.Read < e.Rates.Written && roundRate(e.Rates.Read, 2) != written
	return fallsBehind && len(e.Partitions) == 0 && written == roundRate(e.Surge.Records, 2)
}

// roundPeriod rounds a duration to days, hours, 5 minutes or minutes, whichever is the largest unit of which it has at
// least six. A measured duration varies with the timing of the polls, and without rounding the message would keep
// changing.
func roundPeriod(period model.Millis) model.Millis {
	for _, unit := range []model.Millis{24 * 60 * minute, 60 * minute, 5 * minute, minute} {
		if period >= 6*unit {
			return roundTo(period, unit)
		}
	}
	return period
}

// roundEstimate rounds an estimated duration to days, hours, 10 minutes or minutes, whichever is the largest unit of
// which it has at least two.
func roundEstimate(d model.Millis) model.Millis {
	for _, unit := range []model.Millis{24 * 60 * minute, 60 * minute, 10 * minute} {
		if d >= 2*unit {
			return roundTo(d, unit)
		}
	}
	return roundTo(d, minute)
}

// roundTo rounds a positive duration to the nearest multiple of unit.
func roundTo(duration, unit model.Millis) model.Millis { return (duration + unit/2) / unit * unit }

// singularIfOne returns the form of a word that agrees with a formatted number.
func singularIfOne(number, singular, plural string) string {
	if number == "1" {
		return singular
	}
	return plural
}

// roundRate formats a rate with that many significant digits, at most four decimals, and no exponent.
func roundRate(rate float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', digits, 64), 64)
	if rounded >= 1000 {
		return human.Int(model.Saturate[int64](rounded))
	}
	return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64)
}

// roughCount formats an estimated number with two significant digits.
func roughCount(n int64) string { return roundRate(float64(n), 2) }

func percent(share float64) string { return roundRate(100*share, 3) + "%" }
