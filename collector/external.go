package collector

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// sourceResult is the result of reading one external offset source.
type sourceResult struct {
	reader  *positions.Reader
	readAt  model.Instant
	content positions.Told
	err     error
}

// openSources creates a reader per external offset source. A Kafka Connect topic may be in another
// cluster, so it gets its own client, with the same credentials.
func (c *Collector) openSources() error {
	for _, source := range c.config.Positions {
		if source.Connect == nil {
			c.sources = append(c.sources, positions.NewReader(source))
			continue
		}
		brokers := c.config.Brokers
		if source.Connect.Brokers != nil {
			brokers = source.Connect.Brokers
		}
		client, err := c.connector.NewClient(kgo.SeedBrokers(brokers...), kgo.WithHooks(c.monitor.CountOnly()))
		if err != nil {
			return fmt.Errorf("external offsets of %s: %w", source.Name, err)
		}
		c.sources = append(c.sources, positions.NewTopicReader(source, client))
	}
	return nil
}

// startSourceReads reads the external offset sources in the background, for at most BrokerDeadline. Like
// committed offsets, they must be read after log start offsets and before high watermarks.
func (p *poll) startSourceReads() (wait func() []sourceResult) {
	ctx, cancel := context.WithTimeout(p.ctx, p.c.config.BrokerDeadline)
	sources := p.ownedSources()
	results := make([]sourceResult, len(sources))
	var wg sync.WaitGroup
	for i, reader := range sources {
		if p.c.state.nameConflicts[reader.Name] {
			results[i] = sourceResult{reader: reader}
			continue
		}
		wg.Go(func() {
			readAt := p.now()
			content, err := reader.Read(ctx, p.now)
			results[i] = sourceResult{reader, readAt, content, err}
		})
	}
	return func() []sourceResult {
		defer cancel()
		wg.Wait()
		return results
	}
}

// ownedSources returns the sources in this exporter's shard. They are sharded by name, like groups.
func (p *poll) ownedSources() (owned []*positions.Reader) {
	for _, r := range p.c.sources {
		if p.shard.Owns(r.Name) {
			owned = append(owned, r)
		}
	}
	return owned
}

// noteNameConflicts records which sources have the name of a consumer group, watched or not. Only a
// complete group list clears a conflict.
func (p *poll) noteNameConflicts(listed map[string]listedGroup, complete bool) {
	for _, r := range p.c.sources {
		_, ok := listed[r.Name]
		g := p.groups[r.Name]
		switch {
		case ok:
			p.c.state.nameConflicts[r.Name] = true
		case complete && (g == nil || g.Kind == model.KindExternal): // otherwise the group's deletion is unconfirmed
			delete(p.c.state.nameConflicts, r.Name)
		}
	}
}

// sourceProblems holds a message per source, by cause.
type sourceProblems map[string][]sourceProblem

type sourceProblem struct{ name, text string }

// report adds one problem per cause. It names every source, where other problems give one example.
func (found sourceProblems) report(to *problems) {
	for cause, all := range found {
		var texts []string
		for _, one := range all {
			texts = append(texts, one.text)
		}
		to.addCause(model.StageOffsets, cause, strings.Join(texts, "; "), scope{group: all[0].name, count: len(all)})
	}
}

func (found sourceProblems) add(cause, name, text string) {
	found[cause] = append(found[cause], sourceProblem{name, text})
}

// applySources adds each source as a group, unless its name is taken.
func (p *poll) applySources(results []sourceResult) {
	found := sourceProblems{}
	for _, a := range results {
		name := a.reader.Name
		if p.c.state.nameConflicts[name] {
			found.add(model.CauseNameTaken, name, fmt.Sprintf("external offsets of %s are ignored: a consumer group has the same name", name))
			if g := p.groups[name]; g != nil && g.Kind == model.KindExternal {
				delete(p.groups, name)
			}
			continue
		}
		p.applySource(a, found)
	}
	found.report(&p.problems)
}

// applySource stores one source's offsets, or keeps the previous ones after an error. Offsets older than
// MaxAge get their expiry as read time, so that they count as stale.
func (p *poll) applySource(a sourceResult, found sourceProblems) {
	name := a.reader.Name
	g := model.Group{Name: name, Kind: model.KindExternal}
	if old := p.groups[name]; old != nil {
		g = *old
	}
	p.groups[name] = &g
	if a.err != nil {
		found.add(causeSourceFailed, name, name+": "+kafkaconn.DetailOf(a.err))
		return
	}
	expires := a.content.At.Add(model.MillisOf(a.reader.MaxAge))
	g.Told, g.Lapses = model.Known(a.content.At), model.Known(expires)
	g.Written = a.content.Written
	if expires < a.readAt {
		found.add(causeSourceStale, name, fmt.Sprintf("%s: the offsets are dated %v, more than %v ago", name, a.content.At, a.reader.MaxAge))
	}
	offsets := map[model.PartitionKey]model.Read[model.Commit]{}
	for key, offset := range a.content.Offsets {
		if p.parts.Get(key) == nil {
			p.noteUnknownTopic(key.Topic)
			continue
		}
		offsets[key] = model.ReadAt(model.Commit{Offset: offset, LeaderEpoch: -1}, min(a.readAt, expires))
	}
	g.UnknownPartitions = p.unknownPartitions(a.content.Offsets, g.UnknownPartitions)
	g.Offsets, g.OffsetsRead = offsets, model.ReadAt(struct{}{}, a.readAt)
}
