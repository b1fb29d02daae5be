package collector

import (
	"context"
	"fmt"
	"sync"

	"kafka-retention-exporter/collector/positions"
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
		config := c.config
		if source.Connect.Brokers != nil {
			config.Brokers = source.Connect.Brokers
		}
		client, err := newClient(config, requestCounter{c.monitor})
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

// applySources adds each source as a group, unless its name is taken.
func (p *poll) applySources(results []sourceResult) {
	for _, a := range results {
		name := a.reader.Name
		if p.c.state.nameConflicts[name] {
			p.problems.addCause(model.StageOffsets, model.CauseNameTaken,
				fmt.Sprintf("external offsets of %s are ignored: a consumer group has the same name", name), scope{group: name})
			if g := p.groups[name]; g != nil && g.Kind == model.KindExternal {
				delete(p.groups, name)
			}
			continue
		}
		p.applySource(a)
	}
}

// applySource stores one source's offsets, or keeps the previous ones after an error. Offsets older than
// MaxAge get their expiry as read time, so that they count as stale.
func (p *poll) applySource(a sourceResult) {
	name := a.reader.Name
	g := model.Group{Name: name, Kind: model.KindExternal}
	if old := p.groups[name]; old != nil {
		g = *old
	}
	p.groups[name] = &g
	if a.err != nil {
		p.problems.addCause(model.StageOffsets, causeSourceFailed, name+": "+detailOf(a.err), scope{group: name})
		return
	}
	expires := a.content.At.Add(model.MillisOf(a.reader.MaxAge))
	g.Told, g.Lapses = model.Known(a.content.At), model.Known(expires)
	g.Written = a.content.Written
	if expires < a.readAt {
		p.problems.addCause(model.StageOffsets, causeSourceStale, fmt.Sprintf("%s: the offsets are dated %v, more than %v ago", name, a.content.At, a.reader.MaxAge), scope{group: name})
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
