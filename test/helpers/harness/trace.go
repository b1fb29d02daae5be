package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// sampleTimeout keeps the retries for a dead broker from holding up the next samples.
const sampleTimeout = 10 * time.Second

// Sample holds the offsets of partition 0 of every topic. What could not be read is absent.
type Sample struct {
	At         time.Time                   // before the first request
	Start, End map[string]int64            // by topic
	Committed  map[string]map[string]int64 // by group and topic; of a share group, its start offset
	States     map[string]string           `json:"-"` // by group

	Leaders      map[string]int32 `json:"-"` // by topic
	Coordinators map[string]int32 `json:"-"` // by group
}

// Offset returns the committed offset of a consumer.
func (s Sample) Offset(c Consumer) int64 { return s.Committed[c.Group][c.Topic] }

// Trace samples the cluster twice a second, independently of the exporter.
type Trace struct {
	mu      sync.Mutex
	samples []Sample
}

func startTrace(t *testing.T, cl *kgo.Client, path string) *Trace {
	file, err := os.Create(path)
	Must(t, err)
	t.Cleanup(func() { Must(t, file.Close()) })
	tr := &Trace{samples: []Sample{{At: time.Now()}}}
	Every(t, 500*time.Millisecond, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
		defer cancel()
		s, err := readSample(ctx, kadm.NewClient(cl))
		if err != nil { // expected while a topic is being created or a leader changes
			t.Logf("sample left out: %v", err)
			return nil
		}
		tr.mu.Lock()
		defer tr.mu.Unlock()
		tr.samples = append(tr.samples, s)
		return json.NewEncoder(file).Encode(s)
	})
	return tr
}

func readSample(ctx context.Context, admin *kadm.Client) (Sample, error) {
	s := Sample{
		At: time.Now(), Start: map[string]int64{}, End: map[string]int64{},
		Committed: map[string]map[string]int64{}, States: map[string]string{},
		Leaders: map[string]int32{}, Coordinators: map[string]int32{},
	}
	topics, topicsErr := admin.ListTopics(ctx)
	starts, startsErr := admin.ListStartOffsets(ctx)
	ends, endsErr := admin.ListEndOffsets(ctx)
	groups, groupsErr := admin.ListGroups(ctx)
	if err := errors.Join(topicsErr, startsErr, starts.Error(), endsErr, ends.Error(), groupsErr); err != nil {
		return s, err
	}
	topics.EachPartition(func(p kadm.PartitionDetail) { s.Leaders[p.Topic] = p.Leader })
	starts.Each(func(o kadm.ListedOffset) { s.Start[o.Topic] = o.Offset })
	ends.Each(func(o kadm.ListedOffset) { s.End[o.Topic] = o.Offset })
	var consumerGroups []string
	for name, g := range groups {
		s.States[name], s.Coordinators[name] = g.State, g.Coordinator
		if g.ProtocolType != "share" {
			consumerGroups = append(consumerGroups, name)
			continue
		}
		// A group that fails is absent, as below.
		described, _ := admin.DescribeShareGroupOffsets(ctx, name)
		s.Committed[name] = map[string]int64{}
		for topic, partitions := range described[name].Offsets {
			s.Committed[name][topic] = partitions[0].StartOffset
		}
	}
	for name, response := range admin.FetchManyOffsets(ctx, consumerGroups...) {
		s.Committed[name] = map[string]int64{}
		response.Fetched.Each(func(o kadm.OffsetResponse) { s.Committed[name][o.Topic] = o.At })
	}
	return s, nil
}

// Last returns the newest sample.
func (tr *Trace) Last() Sample {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.samples[len(tr.samples)-1]
}

// Samples returns all samples so far, oldest first.
func (tr *Trace) Samples() []Sample {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return slices.Clone(tr.samples)
}

// Deletion returns the time of the last sample before the log start passed an offset.
func (tr *Trace) Deletion(topic string, offset int64) (at time.Time, deleted bool) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for _, s := range tr.samples {
		if s.Start[topic] > offset {
			return at, true
		}
		at = s.At
	}
	return time.Time{}, false
}

// AwaitDeletion waits until Deletion has a result.
func (tr *Trace) AwaitDeletion(t *testing.T, topic string, offset int64) (at time.Time) {
	t.Helper()
	Await(t, fmt.Sprintf("offset %d of %s is deleted", offset, topic), func() (deleted bool) {
		at, deleted = tr.Deletion(topic, offset)
		return deleted
	})
	return at
}
