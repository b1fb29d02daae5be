package advice

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// Keeps is the longest retention that any broker applies to a topic; negative is unlimited. Broker
// defaults can differ, and a lower topic config would delete records on some broker.
type Keeps struct {
	Age  model.Millis
	Size model.Bytes
	// localTied is set if local.retention.* has a value while remote.log.copy.disable is on. Brokers then
	// reject a retention.* that differs from it (LogConfig.validateRetentionConfigsWhenRemoteCopyDisabled).
	localTied bool
}

// KeepsOf returns the topic's longest retention. ok is false if no broker returned its config.
func KeepsOf(t model.Topic) (k Keeps, ok bool) {
	for _, r := range t.Settings {
		s, known := r.Get()
		if !known {
			continue
		}
		s, ok = s.Normalized(), true
		k.Age, k.Size = longest(k.Age, s.RetentionMs), longest(k.Size, s.RetentionBytes)
		k.localTied = k.localTied || s.Tiered && s.RemoteCopyDisabled && (s.LocalRetentionMs != model.SameAsTotal || s.LocalRetentionBytes != model.SameAsTotal)
	}
	return k, ok
}

// untieLocal makes local.retention.* follow retention.*.
const untieLocal = "local.retention.ms=-2,local.retention.bytes=-2"

// command returns the command that sets retention.* on a topic, and what brokers require along with it.
func (k Keeps) command(topic, settings string) string {
	if k.localTied {
		settings += "," + untieLocal
	}
	return setConfigCommand(topic, settings)
}

// Rollback returns one command that sets some of retention.ms and retention.bytes, given as name=value, and removes others.
func (k Keeps) Rollback(topic string, set, deleted []string) string {
	if k.localTied {
		set = append(slices.Clip(set), untieLocal)
	}
	switch {
	case len(set) == 0:
		return deleteConfigCommand(topic, strings.Join(deleted, ","))
	case len(deleted) == 0:
		return setConfigCommand(topic, strings.Join(set, ","))
	}
	return setConfigCommand(topic, strings.Join(set, ",")) + " --delete-config " + strings.Join(deleted, ",")
}

// longest returns the larger of two limits. A negative limit is unlimited.
func longest[T ~int64](a, b T) T {
	if a < 0 || b < 0 {
		return -1
	}
	return max(a, b)
}

// withLocalLimits raises k to the local.retention.* values that a tiered topic sets.
func (k Keeps) withLocalLimits(s model.Settings) Keeps {
	local := s.OnDisk().Normalized()
	if s.Tiered && s.LocalRetentionMs != model.SameAsTotal {
		k.Age = longest(k.Age, local.RetentionMs)
	}
	if s.Tiered && s.LocalRetentionBytes != model.SameAsTotal {
		k.Size = longest(k.Size, local.RetentionBytes)
	}
	return k
}
