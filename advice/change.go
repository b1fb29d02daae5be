package advice

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// These values of a Change stand for what the topic would inherit from the brokers.
const (
	Default        = "default"  // The override is removed.
	PerhapsDefault = "default?" // The override may be removed or kept, so the worse outcome counts.
)

// Change is a proposed topic config change. Create it with ParseChange.
type Change struct {
	Name, Value string
	// IsInherited is set if the change removes an override, and Value is what the topic then inherits.
	IsInherited bool
	apply       func(*model.Settings)
}

// ChangeNames returns the topic configs that a Change can set.
func ChangeNames() []string { return model.DeletionConfigs() }

// Removes reports whether the change removes an override, and the inherited value is yet to be looked up.
func (c Change) Removes() bool { return c.Value == Default || c.Value == PerhapsDefault }

// ParseChange parses "name=value" as kafka-configs.sh takes it, for one of [ChangeNames]. It rejects
// values that no broker accepts (LogConfig).
func ParseChange(text string) (Change, error) {
	name, value, found := strings.Cut(text, "=")
	name, value = strings.TrimSpace(name), strings.TrimSpace(value)
	if !found {
		return Change{}, fmt.Errorf("invalid config change %q: want name=value", text)
	}
	apply, err := setter(name, value)
	if err != nil {
		return Change{}, fmt.Errorf("invalid config change %q: %w", text, err)
	}
	return Change{Name: name, Value: value, apply: apply}, nil
}

// String returns "name=value".
func (c Change) String() string { return c.Name + "=" + c.Value }

// Alone returns the settings in which only this change is set.
func (c Change) Alone() (s model.Settings) {
	c.apply(&s)
	return s
}

// numericConfigs has the values that brokers accept for each config, and how it changes the settings.
var numericConfigs = map[string]struct {
	least, most int64
	apply       func(*model.Settings, int64)
}{
	"retention.ms": {-1, math.MaxInt64, func(s *model.Settings, n int64) {
		s.RetentionMs, s.RetentionMsSource = model.Millis(n), model.SourceTopic
	}},
	"retention.bytes": {math.MinInt64, math.MaxInt64, func(s *model.Settings, n int64) {
		s.RetentionBytes, s.RetentionBytesSource = model.Bytes(n), model.SourceTopic
	}},
	"segment.bytes":         {14, math.MaxInt32, func(s *model.Settings, n int64) { s.SegmentBytes = model.Bytes(n) }},
	"segment.ms":            {1, math.MaxInt64, func(s *model.Settings, n int64) { s.SegmentMs = model.Millis(n) }},
	"file.delete.delay.ms":  {0, math.MaxInt64, func(s *model.Settings, n int64) { s.FileDeleteDelay = model.Millis(n) }},
	"delete.retention.ms":   {0, math.MaxInt64, func(s *model.Settings, n int64) { s.DeleteRetentionMs = model.Known(model.Millis(n)) }},
	"min.compaction.lag.ms": {0, math.MaxInt64, func(s *model.Settings, n int64) { s.MinCompactionLagMs = model.Millis(n) }},
}

func setter(name, value string) (func(*model.Settings), error) {
	if (Change{Value: value}).Removes() && slices.Contains(ChangeNames(), name) {
		return func(*model.Settings) {}, nil
	}
	if name == "cleanup.policy" {
		policy, ok := model.ParsePolicy(strings.Trim(value, "[]"))
		if !ok {
			return nil, errors.New("unknown policy; want delete, compact or [compact,delete]")
		}
		return func(s *model.Settings) { s.Policy = policy }, nil
	}
	if name == "message.timestamp.type" {
		for _, timestampType := range []model.TimestampType{model.CreateTime, model.LogAppendTime} {
			if value == timestampType.String() {
				return func(s *model.Settings) { s.TimestampType = timestampType }, nil
			}
		}
		return nil, errors.New("want CreateTime or LogAppendTime")
	}
	limit, ok := numericConfigs[name]
	if !ok {
		return nil, fmt.Errorf("unsupported config %s: want one of %s", name, strings.Join(ChangeNames(), ", "))
	}
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return nil, errors.New("want a 64-bit integer")
	}
	if n < limit.least {
		return nil, fmt.Errorf("the minimum is %d", limit.least)
	}
	if n > limit.most {
		return nil, fmt.Errorf("brokers reject it: the maximum is %d", limit.most)
	}
	return func(s *model.Settings) { limit.apply(s, n) }, nil
}

// ApplyChanges returns the normalized settings after the changes.
func ApplyChanges(s model.Settings, changes []Change) model.Settings {
	for _, c := range changes {
		changed := s // escapes, so it is allocated only if there is a change
		c.apply(&changed)
		s = changed
	}
	return s.Normalized()
}

// LimitChange returns the change that sets the limit with that name, which must be retention.ms or retention.bytes.
func LimitChange(name string, value int64) Change {
	set := func(s *model.Settings) { *s = topicconfig.LimitsOf(*s).With(topicconfig.Key(name), value).Apply(*s) }
	return Change{Name: name, Value: strconv.FormatInt(value, 10), apply: set}
}
