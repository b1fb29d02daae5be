package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// maxMetadataReads per poll: the scheduled one, and one after a sign that leaders or topics
// changed.
const maxMetadataReads = 2

// usualMetadataAttempts limits the brokers tried for metadata while the cluster is reachable.
const usualMetadataAttempts = 4

// readMetadata refreshes brokers and topics. A failed read removes nothing.
func (p *poll) readMetadata() {
	if p.metadataReads >= maxMetadataReads {
		return
	}
	m, err := p.requestMetadata()
	if p.c.state.metadataFailed = err != nil; err != nil {
		p.c.state.metadataDue = true
		for _, one := range unjoin(err) {
			p.problems.add(model.StageMetadata, one, scope{})
		}
		return
	}
	p.metadataReads++
	p.c.state.metadataAt, p.c.state.metadataDue = time.Now(), false
	p.applyBrokers(m)
	p.updateShardPartitions(m.topics)
	p.applyTopics(m.topics)
	p.countPartitions(m.topics)
	if st := &p.c.state; due(st.unknownTopicsAt, p.c.config.MetadataEvery) {
		clear(st.unknownTopics)
		st.unknownTopicsAt = st.metadataAt
	}
}

// requestMetadata hedges the request so that an unresponsive broker does not block it: kgo sends each
// attempt to another broker or bootstrap address. After a failure it tries all of them, since only
// a bootstrap address leads to replaced brokers.
func (p *poll) requestMetadata() (metadata, error) {
	ctx, cancel := context.WithTimeout(p.ctx, p.c.config.BrokerDeadline)
	defer cancel()
	attempts := len(p.c.config.Brokers) + len(p.brokers) + 1
	if p.before.Reached && !p.c.state.metadataFailed {
		attempts = min(attempts, usualMetadataAttempts)
	} else if err := p.c.client.UpdateSeedBrokers(p.c.config.Brokers...); err != nil { // drops their old connections
		return metadata{}, fmt.Errorf("reset the bootstrap addresses: %w", err)
	}
	known := p.c.state.liveBrokers
	var routine atomic.Bool // cleared by the first attempt
	routine.Store(p.before.Reached && !p.c.state.metadataDue && len(known) > 0)
	return hedge(ctx, attempts, p.c.config.BrokerDeadline/time.Duration(max(attempts, usualMetadataAttempts)), func(ctx context.Context) (metadata, error) {
		if routine.Swap(false) {
			return refreshMetadata(ctx, p.c.client, known)
		}
		return discoverMetadata(ctx, p.c.client)
	})
}

// hedge makes up to n attempts, starting the next when one fails or after headStart. It returns
// the first success, or all errors joined.
func hedge[R any](ctx context.Context, n int, headStart time.Duration, attempt func(context.Context) (R, error)) (R, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		value R
		err   error
	}
	results := make(chan result, n)
	start := func() {
		value, err := attempt(ctx)
		results <- result{value, err}
	}
	var failures []error
	wait := time.NewTimer(headStart)
	defer wait.Stop()
	started := 1
	go start()
	for len(failures) < n {
		select {
		case r := <-results:
			if r.err == nil {
				return r.value, nil
			}
			failures = append(failures, r.err)
		case <-wait.C:
		}
		if started < n && ctx.Err() == nil {
			started++
			go start()
			wait.Reset(headStart)
		}
		if len(failures) == started {
			break
		}
	}
	var none R
	return none, errors.Join(failures...)
}

// unjoin reverses errors.Join.
func unjoin(err error) []error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return joined.Unwrap()
	}
	return []error{err}
}

// applyBrokers updates the cluster ID and the set of live brokers, which must not be empty.
func (p *poll) applyBrokers(m metadata) {
	p.clusterID = cmp.Or(m.clusterID, p.clusterID)
	p.c.state.clusterVendor = platform.FromMetadata(p.clusterID, m.brokers[0].host)
	listed := map[model.BrokerID]bool{}
	p.c.state.liveBrokers = m.brokers
	for _, b := range m.brokers {
		listed[b.id] = true
		p.addBroker(b.id)
	}
	retainKeys(p.brokers, listed)
}
