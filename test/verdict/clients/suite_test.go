package clients

import (
	"os"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	recordEvery = 5 * time.Millisecond
	segmentSpan = 71 * time.Second
)

// suite is one broker with its clients.
type suite struct {
	*harness.Suite
	binary string // This is the path of the exporter.
}

func newSuite(t *testing.T, kafka *kafkatest.Cluster, commitEvery time.Duration) *suite {
	flags, _ := os.LookupEnv("KRE_CLIENTS_FLAGS")
	binary := endtoend.Build(t)
	return &suite{harness.NewSuite(t, kafka, harness.Options{
		Binary: binary, Flags: strings.Fields(flags), Dir: artifactDir(t), CommitEvery: commitEvery,
	}), binary}
}

func (s *suite) startTopic(name string, by harness.Limit, retention, backdated time.Duration) *harness.Topic {
	return s.StartTopic(harness.TopicOptions{
		Name: name, Limit: by, Retention: retention, Segment: segmentSpan, RecordEvery: recordEvery, Backdated: backdated,
	})
}

func artifactDir(t *testing.T) string {
	parent, keep := os.LookupEnv("KRE_CLIENTS_ARTIFACTS")
	if !keep {
		return t.TempDir()
	}
	return harness.KeptDir(t, parent)
}
