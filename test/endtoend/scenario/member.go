package scenario

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	commitTimeout  = 10 * time.Second
	sessionTimeout = 6 * time.Second // the broker's default minimum, so that killed members expire soon
)

// runMember consumes and commits at the group's rate until ctx is done, then leaves the group.
func (g *group) runMember(ctx context.Context, conns *dialer) error {
	opts := []kgo.Opt{
		kgo.SeedBrokers(g.runner.seeds...), kgo.ConsumerGroup(g.pair.Group), kgo.ConsumeTopics(g.pair.Topic),
		kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(250 * time.Millisecond),
		kgo.SessionTimeout(sessionTimeout), kgo.Dialer(conns.dial),
	}
	if g.spec.Cooperative {
		opts = append(opts, kgo.Balancers(kgo.CooperativeStickyBalancer()))
	}
	if g.spec.Kind == Consumer {
		opts = append(opts, kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer client.Close()
	budget, last := 0.0, time.Now()
	for sleepUntil(ctx, last.Add(g.spec.Every)) {
		now := time.Now()
		rate := g.currentRate()
		// Cap the unused budget, so that a consumer does not burst after waiting.
		budget = min(budget+rate*now.Sub(last).Seconds(), 2*rate*g.spec.Every.Seconds()+1)
		last = now
		budget -= float64(g.fetch(ctx, client, int(min(budget, 1e6))))
	}
	return nil
}

// fetch polls for at most n records and commits them. It ignores a commit rejected by a rebalance
// or a broker restart: a later commit covers the records, or another member reads them again.
func (g *group) fetch(ctx context.Context, client *kgo.Client, n int) (got int) {
	if n == 0 {
		return 0
	}
	polling, cancel := context.WithTimeout(ctx, g.spec.Every/2)
	defer cancel()
	// Poll errors are timeouts or the data loss that the script intends.
	records := client.PollRecords(polling, n).Records()
	g.mu.Lock()
	for _, r := range records {
		g.received[r.Offset] = true
	}
	g.mu.Unlock()
	if len(records) == 0 || g.spec.Silent {
		return len(records)
	}
	// Let the commit finish even if the member is leaving, so that its outcome is recorded.
	committing, done := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer done()
	sent := time.Now()
	if client.CommitRecords(committing, records...) == nil {
		g.commits.add(Commit{Offset: records[len(records)-1].Offset + 1, Sent: sent, Acked: time.Now()})
	}
	return len(records)
}

// key identifies the group's partition to the sampler.
func (g *group) key() kafkatest.Key { return kafkatest.Key{Topic: g.pair.Topic} }
