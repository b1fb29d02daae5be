package topicconfig

import (
	"cmp"
	"math"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// lagFactor is how many times the lag a suggested limit is. The lag is then a third of the retention, which raises no
// alert although that of a stopped group keeps growing.
const lagFactor = 3

// sinceEpoch is a record age that only timestamps near 0 explain: 50 years.
const sinceEpoch = model.Millis(50 * 365 * 24 * 3_600_000)

// Raised suggests limits that postpone a loss. used is the ratio of the lag to the limit. It raises both limits, since
// one left unchanged would delete the records instead, and neither is lower than atLeast. The result has 0 for a limit
// that l does not have.
func (l Limits) Raised(used float64, atLeast Limits) (raised Limits) {
	if l.Age >= 0 {
		raised.Age = Longest(RoundAge(multiple(l.Age, used)), atLeast.Age)
		if used*float64(l.Age) > float64(sinceEpoch) {
			raised.Age, used = Unlimited, 1 // the used ratio says nothing about retention.bytes
		}
	}
	if l.Size >= 0 {
		raised.Size = Longest(roundSize(multiple(l.Size, used)), atLeast.Size)
	}
	return raised
}

// OnlyNear returns the result of Raised without a limit that is far from deleting anything while byteRate bytes are
// written each second. oldestUnread is the age of the oldest unread record.
func (l Limits) OnlyNear(raised Limits, byteRate float64, oldestUnread model.Millis) Limits {
	if l.Age < 0 || l.Size < 0 {
		return raised
	}
	timeToWrite := func(size model.Bytes) model.Millis {
		return model.Saturate[model.Millis](1000 * float64(size) / byteRate)
	}
	sizeStaysNearer := raised.Size > 0 && timeToWrite(raised.Size) <= l.Age && oldestUnread <= l.Age/lagFactor
	ageStaysNearer := raised.Age > 0 && raised.Age <= timeToWrite(l.Size)
	switch {
	case sizeStaysNearer:
		raised.Age = 0
	case ageStaysNearer:
		raised.Size = 0
	}
	return raised
}

// Entries returns the config entries of the limits that are not 0.
func (l Limits) Entries() (entries []Entry) {
	for _, k := range Keys() {
		if value := l.Get(k); value != 0 {
			entries = append(entries, k.Entry(value))
		}
	}
	return entries
}

// Words describes the result of Raised, with the disk space that it adds unless that is 0.
func (l Limits) Words(extraDisk model.Bytes) string {
	var limits []string
	if l.Age > 0 {
		limits = append(limits, human.Words(l.Age))
	}
	if l.Size > 0 {
		limits = append(limits, human.Bytes(l.Size)+" per partition")
	}
	if len(limits) == 0 {
		return "all records"
	}
	text := strings.Join(limits, " or ")
	if extraDisk > 0 {
		text += " (about " + human.RoughBytes(extraDisk) + " more disk)"
	}
	return text
}

// ExtraDisk estimates how much more a partition's replicas hold under the result of Raised than under its present
// settings. byteRate is per second. The result is 0 if that is unknown, unlimited or in remote storage.
func (l Limits) ExtraDisk(p *model.Partition, present model.Settings, byteRate model.Maybe[float64]) model.Bytes {
	old := LimitsOf(present)
	size, _ := p.Size.Get()
	if !byteRate.IsKnown() && old.Age > 0 {
		byteRate = model.Known(float64(size.Bytes) / old.Age.Duration().Seconds())
	}
	holds := func(limits Limits) float64 {
		most := math.Inf(1)
		if perSecond, known := byteRate.Get(); known && limits.Age >= 0 {
			most = perSecond * float64(limits.Age) / 1000
		}
		if limits.Size >= 0 {
			most = min(most, float64(limits.Size))
		}
		return most
	}
	extra := holds(Limits{cmp.Or(l.Age, old.Age), cmp.Or(l.Size, old.Size)}) - holds(old)
	if !(extra > 0) || math.IsInf(extra, 0) || present.Tiered {
		return 0
	}
	return model.Saturate[model.Bytes](extra * float64(len(p.Replicas)))
}

// AgeFor suggests a limit by time for a lag.
func AgeFor(lag model.Millis) model.Millis { return RoundAge(multiple(lag, 1)) }

// SizeFor suggests a limit by size for a lag.
func SizeFor(lag model.Bytes) model.Bytes { return roundSize(multiple(lag, 1)) }

// multiple saturates at 2^63-1, which is a legal retention.ms.
func multiple[T ~int64](limit T, used float64) T {
	return model.Saturate[T](math.Ceil(float64(limit) * lagFactor * max(1, used)))
}

// RoundAge rounds up to whole minutes, hours or days.
func RoundAge(age model.Millis) model.Millis {
	return roundUp(age, threshold.MinSuggestedMs, 3_600_000, 86_400_000)
}

// roundSize rounds up to whole MiB or GiB.
func roundSize(size model.Bytes) model.Bytes {
	return roundUp(size, threshold.MinSuggestedBytes, 1<<30)
}

// roundUp returns at least one of the first unit. It uses the largest unit of which there are two or more, so it adds
// less than half.
func roundUp[T ~int64](n T, units ...T) T {
	unit := units[0]
	for _, larger := range units[1:] {
		if n >= 2*larger {
			unit = larger
		}
	}
	return max(unit, model.Sum(n, (unit-n%unit)%unit))
}
