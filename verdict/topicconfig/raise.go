package topicconfig

import (
	"cmp"
	"math"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
)

// LagFactor is the ratio of a suggested retention limit to the group's lag. The lag then takes up a third of the
// retention, so that it can grow for a while before it causes an alert.
const LagFactor = 3

// epochTimestampAge is 50 years. A record can seem that old only if its timestamp is near 0, the Unix epoch.
const epochTimestampAge = model.Millis(50 * 365 * 24 * 3_600_000)

// Raised suggests a higher retention.ms and retention.bytes in place of the present limits l. used is the ratio of the
// lag to the present retention. Both are raised, because a limit left unchanged would delete the records instead.
// Neither suggestion is below atLeast. For a limit that is already unlimited, the result is 0, which means "leave
// unchanged".
func (l Limits) Raised(used float64, atLeast Limits) (raised Limits) {
	if l.Age >= 0 {
		raised.Age = Longest(RoundAge(withHeadroom(l.Age, used)), atLeast.Age)
		timeLag := used * float64(l.Age)
		if timeLag > float64(epochTimestampAge) {
			// A lag of over 50 years means that the record timestamps are near 0, so only an unlimited retention.ms
			// helps. Such a lag says nothing about the lag in bytes, so it must not scale retention.bytes.
			raised.Age = Unlimited
			used = 1
		}
	}
	if l.Size >= 0 {
		raised.Size = Longest(RoundSize(withHeadroom(l.Size, used)), atLeast.Size)
	}
	return raised
}

// IsZero reports whether the suggested limits l leave both unchanged.
func (l Limits) IsZero() bool { return l == Limits{} }

// After returns the limits that a topic with the limits l has after a raise, in which 0 means "unchanged".
func (l Limits) After(raised Limits) Limits {
	return Limits{cmp.Or(raised.Age, l.Age), cmp.Or(raised.Size, l.Size)}
}

// AreAbove reports whether the suggested limits l would keep more of a topic than some broker does.
func (l Limits) AreAbove(t model.Topic) bool {
	isKnown := false
	for _, read := range t.Settings {
		s, known := read.Get()
		isKnown = isKnown || known
		for _, k := range Keys() {
			if known && l.Get(k) != 0 && k.KeepsLess(LimitsOf(s).Get(k), l.Get(k)) {
				return true
			}
		}
	}
	return !isKnown
}

// PartOfRaise returns the round limits that lie at most some share of the way from the present limits l to raised ones. A limit
// that gains nothing is 0. One that is raised to unlimited stays so.
func (l Limits) PartOfRaise(raised Limits, share float64) Limits {
	return Limits{partOfRaise(l.Age, raised.Age, share, ageUnits()), partOfRaise(l.Size, raised.Size, share, sizeUnits())}
}

func partOfRaise[T ~int64](from, to T, share float64, units []T) T {
	if to <= 0 {
		return to
	}
	value := from + T(share*float64(to-from))
	if value -= value % unitFor(value, units); value > from {
		return value
	}
	return 0
}

// Entries returns the config entries that set the suggested limits l. It omits a limit of 0, which means "leave
// unchanged".
func (l Limits) Entries() (entries []Entry) {
	for _, k := range Keys() {
		if value := l.Get(k); value != 0 {
			entries = append(entries, k.Entry(value))
		}
	}
	return entries
}

// Words describes for a message how much a topic keeps under the suggested limits l, in which 0 means "unchanged" and
// is left out. The text is a duration, a size per partition, or both, followed by extraDisk if that is positive. If
// neither limit is positive, it says that the retention is unlimited.
func (l Limits) Words(extraDisk model.Bytes) string {
	var limits []string
	if l.Age > 0 {
		limits = append(limits, human.Words(l.Age))
	}
	if l.Size > 0 {
		limits = append(limits, human.Bytes(l.Size)+" per partition")
	}
	if len(limits) == 0 {
		return "unlimited (which can fill the disk)"
	}
	text := strings.Join(limits, " or ")
	if extraDisk > 0 {
		text += " (about " + human.RoughBytes(extraDisk) + " more disk)"
	}
	return text
}

// AgeFor suggests a retention.ms for a lag in time: LagFactor times the lag, rounded up.
func AgeFor(lag model.Millis) model.Millis { return RoundAge(withHeadroom(lag, 1)) }

// SizeFor suggests a retention.bytes for a lag in bytes: LagFactor times the lag, rounded up.
func SizeFor(lag model.Bytes) model.Bytes { return RoundSize(withHeadroom(lag, 1)) }

// withHeadroom returns LagFactor times the limit, or LagFactor times the lag if the lag is larger. used is the ratio of
// the lag to the limit. The result saturates at 2^63-1, which is a legal retention.ms.
func withHeadroom[T ~int64](limit T, used float64) T {
	return model.Saturate[T](math.Ceil(float64(limit) * LagFactor * max(1, used)))
}

// RoundAge rounds a duration up to whole minutes, to whole hours from 2 hours on, or to whole days from 2 days on.
func RoundAge(age model.Millis) model.Millis { return roundUp(age, ageUnits()) }

// RoundSize rounds a size up to whole MiB or, from 2 GiB on, to whole GiB.
func RoundSize(size model.Bytes) model.Bytes { return roundUp(size, sizeUnits()) }

func ageUnits() []model.Millis {
	return []model.Millis{threshold.MinSuggestedMs, 3_600_000, 86_400_000}
}

func sizeUnits() []model.Bytes { return []model.Bytes{threshold.MinSuggestedBytes, 1 << 30} }

// roundUp rounds n up to a multiple of one of the units. The result is at least one unit.
func roundUp[T ~int64](n T, units []T) T {
	unit := unitFor(n, units)
	toNextMultiple := (unit - n%unit) % unit
	return max(unit, model.Sum(n, toNextMultiple))
}

// unitFor returns the largest unit that fits into n twice, so that rounding changes n by less than half. If none does, it returns
// the first. The units must be in ascending order.
func unitFor[T ~int64](n T, units []T) T {
	unit := units[0]
	for _, larger := range units[1:] {
		if n >= 2*larger {
			unit = larger
		}
	}
	return unit
}
