package player

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

func (s *Story) group(args []string) error {
	t := s.Topic(args[1])
	if t == nil {
		return fmt.Errorf("there is no topic %q", args[1])
	}
	c := s.AddConsumer(args[0], t)
	c.Latest, c.Assigns = slices.Contains(args[2:], "latest"), slices.Contains(args[2:], "assign")
	c.Lazy, c.ByCommit = slices.Contains(args[2:], "lazy"), slices.Contains(args[2:], "kip848")
	c.NoEpoch, c.ForgetsEpoch = slices.Contains(args[2:], "noepoch"), slices.Contains(args[2:], "java")
	c.Checkpoints, c.Fails = slices.Contains(args[2:], "checkpoint"), slices.Contains(args[2:], "none")
	c.Assigns = c.Assigns || c.Checkpoints
	c.ClearsOffset, c.SilentReset = slices.Contains(args[2:], "kafkajs"), slices.Contains(args[2:], "silent")
	c.Lazy = c.Lazy || c.ClearsOffset || c.SilentReset
	for _, option := range args[2:] {
		if age, given := strings.CutPrefix(option, "by_duration="); given {
			var err error
			if c.ByDuration, err = ParseDuration(age); err != nil {
				return err
			}
		}
		if count, given := strings.CutPrefix(option, "beyond="); given {
			beyond, err := input.Count(count)
			if err != nil {
				return err
			}
			s.Migrate(c, model.Offset(beyond))
		}
		if count, given := strings.CutPrefix(option, "members="); given {
			var err error
			if c.Members, err = input.Count(count); err != nil {
				return err
			}
		}
		if own, limited := strings.CutPrefix(option, "only="); limited {
			for i := range t.Partitions {
				c.Ignored[i] = strconv.Itoa(i) != own
			}
		}
	}
	return nil
}

func (s *Story) read(c *sim.Consumer, args []string) error {
	rate, err := strconv.ParseFloat(args[0], 64)
	s.Read(c, rate)
	return err
}

func (s *Story) stop(c *sim.Consumer, _ []string) error {
	s.Stop(c)
	return nil
}

func (s *Story) delete(c *sim.Consumer, _ []string) error {
	s.Delete(c)
	s.Out.Judge.Needs.Deleted[c] = true
	return nil
}

// rewind resets a consumer to the offsets of the rewind in its group's plan. If that has none, it repeats the last rewind.
func (s *Story) rewind(c *sim.Consumer, _ []string) error {
	if planned := s.Exporter.RewindsOf(c); len(planned) > 0 {
		s.rewinds[c] = planned
	}
	offsets := s.rewinds[c]
	if len(offsets) == 0 {
		return fmt.Errorf("the plan has no rewind for %s", c.Group)
	}
	for partition, p := range c.Topic.Partitions {
		if to, listed := offsets[partition]; listed {
			s.Reset(c, partition, max(to, p.Log.Start()))
		}
	}
	return nil
}

// reset does what --shift-by 0 does.
func (s *Story) reset(c *sim.Consumer, _ []string) error {
	for i, p := range c.Topic.Partitions {
		s.Reset(c, i, max(c.CommittedOffset(i), p.Log.Start()))
	}
	return nil
}

// restore prepares the next start of a job with a checkpoint.
func (s *Story) restore(c *sim.Consumer, args []string) error {
	switch how := strings.Join(args, " "); how {
	case "with earliest":
		c.Latest, c.Fails = false, false
	case "without state":
		s.DropCheckpoint(c)
	default:
		return fmt.Errorf("a job cannot be restored %q", how)
	}
	return nil
}

func (s *Story) commit(c *sim.Consumer, args []string) (err error) {
	c.CommitEvery, err = ParseDuration(args[0])
	return err
}

func (s *Story) commitAll(c *sim.Consumer, _ []string) error {
	c.CommitAll(s.Now)
	return nil
}

func (s *Story) turns(c *sim.Consumer, args []string) (err error) {
	c.Turn, err = ParseDuration(args[0])
	return err
}

func (s *Story) pause(c *sim.Consumer, args []string) error {
	partition, err := strconv.Atoi(args[0])
	c.Paused[partition] = true
	return err
}

func (s *Story) replay(c *sim.Consumer, _ []string) error {
	for i, p := range c.Topic.Partitions {
		s.Reset(c, i, p.Log.Start())
	}
	return nil
}

func (s *Story) shift(c *sim.Consumer, args []string) error {
	by, err := strconv.Atoi(args[0])
	for i, offset := range c.Offsets {
		s.Reset(c, i, offset+model.Offset(by))
	}
	return err
}

func (*Story) notice(c *sim.Consumer, _ []string) error {
	c.Unnoticed = nil
	return nil
}

// batchRate is how many records a batch job reads each second.
const batchRate = 50

func (s *Story) batch(c *sim.Consumer, args []string) error {
	every, err := ParseDuration(args[0])
	if err != nil {
		return err
	}
	schedule, rate := s.Batches[c], float64(batchRate)
	if len(args) > 1 { // all in one tick
		records, err := input.Count(args[1])
		if err != nil {
			return err
		}
		rate = float64(records) / s.Tick.Duration().Seconds()
	}
	var run, stopIfDone func()
	run = func() {
		if s.Batches[c] == schedule {
			s.Read(c, rate)
			s.Out.Judge.ForgetForecasts()
			s.After(s.Tick, stopIfDone)
			s.After(every, run)
		}
	}
	stopIfDone = func() {
		switch unread, _ := c.Unread(); {
		case s.Batches[c] != schedule:
		case unread == 0 || len(args) > 1:
			s.Stop(c)
		default:
			s.After(s.Tick, stopIfDone)
		}
	}
	run()
	return nil
}

// onConsumers runs a command on each consumer that its first argument names. That ends their batch schedules.
func onConsumers(run func(s *Story, c *sim.Consumer, args []string) error) func(*Story, []string) error {
	return func(s *Story, args []string) error {
		err := fmt.Errorf("there is no consumer %q", args[0])
		for _, c := range s.Consumers {
			if args[0] == c.Group || args[0] == c.Group+"/"+c.Topic.Name {
				s.Batches[c]++
				err = run(s, c, args[1:])
			}
		}
		return err
	}
}

// IsNeeded reports whether a consumer needs its records now. Each does, unless the story says otherwise.
func (s *Story) IsNeeded(c *sim.Consumer) bool { return s.Out.Judge.Needs.IsNeeded(c) }

// IsDeclaredRequired reports whether the story's overrides or policy say that a consumer must read.
func (s *Story) IsDeclaredRequired(c *sim.Consumer) bool {
	return s.Out.Judge.Needs.IsDeclaredRequired(c)
}

// retire marks a group, for the judge, as needing no more records. It changes nothing in the cluster.
func (s *Story) retire(args []string) error {
	err := fmt.Errorf("there is no consumer %q", args[0])
	for _, c := range s.Consumers {
		if args[0] == c.Group || args[0] == c.Group+"/"+c.Topic.Name {
			s.Out.Judge.Needs.RetiredByStory[c], err = true, nil
		}
	}
	return err
}
