package frameworks

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// wantBackfillFromMirror runs the manual's recipe on a mirror that began later than its source, and so has other offsets.
// It must load every record that the consumer has missed, and none from outside the range's times.
func (s *scene) wantBackfillFromMirror(gone span) {
	_, section, _ := strings.Cut(endtoend.ManualPage(s.t, "reference/external-offsets.md"), "\n## Backfill from a mirror\n")
	_, recipe, _ := strings.Cut(section, "```sh\n")
	recipe, _, _ = strings.Cut(recipe, "```")
	// The second partition has no record after the range, so the lookup of its end finds nothing.
	mirror := s.createMirror([partitions]span{{gone.From - 1, s.logEnd()}, {gone.From, gone.To}})

	for _, l := range s.losses() {
		from, to := l.Backfill.FromTime.Time, l.Backfill.ToTime.Time
		s.paste(recipe, "MIRROR="+s.kafka.Addresses()[0], "TOPIC="+mirror, fmt.Sprint("PARTITION=", l.Partition),
			fmt.Sprint("FROM_MS=", from.UnixMilli()), fmt.Sprint("TO_MS=", to.UnixMilli()))
		loaded, unread := s.loadedOffsets(l.Partition), s.unread(l.Partition)
		s.t.Logf("partition %d: %d records were missed, and %d loaded from the mirror", l.Partition, len(unread), len(loaded))
		for _, offset := range unread {
			if !slices.Contains(loaded, offset) {
				s.t.Fatalf("partition %d: offset %d was neither read nor loaded from the mirror", l.Partition, offset)
			}
		}
		for _, offset := range loaded {
			if at := s.timestamps[offset]; at.Before(from) || at.After(to) {
				s.t.Fatalf("partition %d: offset %d was loaded, but is not from between %v and %v", l.Partition, offset, from, to)
			}
		}
	}
}

// createMirror writes a topic with the timestamps of some offsets of each partition. A record's value is its offset in the source.
func (s *scene) createMirror(copied [partitions]span) (topic string) {
	topic = "source." + s.topic
	s.kafka.Must(s.kafka.CreateTopic(s.t.Context(), kafkatest.Topic{Name: topic, Partitions: partitions}))
	var records []*kgo.Record
	for p, offsets := range copied {
		for offset := offsets.From; offset < offsets.To; offset++ {
			records = append(records, &kgo.Record{Topic: topic, Partition: int32(p), Timestamp: s.timestamps[offset], Value: fmt.Append(nil, offset)})
		}
	}
	producer := s.kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	s.kafka.Must(producer.ProduceSync(s.t.Context(), records...).FirstErr())
	return topic
}

// loadedOffsets returns the source's offsets of the records that the recipe has saved.
func (s *scene) loadedOffsets(partition int) (offsets []int64) {
	text, err := os.ReadFile(s.path(fmt.Sprintf("backfill-%d.txt", partition)))
	harness.Must(s.t, err)
	for value := range strings.FieldsSeq(string(text)) {
		offset, err := strconv.ParseInt(value, 10, 64)
		harness.Must(s.t, err)
		offsets = append(offsets, offset)
	}
	return offsets
}
