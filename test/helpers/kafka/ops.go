package kafka

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Ops manages topics, records, committed offsets and leaders on any cluster. Its methods wait for
// the result or until their context ends.
type Ops struct {
	client *kgo.Client
	admin  *kadm.Client
}

// NewOps returns an Ops whose client has the extra options opts. Close it after use.
func NewOps(seeds []string, opts ...kgo.Opt) (*Ops, error) {
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(seeds...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), // the default one ignores Record.Partition
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.DisableIdempotentWrite(), // sequence numbers would not survive a topic's re-creation
		kgo.ProducerLinger(5 * time.Millisecond),
		kgo.MetadataMinAge(100 * time.Millisecond),
	}, opts...)...)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	return &Ops{client: client, admin: kadm.NewClient(client)}, nil
}

// Close closes the client.
func (o *Ops) Close() { o.client.Close() }

// Admin returns the underlying admin client. Its cached metadata may be 100 ms old.
func (o *Ops) Admin() *kadm.Client { return o.admin }
