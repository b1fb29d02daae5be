package clients

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/test/helpers/harness"
)

// restartAfterDeleting removes the offsets of a group that is losing records, and then starts its consumer at the log end.
func (sc *scene) restartAfterDeleting(remove func() error) {
	const pollsAway = 12 // By then the exporter has dropped a deleted group, and detects no reset by the size of a jump.
	sc.loseToRetention(smallBacklog, smallBacklog, smallBacklog)
	harness.Must(sc.t, remove())
	sc.awaitVerdict("has no alert", func(v verdict) bool { return len(v.Alerts) == 0 })
	sc.exporter.AwaitPolls(sc.t, pollsAway)

	missed := span{sc.next, sc.end}
	sc.restartAndSkip()
	sc.requireOnAccount(missed)
	sc.requireBackfill(span{sc.next, sc.firstKept})
}

func (sc *scene) deleteOffsets() error {
	deleted, err := sc.Kafka.Admin().DeleteOffsets(sc.t.Context(), sc.consumer.Group, kadm.TopicsSet{sc.consumer.Topic: {0: {}}})
	return errors.Join(err, deleted[sc.consumer.Topic][0])
}

func (sc *scene) deleteGroup() error {
	_, err := sc.Kafka.Admin().DeleteGroup(sc.t.Context(), sc.consumer.Group)
	return err
}
