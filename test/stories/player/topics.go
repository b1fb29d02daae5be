package player

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/topicconfig"
)

func (s *Story) topic(args []string) (err error) {
	settings := map[string]string{}
	for _, setting := range args[1:] {
		key, value, _ := strings.Cut(setting, "=")
		settings[key] = value
	}
	partitions, err := input.Count(cmp.Or(settings["partitions"], "1"))
	if err != nil {
		return err
	}
	t := s.Topic(args[0])
	if t == nil {
		t = s.AddTopic(args[0], partitions, sim.Overrides{})
		if settings["delete.retention.ms"] != "" {
			t.Policy = model.PolicyCompact // Its cleanup.policy, if it has one, follows below.
		}
	}
	for len(t.Partitions) < partitions {
		s.AddPartition(t)
	}
	limits := sim.Overrides{}
	for key, value := range settings {
		if value == Inherited {
			if err := s.removeOverride(t, key); err != nil {
				return err
			}
			continue
		}
		switch key {
		case "partitions":
		case "rate":
			s.rateChanges[t]++
			t.Rate, err = strconv.ParseFloat(value, 64)
		case "segment.ms":
			t.Segment, err = parseMillis(value)
		case "segment.bytes":
			var size int64
			size, err = input.Size(value)
			t.SegmentBytes = model.Bytes(size)
		case "segment.jitter.ms":
			var jitter model.Millis
			jitter, err = ParseDuration(value)
			s.SetJitter(t, jitter)
		case "size":
			var size int64
			size, err = input.Size(value)
			t.RecordSize = model.Bytes(size)
		case "delay":
			t.Delay, err = ParseDuration(value)
		case "ahead":
			t.Delay, err = ParseDuration(value)
			t.Delay = -t.Delay
		case "delete.retention.ms":
			t.DeleteRetention, err = parseMillis(value)
		case "cleanup.policy":
			t.Policy, err = parsePolicy(value)
		case "transactional":
			t.Transactional = true
			t.Producers, err = input.Count(cmp.Or(value, "1"))
		case "quiet":
			for i, p := range t.Partitions {
				p.Quiet = strconv.Itoa(i) == value
			}
		case string(topicconfig.RetentionMs):
			limits[topicconfig.RetentionMs], err = input.Millis(value)
		case string(topicconfig.RetentionBytes):
			limits[topicconfig.RetentionBytes], err = input.Size(value)
		default:
			err = fmt.Errorf("unknown key %q", key)
		}
		if err != nil {
			return err
		}
	}
	for key, value := range limits {
		s.Set(t, key, sim.Override(value))
	}
	s.Reload(t)
	return nil
}

// Inherited is the value that removes an override.
const Inherited = "default"

func (s *Story) removeOverride(t *sim.Topic, key string) error {
	switch key {
	case "segment.ms":
		t.Segment = 0
	case "segment.bytes":
		t.SegmentBytes = 0
	case "cleanup.policy":
		t.Policy = 0
	case "delete.retention.ms":
		t.DeleteRetention = 0
	case string(topicconfig.RetentionMs), string(topicconfig.RetentionBytes):
		s.Set(t, topicconfig.Key(key), topicconfig.Setting{Source: model.SourceBrokerDefault})
	default:
		return fmt.Errorf("%s has no default", key)
	}
	return nil
}

// parseMillis reads a duration, or milliseconds without a unit.
func parseMillis(text string) (model.Millis, error) {
	n, err := input.Millis(text)
	return model.Millis(n), err
}

func parsePolicy(text string) (model.Policy, error) {
	policy, isValid := model.ParsePolicy(text)
	if !isValid {
		return 0, fmt.Errorf("unknown cleanup.policy %q", text)
	}
	return policy, nil
}

