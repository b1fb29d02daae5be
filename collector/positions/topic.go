package positions

import (
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/model"
)

// topicReader follows a Kafka Connect offsets topic.
type topicReader struct {
	client *kgo.Client
	mu     sync.Mutex // guards what follows
	topic  *compacted.Topic
	log    connectLog
}

// NewTopicFetcher returns a reader of a validated source with Connect set. client must connect to
// the cluster that stores the topic; the reader closes it.
func NewTopicFetcher(s Source, client *kgo.Client) *Fetcher {
	log := connectLog{Connect: s.Connect, offsets: map[string]connectOffset{}}
	r := NewFetcher(s)
	r.topic = &topicReader{client: client, topic: compacted.NewTopic(client, s.Connect.Topic), log: log}
	return r
}

// read fetches new records, and fails unless it reaches the end of the topic. The connector resumes
// from these offsets, so they are current however long ago they were written.
func (r *topicReader) read(ctx context.Context, readAt model.Instant) (Told, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.topic.Read(ctx, compacted.Sink{Take: r.log.take, Forget: r.log.forget})
	if err == nil && !r.topic.Complete() {
		err = fmt.Errorf("%s does not exist or was not read to its end yet", r.log.Topic)
	}
	var content Told
	if err == nil {
		content, err = r.log.snapshot()
	}
	if err != nil {
		return Told{}, fmt.Errorf("read positions: %w", err)
	}
	content.At = readAt
	return content, nil
}
