package player

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// source is where a consumer stores its offsets outside Kafka.
type source struct {
	consumer *sim.Consumer
	// checkpoint is set for a Spark checkpoint, which is always current. Otherwise it is a file, which becomes stale.
	checkpoint bool
	offsets    []model.Offset
	writtenAt  model.Instant
}

func (s *Story) external(c *sim.Consumer, args []string) error {
	if args[0] != "spark" && args[0] != "file" {
		return fmt.Errorf("there is no source %q", args[0])
	}
	src := &source{consumer: c, checkpoint: args[0] == "spark"}
	s.Every(s.Tick, func() { src.write(s.Now) })
	s.Exporter.sources = append(s.Exporter.sources, src)
	return nil
}

// write stores the consumer's offsets. Spark runs no batch while there is nothing to read.
func (src *source) write(now model.Instant) {
	moved := !slices.Equal(src.offsets, src.consumer.Offsets)
	if moved || !src.checkpoint && src.consumer.Running {
		src.offsets = slices.Clone(src.consumer.Offsets)
		src.writtenAt = now
	}
}

// replaceGroup puts the source in the place of its consumer's group, as the collector would report it.
func (src *source) replaceGroup(s *model.Snapshot) {
	g := model.Group{
		Name: src.consumer.Group, Kind: model.KindExternal,
		Offsets: &model.Offsets{}, OffsetsRead: model.ReadAt(struct{}{}, s.At),
	}
	told := src.writtenAt
	if src.checkpoint {
		told, g.Spark = s.At, true
		g.Progressed = model.Known(src.writtenAt)
	}
	lapses := told.Add(model.MillisOf(positions.DefaultMaxAge))
	g.Told, g.Lapses = model.Known(told), model.Known(lapses)
	for i, offset := range src.offsets {
		key := src.consumer.Topic.Partitions[i].Key
		g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: offset, LeaderEpoch: -1}, min(s.At, lapses)))
	}
	s.Groups[g.Name] = g
}