// setDefaults changes the configs of all brokers. Its keys are those of the topic configs that inherit them.
func (s *Story) setDefaults(args []string) (err error) {
	for _, setting := range args {
		var number int64
		switch key, value, _ := strings.Cut(setting, "="); key {
		case "segment.ms":
			s.Segment, err = parseMillis(value)
		case "segment.bytes":
			number, err = input.Size(value)
			s.SegmentBytes = model.Bytes(number)
		case "cleanup.policy":
			s.Policy, err = parsePolicy(value)
		case string(topicconfig.RetentionMs):
			number, err = input.Millis(value)
			s.SetDefault(topicconfig.RetentionMs, number)
		case string(topicconfig.RetentionBytes):
			number, err = input.Size(value)
			s.SetDefault(topicconfig.RetentionBytes, number)
		default:
			err = fmt.Errorf("unknown key %q", key)
		}
		if err != nil {
			return err
		}
	}
	for _, t := range s.Topics {
		s.Reload(t)
	}
	return nil
}

func (s *Story) deleteTopic(args []string) error {
	t := s.Topic(args[0])
	if t == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	clear(s.Out.floors) // A floor holds only for retention.
	return s.DeleteTopic(t)
}

func (s *Story) recreate(args []string) error {
	t := s.Topic(args[0])
	if t == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	s.Create(t, t.Config().Overrides)
	return nil
}

// purge deletes all but the newest record of each partition, as a client does with DeleteRecords.
func (s *Story) purge(args []string) error {
	t := s.Topic(args[0])
	if t == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	clear(s.Out.floors) // A floor holds only for retention.
	for _, p := range t.Partitions {
		if err := errors.Join(p.Log.DeleteRecords(p.Log.End()-1), p.Plain.DeleteRecords(p.Plain.End()-1)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Story) partition(topic, number string) (*sim.Partition, error) {
	t := s.Topic(topic)
	i, err := strconv.Atoi(number)
	if t == nil || err != nil || i < 0 || i >= len(t.Partitions) {
		return nil, fmt.Errorf("there is no partition %s of %q", number, topic)
	}
	return t.Partitions[i], nil
}

func (s *Story) produce(args []string) error {
	p, err := s.partition(args[0], args[1])
	if err != nil {
		return err
	}
	records, err := input.Count(args[2])
	if err == nil {
		s.Produce(p, model.Offset(records))
	}
	return err
}

func (s *Story) hot(args []string) error {
	p, err := s.partition(args[0], args[1])
	if err == nil {
		p.ExtraRate, err = strconv.ParseFloat(args[2], 64)
	}
	return err
}

// pulses makes a topic's rate alternate between two values, until a command sets its rate.
func (s *Story) pulses(args []string) error {
	t := s.Topic(args[0])
	if t == nil {
		return fmt.Errorf("there is no topic %q", args[0])
	}
	high, highErr := strconv.ParseFloat(args[1], 64)
	pulse, pulseErr := ParseDuration(args[2])
	low, lowErr := strconv.ParseFloat(args[3], 64)
	pause, pauseErr := ParseDuration(args[4])
	if err := errors.Join(highErr, pulseErr, lowErr, pauseErr); err != nil {
		return err
	}
	s.rateChanges[t]++
	schedule := s.rateChanges[t]
	var set func(rate, next float64, length, nextLength model.Millis)
	set = func(rate, next float64, length, nextLength model.Millis) {
		if s.rateChanges[t] == schedule {
			t.Rate = rate
			s.Out.Judge.ForgetForecasts()
			s.After(length, func() { set(next, rate, nextLength, length) })
		}
	}
	set(high, low, pulse, pause)
	return nil
}

// onPartitions runs a command on each partition of the topic that its first argument names.
func onPartitions(run func(*sim.Cluster, *sim.Partition)) func(*Story, []string) error {
	return func(s *Story, args []string) error {
		t := s.Topic(args[0])
		if t == nil {
			return fmt.Errorf("there is no topic %q", args[0])
		}
		clear(s.Out.floors) // A floor holds only for one replica.
		for _, p := range t.Partitions {
			run(s.Cluster, p)
		}
		return nil
	}
}
