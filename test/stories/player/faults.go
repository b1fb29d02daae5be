package player

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// unreadable sets what the polls fail to read from now on.
func (s *Story) unreadable(args []string) error {
	switch name := args[len(args)-1]; {
	case args[0] == "nothing":
		s.Exporter.Gaps = sim.Gaps{}
	case args[0] == "cluster":
		s.Exporter.Gaps = sim.Gaps{Cluster: true}
	case args[0] == "sizes":
		s.Exporter.Gaps = sim.Gaps{Sizes: true}
	case args[0] == "group":
		s.Exporter.Gaps = sim.Gaps{Group: name}
	case args[0] == "topic" && s.Topic(name) != nil:
		s.Exporter.Gaps = sim.Gaps{Topic: s.Topic(name)}
	default:
		return fmt.Errorf("%q cannot be unreadable", args)
	}
	return nil
}

func (s *Story) pollInterval(args []string) (err error) {
	s.Poll, err = ParseDuration(args[0])
	return err
}

// crash makes a consumer join, read and die again and again. Each period is 0.5 to 1.5 times the given one.
func (s *Story) crash(c *sim.Consumer, args []string) error {
	const life, speed = 70 * sim.Second, 0.3
	every, err := ParseDuration(args[0])
	if err != nil {
		return err
	}
	schedule, random := s.Batches[c], rand.New(rand.NewPCG(1, 2))
	var join func()
	die := func() {
		if s.Batches[c] == schedule {
			s.Stop(c)
		}
	}
	join = func() {
		if s.Batches[c] == schedule {
			s.Read(c, speed)
			s.After(life, die)
			s.After(every/2+model.Millis(random.Int64N(int64(every))), join)
		}
	}
	join()
	return nil
}

// fits makes a consumer alternate between two rates, each for some time.
func (s *Story) fits(c *sim.Consumer, args []string) error {
	firstFor, firstErr := ParseDuration(args[1])
	secondFor, secondErr := ParseDuration(args[3])
	if err := errors.Join(firstErr, secondErr); err != nil {
		return err
	}
	schedule := s.Batches[c]
	var set func(rate, next string, length, nextLength model.Millis)
	set = func(rate, next string, length, nextLength model.Millis) {
		if s.Batches[c] != schedule {
			return
		}
		if rate == "stop" {
			s.Stop(c)
		} else {
			s.Out.Fail(s.read(c, []string{rate}))
		}
		s.Out.Judge.ForgetForecasts()
		s.After(length, func() { set(next, rate, nextLength, length) })
	}
	set(args[0], args[2], firstFor, secondFor)
	return nil
}

// purgeRead deletes what a group has read, but for its last records, with DeleteRecords. It does so once, or at an interval.
func (s *Story) purgeRead(args []string) error {
	i := slices.IndexFunc(s.Consumers, func(c *sim.Consumer) bool { return c.Group == args[0] })
	kept, err := strconv.ParseInt(args[1], 10, 64)
	if err != nil || i < 0 {
		return fmt.Errorf("purge-read needs a group and a number of records, not %q", args)
	}
	c := s.Consumers[i]
	purge := func() {
		clear(s.Out.floors) // A floor holds only for retention.
		for partition, offset := range c.Offsets {
			p := c.Topic.Partitions[partition]
			if to := offset - model.Offset(kept); to > p.Log.Start() {
				s.Out.Fail(errors.Join(p.Log.DeleteRecords(to), p.Plain.DeleteRecords(to)))
			}
		}
	}
	if len(args) == 2 {
		purge()
		return nil
	}
	every, err := ParseDuration(args[2])
	if err == nil {
		s.Every(every, purge)
	}
	return err
}
