package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// sample holds the offsets of partition 0 of every topic. What could not be read is absent.
type sample struct {
	At         time.Time                   // before the first request
	Start, End map[string]int64            // by topic
	Committed  map[string]map[string]int64 // by group and topic
	States     map[string]string           `json:"-"` // by group
}

func (s sample) committed(c consumer) int64 { return s.Committed[c.group][c.topic] }

// trace samples the broker twice a second, independently of the exporter.
type trace struct {
	mu      sync.Mutex
	samples []sample
}

func startTrace(t *testing.T, cl *kgo.Client, path string) *trace {
	file, err := os.Create(path)
	must(t, err)
	t.Cleanup(func() { file.Close() })
	tr := &trace{samples: []sample{{At: time.Now()}}}
	every(t, 500*time.Millisecond, func(ctx context.Context) error {
		s, err := readSample(ctx, kadm.NewClient(cl))
		if err != nil { // expected while a topic is being created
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

func readSample(ctx context.Context, admin *kadm.Client) (sample, error) {
	s := sample{
		At: time.Now(), Start: map[string]int64{}, End: map[string]int64{},
		Committed: map[string]map[string]int64{}, States: map[string]string{},
	}
	starts, startsErr := admin.ListStartOffsets(ctx)
	ends, endsErr := admin.ListEndOffsets(ctx)
	groups, groupsErr := admin.ListGroups(ctx)
	if err := errors.Join(startsErr, starts.Error(), endsErr, ends.Error(), groupsErr); err != nil {
		return s, err
	}
	starts.Each(func(o kadm.ListedOffset) { s.Start[o.Topic] = o.Offset })
	ends.Each(func(o kadm.ListedOffset) { s.End[o.Topic] = o.Offset })
	for name, response := range admin.FetchManyOffsets(ctx, groups.Groups()...) {
		s.States[name], s.Committed[name] = groups[name].State, map[string]int64{}
		response.Fetched.Each(func(o kadm.OffsetResponse) { s.Committed[name][o.Topic] = o.At })
	}
	return s, nil
}

func (tr *trace) last() sample {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.samples[len(tr.samples)-1]
}

// deletion returns the time of the last sample before the log start passed an offset.
func (tr *trace) deletion(topic string, offset int64) (at time.Time, deleted bool) {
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

func (tr *trace) awaitDeletion(t *testing.T, topic string, offset int64) (at time.Time) {
	t.Helper()
	await(t, fmt.Sprintf("offset %d of %s is deleted", offset, topic), func() (deleted bool) {
		at, deleted = tr.deletion(topic, offset)
		return deleted
	})
	return at
}
