package clients

import (
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

func TestEveryClient(t *testing.T) {
	const poll = 3 * time.Second
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{}), time.Second)
	timed := s.startTopic("time", harness.ByTime, harness.KeepAll, 3*segmentSpan)
	sized := s.startTopic("size", harness.BySize, harness.KeepAll, 3*segmentSpan)
	s.AddLosing(timed, harness.AllClients)
	s.AddLosing(sized, harness.PlainClients)
	purging := s.Add(harness.Healthy, s.TailReader(timed, harness.StreamsRepartition, "healthy"))
	rescues := harness.Scenarios{}
	for _, c := range harness.PlainClients {
		s.Add(harness.Healthy, s.TailReader(sized, c, "healthy"))
		faster := s.Add(harness.Rescued, s.SlowReader(timed, c, harness.Latest, "catch-up"))
		rescues[faster.Group] = func(t *testing.T) {
			end := timed.End.Load()
			s.Host(c).SetRate(faster.Group, harness.Unlimited)
			harness.Await(t, "it catches up", func() bool { return s.Trace.Last().Offset(faster.Consumer) >= end })
		}
		moved := s.Add(harness.Rescued, s.SlowReader(sized, c, harness.Latest, "operator"))
		rescues[moved.Group] = func(t *testing.T) { s.ResetOffset(t, moved.Consumer, sized.End.Load()) }
	}
	s.AwaitReading(t, s.Groups...)

	e := s.StartExporter("exporter", "--poll.interval="+poll.String())
	rules := startPrometheus(e, shortenedRules, 2*time.Second)
	full := s.StartExporter("full", "--poll.interval="+poll.String(), endtoend.FullDetail)
	fullRules := startPrometheus(full, shortenedRules, 2*time.Second)
	full.AwaitPolls(t, 4) // it started last
	rescues.Run(t)
	e.AwaitPolls(t, 2)

	topics := []*harness.Topic{timed, sized}
	for _, l := range topics { // the first segment becomes due in three polls
		l.SetRetention(t, time.Since(l.Timestamp(l.SegmentEnd(t, 0)))+3*poll)
	}
	for _, l := range topics {
		s.Trace.AwaitDeletion(t, l.Name, 0)
		l.SetRetention(t, harness.KeepAll)
	}
	s.AwaitRecovery(t, s.Groups)
	s.AwaitPurge(t, purging)
	verify := func(e *harness.Exporter, rules *prometheus) func(*testing.T) {
		return func(t *testing.T) {
			e.AwaitPolls(t, 3) // the one in progress and two more
			s.verify(t, e, rules.fired(t), s.Groups, harness.WaitTimeout)
		}
	}
	harness.Scenarios{"default": verify(e, rules), "full": verify(full, fullRules)}.Run(t)
}
